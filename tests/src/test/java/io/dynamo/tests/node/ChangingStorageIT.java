package io.dynamo.tests.node;

import io.dynamo.tests.repository.Snippets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's procedures for moving from memory to RocksDB, and reads the data after a further restart. */
@Timeout(300)
class ChangingStorageIT {

    private static final String IMPORTS = """
        <!-- snippet: imports -->
        ```java
        import static org.assertj.core.api.Assertions.assertThat;
        import io.dynamo.json.*;
        import io.dynamo.tests.node.RollingChange;
        ```
        """;

    @TempDir
    private Path directory;

    @Test
    void oneNode_keepsSiblingsAndCounters() throws Exception {
        run("backup-and-restore", """
            DynamoConfig config = DynamoConfig.empty().with("request.timeout", "10s");
            DynamoNode node = DynamoNode.open(config);
            node.store("notes", Codec.utf8(), Reconciler.siblings()).put("k", "one", Context.none());
            node.store("notes", Codec.utf8(), Reconciler.siblings()).put("k", "two", Context.none());
            Counters.open(node, "likes").add("post", 3);
            PROCEDURE
            node.close();
            try (DynamoNode again = DynamoNode.open(config.with("storage.rocksdb.path", Path.of("data")))) {
                assertThat(again.store("notes", Codec.utf8(), Reconciler.siblings()).get("k").siblings())
                        .containsExactlyInAnyOrder("one", "two");
                assertThat(Counters.open(again, "likes").get("post")).isEqualTo(3);
            }
            """);
    }

    @Test
    @Tag("nightly")
    void threeNodes_changedInTurn_keepEveryAcknowledgedWrite() throws Exception {
        run("rolling", """
            RollingChange.check(Path.of("data"), (node, config) -> {
                PROCEDURE
                return node;
            });
            """);
    }

    private void run(String procedure, String program) throws Exception {
        String page = IMPORTS
                + Files.readString(Path.of("../docs/guide.md"))
                        .replace("<!-- snippet:", "<!-- other:")
                        .replace("<!-- procedure:", "<!-- snippet:");
        new Snippets(directory, page)
                .run("Procedure", program.replace("PROCEDURE", Snippets.of(page).get(procedure)));
    }
}
