/** Shows a running cluster in the browser. */
module io.dynamo.dashboard {
    requires transitive io.dynamo.api;
    requires io.dynamo.core;
    requires tools.jackson.databind;
    requires java.management;
    requires jdk.httpserver;
    requires org.slf4j;

    exports io.dynamo.dashboard;

    opens io.dynamo.dashboard.backend to
            tools.jackson.databind;
    opens io.dynamo.dashboard.http to
            tools.jackson.databind;
    opens io.dynamo.dashboard.model to
            tools.jackson.databind;
    opens io.dynamo.dashboard.page to
            tools.jackson.databind;

    uses io.dynamo.internal.JsonDocuments;
}
