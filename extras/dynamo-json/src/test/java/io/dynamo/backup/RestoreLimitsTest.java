package io.dynamo.backup;

import static io.dynamo.backup.Contents.bytes;
import static io.dynamo.backup.Contents.cluster;
import static io.dynamo.backup.Contents.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores keys that are larger than one write may make them. */
class RestoreLimitsTest {
    private static final String[] SMALL = {
        "limits.key",
        "10B",
        "limits.value",
        "1KiB",
        "limits.siblings-bytes",
        "1KiB",
        "limits.siblings-max",
        "2",
        "advanced.limits.siblings-warn",
        "2",
        "quorum.n",
        "1",
        "quorum.r",
        "1",
        "quorum.w",
        "1"
    };

    private final LocalCluster source = cluster(1);
    private final DynamoNode node = source.node("a");
    private Path file;

    @BeforeEach
    void chooseFile(@TempDir Path directory) {
        file = directory.resolve("backup");
    }

    @AfterEach
    void close() {
        source.close();
    }

    @Test
    void siblingsAboveTheLimits_areRestored_alsoThroughANodeThatForwards() throws IOException {
        write("many", 6, 1);
        write("large", 2, 1_000);
        Backup.of(node).writeTo(file);

        try (LocalCluster target = cluster(2, SMALL)) {
            for (String id : List.of("a", "b")) {
                Restore.from(file).store("files").as(id).fullSpeed().into(target.node(id));

                assertThat(Contents.of(target.node(id), id)).isEqualTo(Contents.of(node, "files"));
            }
        }
    }

    @Test
    void refusedKeys_areListed_byADryRunToo_andTheOthersAreRestored() throws IOException {
        write("a-very-long-key", 1, 1);
        write("long", 1, 1_025);
        write("many", 33, 1);
        write("large", 17, 1_024);
        write("most", 32, 512);
        store(node, "users").put("alice", bytes("1"));
        Backup.of(node).writeTo(file);

        try (LocalCluster target = cluster(1, SMALL)) {
            Restore restore = Restore.from(file).fullSpeed();
            for (Restore.Summary done : List.of(restore.dryRun(target.node("a")), restore.into(target.node("a")))) {
                assertThat(done.keys()).isEqualTo(Map.of(Restore.Effect.CREATED, 2L, Restore.Effect.REFUSED, 4L));
                assertThat(done.problems())
                        .satisfiesExactlyInAnyOrder(
                                line -> assertThat(line).contains("files/a-very-long-key", "limits.key"),
                                line -> assertThat(line).contains("files/long", "1024", "limits.value", "NOT_APPLIED"),
                                line -> assertThat(line).contains("files/many", "33", "limits.siblings-max"),
                                line -> assertThat(line).contains("files/large", "limits.siblings-bytes"));
            }
            assertThat(Contents.of(target.node("a"), "files")).containsOnlyKeys("most");
            Store<byte[]> files = store(target.node("a"), "files");
            assertThatThrownBy(() -> files.put("most", new byte[0], Context.none(), Option.restored()))
                    .hasMessageContaining("limits.siblings-max");
            assertThatThrownBy(() -> IntStream.range(0, 17)
                            .forEach(i -> files.put("large", new byte[1_024], Context.none(), Option.restored())))
                    .hasMessageContaining("limits.siblings-bytes");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 600_000})
    void updatesThatSurviveADelete_areRestoredWithoutTheDeletedContent_evenIfTooLargeToMerge(int length)
            throws IOException {
        Store<Document> documents = node.store("documents", Document.CODEC, Document.RECONCILER);
        Document old = documents
                .update("k", none -> Optional.of(Document.EMPTY.set("/deleted", "1")))
                .orElseThrow();
        Context seen = documents.get("k").context();
        for (int writer = 1; writer <= 2; writer++) {
            WriteId id = new WriteId(System.currentTimeMillis(), writer);
            documents.put(
                    "k", old.set("/" + writer, "x".repeat(length)).renew("").stamp(id), seen);
        }
        documents.delete("k", seen);
        Backup.of(node).writeTo(file);

        Restore.from(file).store("documents").as("copy").fullSpeed().into(node);

        assertThat(node.store("copy", Document.CODEC, Document.RECONCILER)
                        .get("k")
                        .value()
                        .map(copy -> copy.children("")))
                .contains(List.of("1", "2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "base64"})
    @Tag("deep")
    void valueAboveATenthOfTheHeap_isRefusedAlone_withoutBeingKeptInMemory(String field) throws IOException {
        write("large", 1, 1);
        byte[] mebibyte = gzip("x".repeat(1 << 20));
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write(gzip("{\"store\":\"files\",\"key\":\"large\",\"values\":[{\"" + field + "\":\""));
            for (long i = 0; i <= Runtime.getRuntime().maxMemory() / 9 >> 20; i++) {
                out.write(mebibyte);
            }
            out.write(gzip("\"}]}\r\n{\"store\":\"files\",\"key\":\"small\",\"values\":[{\"text\":\"1\"}]}"));
        }

        Restore.Summary done =
                Restore.from(file).withoutVerification().allStores().overwrite().into(node);

        assertThat(done.keys()).isEqualTo(Map.of(Restore.Effect.CREATED, 1L, Restore.Effect.REFUSED, 1L));
        assertThat(done.problems()).singleElement().asString().contains("files/large", "limits.value", "NOT_APPLIED");
        assertThat(store(node, "files").get("large").value()).contains(bytes("A"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\\"", "\\\\", "\\u0022", "x\\n"})
    void escapes_countAsOneCharacter_andAreNeverCutInTwo(String escaped) throws IOException {
        String line = "{\"store\":\"files\",\"key\":\"%s\",\"values\":[{\"text\":\"%s\"}]}\n";
        Files.writeString(
                file, line.formatted("long", escaped.repeat(5_000)) + line.formatted("fits", escaped.repeat(500)));

        try (LocalCluster target = cluster(1, SMALL)) {
            Store<byte[]> files = store(target.node("a"), "files");
            Restore.Summary done = Restore.from(file).withoutVerification().into(target.node("a"));

            assertThat(done.problems()).singleElement().asString().contains("files/long", "limits.value");
            assertThat(files.get("fits").value().orElseThrow()).hasSize(escaped.startsWith("x") ? 1_000 : 500);
        }
    }

    @Test
    @Tag("deep")
    void endlessLine_isRefusedBeforeItFillsTheHeap() throws IOException {
        byte[] sibling = gzip("{\"text\":\"" + "x".repeat(1 << 19) + "\"},");
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write(gzip("{\"values\":["));
            for (int i = 0; i < 2_400; i++) {
                out.write(sibling);
            }
        }

        assertThatIOException()
                .isThrownBy(() -> Restore.from(file).into(node))
                .withMessageContainingAll("line 1: the line is longer than", "limits.value");
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(zipped)) {
            gzip.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return zipped.toByteArray();
    }

    private void write(String key, int siblings, int length) {
        IntStream.range(0, siblings)
                .forEach(i -> store(node, "files")
                        .put(key, bytes(Character.toString('A' + i).repeat(length)), Context.none()));
    }
}
