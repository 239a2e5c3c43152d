package io.dynamo.client;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.core.datadir.LowWatermark;
import io.dynamo.core.embedded.EmbeddedNode;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows that a remote client keeps to the low watermark of its cluster (ADR 0046). */
@Tag("deep")
class ClientLowWatermarkIT {

    @Test
    void update_byAClockBehindTheLowWatermark_runsAgainAboveIt_andCompacts() {
        try (Clusters nodes = Clusters.open(1);
                DynamoClient client = DynamoClient.connect(nodes.seed("a"))) {
            LowWatermark lowWatermark =
                    ((EmbeddedNode) nodes.cluster().node("a")).core().services().lowWatermark();
            long ahead = Instant.now().plus(Duration.ofHours(1)).toEpochMilli();
            Store<Document> store = client.store("likes", Document.CODEC, Document.RECONCILER);
            Document grown = Document.EMPTY;
            for (int writer = 1; writer <= 20; writer++) {
                grown = grown.add("/n", 1).stamp(new WriteId(1, writer));
            }
            store.put("k", grown, Context.none());
            AtomicInteger runs = new AtomicInteger();

            store.update("k", old -> {
                runs.incrementAndGet();
                lowWatermark.raise(ahead);
                return old.map(document -> document.add("/n", 1));
            });
            assertThat(runs).hasValue(2);

            patiently("it is compacted")
                    .until(() -> store.update("k", old -> old).orElseThrow().uncompacted() == 1);
            assertThat(store.get("k").value().orElseThrow().sum("/n")).isEqualTo(21);
        }
    }
}
