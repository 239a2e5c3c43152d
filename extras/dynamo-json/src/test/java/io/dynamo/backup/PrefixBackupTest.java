package io.dynamo.backup;

import static io.dynamo.backup.Contents.bytes;
import static io.dynamo.backup.Contents.cluster;
import static io.dynamo.backup.Contents.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backups and restores of the keys with a prefix. */
class PrefixBackupTest {
    private final LocalCluster cluster = cluster(1);
    private final DynamoNode node = cluster.node("a");
    private Path file;

    @BeforeEach
    void chooseFile(@TempDir Path directory) {
        file = directory.resolve("backup.jsonl.gz");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void put(String value, String... keys) {
        Stream.of(keys).forEach(key -> store(node, "notes").put(key, bytes(value)));
    }

    private String header() throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElseThrow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{a}", "{a", "a/"})
    void backup_hasEachKeyOfThePrefixOnce(String prefix) throws IOException {
        store(node, "notes").putAll(IntStream.range(0, 300).mapToObj(i -> Map.entry(prefix + i, bytes("v"))));
        put("v", "other");

        assertThat(Backup.of(node).prefix(prefix).fullSpeed().writeTo(file).keys())
                .isEqualTo(300);
        assertThat(Backup.prefixOf(file)).contains(prefix);
    }

    @Test
    void onlyABackupWithAPrefix_hasTheVersionThatOlderReleasesRefuse() throws IOException {
        put("v", "a");

        Backup.of(node).prefix("a").writeTo(file);
        assertThat(header()).isEqualTo("""
                        {"format":"dynamo-backup","version":2,"prefix":"a","stores":{"notes":"siblings"}}""");
        Backup.of(node).writeTo(file);
        assertThat(header()).isEqualTo("""
                        {"format":"dynamo-backup","version":1,"stores":{"notes":"siblings"}}""");
    }

    @ParameterizedTest
    @CsvSource({"ab,", ",ab", "a,ab", "ab,a"})
    void exactRestore_changesOnlyKeysWithBothPrefixes(String saved, String selected) throws IOException {
        put("old", "ab1", "ac1", "b1");
        (saved == null ? Backup.of(node) : Backup.of(node).prefix(saved)).writeTo(file);
        put("new", "ab1", "ab2", "ac1", "ac2", "b1", "b2");

        Restore restore = Restore.from(file).allStores().exact();
        (selected == null ? restore : restore.prefix(selected)).into(node);

        Set<String> kept = Set.of("new");
        assertThat(Contents.of(node, "notes"))
                .isEqualTo(Map.of("ab1", Set.of("old"), "ac1", kept, "ac2", kept, "b1", kept, "b2", kept));
    }

    @Test
    void prefixThatIsEmptyOrNotInTheFile_isRefused() throws IOException {
        put("v", "a", "b");
        Backup.of(node).prefix("a").writeTo(file);

        assertThatIllegalArgumentException().isThrownBy(() -> Backup.of(node).prefix(""));
        assertThatIllegalArgumentException().isThrownBy(() -> Restore.from(file).prefix(""));
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> Restore.from(file).allStores().prefix("b").exact().into(node))
                .withMessageContaining("only keys with the prefix a");
        assertThat(Contents.of(node, "notes")).containsOnlyKeys("a", "b");
    }

    @Test
    void backupOfAPrefix_replacesOnlyAFileThatItCovers() throws IOException {
        put("v", "a", "b");
        Backup.of(node).prefix("a").writeTo(file);
        Backup.of(node).prefix("a").writeTo(file);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Backup.of(node).prefix("b").writeTo(file));

        Backup.of(node).writeTo(file);
        byte[] full = Files.readAllBytes(file);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Backup.of(node).prefix("a").writeTo(file))
                .withMessageContaining("a backup of all keys");
        assertThat(file).hasBinaryContent(full);
    }
}
