/** Shows a running cluster in the browser. */
module io.dynamo.dashboard {
    requires transitive io.dynamo.api;
    requires com.fasterxml.jackson.databind;
    requires java.management;
    requires jdk.httpserver;
    requires org.slf4j;

    exports io.dynamo.dashboard;

    opens io.dynamo.dashboard.backend to
            com.fasterxml.jackson.databind;
    opens io.dynamo.dashboard.http to
            com.fasterxml.jackson.databind;
    opens io.dynamo.dashboard.load to
            com.fasterxml.jackson.databind;
    opens io.dynamo.dashboard.model to
            com.fasterxml.jackson.databind;
    opens io.dynamo.dashboard.page to
            com.fasterxml.jackson.databind;

    uses io.dynamo.spi.JsonDocuments;
}
