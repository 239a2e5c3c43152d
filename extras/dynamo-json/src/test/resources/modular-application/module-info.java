module game {
    requires io.dynamo.dashboard;
    requires io.dynamo.json;
    requires io.dynamo.transport.grpc;

    opens game to tools.jackson.databind;
}
