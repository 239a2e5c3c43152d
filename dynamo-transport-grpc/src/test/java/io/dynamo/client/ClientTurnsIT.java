package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that the updates of clients take turns. With one node, no pause of the machine can make them merge. */
class ClientTurnsIT {
    private static Clusters nodes;
    private static DynamoClient one;
    private static DynamoClient other;

    @BeforeAll
    static void open() {
        nodes = Clusters.open(1, "storage.engine", "memory");
        one = Clusters.connect(nodes.seed("a"));
        other = Clusters.connect(nodes.seed("a"));
    }

    @AfterAll
    static void close() {
        one.close();
        other.close();
        nodes.close();
    }

    private static Store<String> totals(Dynamo dynamo) {
        return dynamo.store("totals", Codec.utf8(), Reconciler.lastWriteWins());
    }

    private static Optional<String> plusOne(Optional<String> old) {
        return Optional.of(String.valueOf(Integer.parseInt(old.orElse("0")) + 1));
    }

    @Test
    void incrementsThroughClientsAndANode_allCount() {
        List<Store<String>> routes =
                List.of(totals(one), totals(other), totals(nodes.cluster().node("a")));

        List<CompletableFuture<Optional<String>>> calls = IntStream.range(0, 150)
                .mapToObj(i -> routes.get(i % 3)
                        .async()
                        .update("total", ClientTurnsIT::plusOne)
                        .toCompletableFuture())
                .toList();

        assertThat(calls.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
        assertThat(totals(one).get("total").value()).contains("150");
    }

    @Test
    void overtakenUpdate_runsAgain_onTheEmptiedDocumentOfADelete() {
        Store<Document> first = one.store("posts", Document.CODEC, Document.RECONCILER);
        Store<Document> second = other.store("posts", Document.CODEC, Document.RECONCILER);
        first.update("post", _ -> Optional.of(Document.EMPTY.add("/likes", 10)));
        List<Boolean> found = new ArrayList<>();

        first.update("post", old -> {
            if (found.add(old.isPresent()) && found.size() == 1) {
                second.delete("post");
            }
            return Optional.of(old.orElse(Document.EMPTY).add("/likes", 1));
        });

        assertThat(found).containsExactly(true, false);
        assertThat(second.get("post").value().orElseThrow().sum("/likes")).isEqualTo(1);
    }
}
