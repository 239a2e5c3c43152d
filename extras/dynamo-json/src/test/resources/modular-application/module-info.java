module game {
    requires io.dynamo.json;
    requires io.dynamo.transport.grpc;

    opens game to tools.jackson.databind;
}
