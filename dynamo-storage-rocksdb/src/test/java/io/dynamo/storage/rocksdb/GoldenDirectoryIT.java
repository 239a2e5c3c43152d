package io.dynamo.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Opens a data directory that an earlier build has written. {@code -Dgolden.write=true} replaces it only if that fails. */
class GoldenDirectoryIT {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/data-directory.zip");
    private static final String LARGE = "blob".repeat(4_000);

    @TempDir
    Path temporary;

    @Test
    void directory_ofAnEarlierBuild_isReadAndWritten() throws IOException {
        if (Boolean.getBoolean("golden.write") && catchThrowable(() -> check(unpack("old"))) != null) {
            pack(write(temporary.resolve("new")));
        }
        check(unpack("data"));
    }

    @Test
    void directory_withAKeySpaceOfANewerVersion_isRefused() throws RocksDBException {
        Path directory = temporary.resolve("data");
        open(directory).close();
        String database = directory.resolve("db").toString();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (Options options = new Options();
                RocksDB db = RocksDB.open(
                        database,
                        RocksDB.listColumnFamilies(options, database).stream()
                                .map(ColumnFamilyDescriptor::new)
                                .toList(),
                        handles)) {
            handles.add(db.createColumnFamily(new ColumnFamilyDescriptor("future".getBytes(UTF_8))));
            handles.forEach(ColumnFamilyHandle::close);
        }

        assertThatThrownBy(() -> open(directory))
                .hasMessageContainingAll("future", "a newer version has written this directory: start that version");
    }

    private static Path write(Path directory) {
        try (DynamoNode node = open(directory)) {
            notes(node).put("siblings", "one", Context.none());
            notes(node).put("siblings", "two", Context.none());
            notes(node).put("deleted", "gone");
            notes(node).delete("deleted");
            notes(node).put("{alice}1", "lasting", Option.expiresAt(Instant.parse("9000-01-01T00:00:00Z")));
            flags(node).put("mode", "on");
            flags(node).put("large", LARGE);
            players(node)
                    .update(
                            "alice",
                            none -> Optional.of(
                                    Document.EMPTY.set("/name", "Alice").add("/coins", 5)));
        }
        // Turns the log into table and blob files.
        try (DynamoNode node = open(directory)) {
            flags(node).put("logged", "yes");
        }
        return directory;
    }

    private static void check(Path directory) {
        try (DynamoNode node = open(directory)) {
            assertThat(notes(node).keys()).containsExactlyInAnyOrder("siblings", "{alice}1");
            assertThat(notes(node).get("siblings").siblings()).containsExactlyInAnyOrder("one", "two");
            assertThat(notes(node).get("{alice}1").value()).contains("lasting");
            assertThat(flags(node).get("mode").value()).contains("on");
            assertThat(flags(node).get("large").value()).contains(LARGE);
            assertThat(flags(node).get("logged").value()).contains("yes");

            notes(node).put("siblings", "three", notes(node).get("siblings").context());
            players(node).update("alice", old -> Optional.of(old.orElseThrow().add("/coins", 2)));

            assertThat(notes(node).get("siblings").siblings()).containsExactly("three");
            assertThat(players(node).get("alice").value().orElseThrow().sum("/coins"))
                    .isEqualTo(7);
        }
    }

    private static DynamoNode open(Path directory) {
        return DynamoNode.open(DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", directory)
                .with("cluster.partitions", 8)
                .with("request.timeout", "10s"));
    }

    private static Store<String> notes(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }

    private static Store<String> flags(DynamoNode node) {
        return node.store("flags", Codec.utf8(), Reconciler.lastWriteWins());
    }

    private static Store<Document> players(DynamoNode node) {
        return node.store("players", Document.CODEC, Document.RECONCILER);
    }

    private Path unpack(String name) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(GOLDEN)) {
            copy(zip.getPath("/"), temporary.resolve(name));
        }
        return temporary.resolve(name);
    }

    private static void pack(Path directory) throws IOException {
        Files.deleteIfExists(GOLDEN);
        try (FileSystem zip = FileSystems.newFileSystem(GOLDEN, Map.of("create", "true"))) {
            copy(directory, zip.getPath("/"));
        }
    }

    /** Leaves out RocksDB's diagnostic files, which describe the machine. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.getFileName().toString().matches("LOG.*|OPTIONS.*")) {
                    Path target = to.resolve(from.relativize(file).toString());
                    Files.createDirectories(target.getParent());
                    Files.copy(file, target);
                }
            }
        }
    }
}
