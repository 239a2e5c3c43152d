package io.dynamo.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores documents that come from a cluster whose clocks were ahead. */
class RestoreFromTheFutureTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void document_takesTheTimeOfItsNewCluster(boolean isCompacted, @TempDir Path directory) throws IOException {
        long now = Instant.now().toEpochMilli();
        long nextYear = now + Duration.ofDays(365).toMillis();
        Document saved = Document.EMPTY.add("/n", 5).stamp(new WriteId(nextYear, 1));
        Path file = directory.resolve("backup");
        try (LocalCluster cluster = Contents.cluster(1)) {
            DynamoNode node = cluster.node("a");
            Contents.store(node, "old")
                    .put("k", Document.CODEC.encode(isCompacted ? saved.compact(nextYear + 1) : saved));
            Backup.of(node).writeTo(file);
            Restore restore = Restore.from(file).store("old").as("new");

            assertThat(restore.into(node).keys()).isEqualTo(Map.of(Restore.Effect.CREATED, 1L));
            assertThat(restore.into(node).keys()).isEqualTo(Map.of(Restore.Effect.EQUAL, 1L));

            Document restored = Document.CODEC.decode(
                    Contents.store(node, "new").get("k").value().orElseThrow());
            Document concurrent = Document.EMPTY.add("/n", 1).stamp(new WriteId(now, 2));
            assertThat(Document.RECONCILER.merge(restored, concurrent).sum("/n"))
                    .isEqualTo(6);
            assertThat(restored.compact(now + Duration.ofHours(1).toMillis()).uncompacted())
                    .isZero();
        }
    }
}
