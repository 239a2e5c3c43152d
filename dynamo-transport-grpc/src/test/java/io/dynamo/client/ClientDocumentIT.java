package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.cart.AddWinsCart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the example in {@code docs/client.md}. */
@Tag("deep")
class ClientDocumentIT {

    private static final Path DOCUMENT = Path.of("..", "docs", "client.md");

    private final List<Object> printed = new ArrayList<>();

    private void print(Object text) {
        printed.add(text);
    }

    @Test
    void snippet_matchesThisTest_andRuns() throws IOException {
        try (Clusters nodes = Clusters.open(2)) {
            snippet(nodes.seed("a"), nodes.seed("b"));
        }
        assertThat(printed).hasToString("[{book=1}]");
        String own =
                Files.readString(Path.of("src", "test", "java", "io", "dynamo", "client", "ClientDocumentIT.java"));
        String documented = between(Files.readString(DOCUMENT), "```java\n", "```")
                .replace("\"127.0.0.1:7101\", \"127.0.0.1:7102\"", "a, b");
        assertThat(own.replaceAll("\\s+", "")).contains(documented.replaceAll("\\s+", ""));
    }

    private void snippet(String a, String b) {
        try (DynamoClient client = DynamoClient.connect(a, b)) {
            Store<AddWinsCart> carts = client.store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
            carts.update(
                    "alice", old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add("book", 1)));
            ReadResult<AddWinsCart> result = carts.get("alice");
            print(result.value().orElseThrow().items());
        }
    }

    private static String between(String text, String start, String end) {
        int from = text.indexOf(start) + start.length();
        return text.substring(from, text.indexOf(end, from));
    }
}
