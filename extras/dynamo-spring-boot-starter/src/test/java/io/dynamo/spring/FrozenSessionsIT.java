package io.dynamo.spring;

import static io.dynamo.spring.DynamoSessionRepository.PRINCIPAL_NAME_INDEX_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.internal.Library;
import io.dynamo.testsupport.Frozen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the HTTP sessions and index entries that each release has stored still work. {@code -Dgolden.write=true}
 * adds the files of the current version, and never replaces any.
 */
class FrozenSessionsIT {
    private static final String RELEASES = "io.dynamo.testsupport.Frozen#folders";
    private static final String DIRECTORY = "directory.zip";
    private static final String BACKUP = "backup.jsonl.gz";

    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("cluster.partitions", 8).with("request.timeout", "10s");
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    private static final Duration FOREVER = Duration.ofSeconds(Integer.MAX_VALUE);
    private static final Instant FUTURE = Instant.parse("9000-01-01T00:00:00Z");

    private static final String LAPTOP = "alice-on-her-laptop";
    private static final String PHONE = "alice-on-her-phone";
    private static final String LOGGED_OUT = "alice-logged-out";
    private static final String BEFORE_LOGIN = "bob-before-his-login";
    private static final String AFTER_LOGIN = "bob-after-his-login";

    @BeforeAll
    static void currentVersion_hasItsFiles(@TempDir Path scratch) throws IOException {
        Path release = Frozen.folder(Frozen.name(Library.VERSION));
        if (Boolean.getBoolean("golden.write") && !Files.exists(release)) {
            write(Files.createDirectories(release), scratch);
        }
        assertThat(release)
                .as("the files of this version; add them with -Dgolden.write=true")
                .exists();
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void directory_ofARelease_keepsItsSessions(Path release, @TempDir Path data) throws IOException {
        Frozen.unzip(release.resolve(DIRECTORY), data);
        try (DynamoNode node = DynamoNode.open(CONFIG.with("storage.rocksdb.path", data))) {
            assertSessions(node);
            assertWritable(node);
        }
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void backup_ofARelease_restoresItsSessions(Path release) throws IOException {
        try (DynamoNode node = DynamoNode.open(CONFIG.with("storage.engine", "memory"))) {
            assertThat(Restore.from(release.resolve(BACKUP)).into(node).problems())
                    .isEmpty();

            assertSessions(node);
            assertWritable(node);
        }
    }

    @Test
    void keysAndPaths_ofTheFirstRelease_areRead() throws IOException {
        Pattern entry = Pattern.compile("(/[^=]+)=(\"[^\"]*\"|\\{}|true)");
        try (DynamoNode node = DynamoNode.open(CONFIG.with("storage.engine", "memory"))) {
            for (String line : Files.readAllLines(Frozen.folder("0.1.0").resolve("sessions.txt"))) {
                String[] keyAndDocument = line.split(" ", 2);
                List<MatchResult> paths =
                        entry.matcher(keyAndDocument[1]).results().toList();
                store(node).update(keyAndDocument[0], none -> {
                    Document document = Document.EMPTY.renew("");
                    for (MatchResult path : paths) {
                        document = document.set(path.group(1), path.group(2));
                    }
                    return Optional.of(document);
                });
            }
            DynamoSessionRepository sessions = sessions(node, "unused");

            assertThat(sessions.findById("0123456789abcdef").<String>getAttribute("own id"))
                    .isEqualTo("0123456789abcdef");
            assertThat(sessions.findByPrincipalName("alice")).containsOnlyKeys(handle("0123456789abcdef"));
            assertThat(sessions.findById("another id")).isNull();
        }
    }

    private static void assertSessions(DynamoNode node) {
        DynamoSessionRepository sessions = sessions(node, "unused");
        DynamoSession laptop = sessions.findById(LAPTOP);

        assertThat(laptop.getAttributeNames()).containsExactlyInAnyOrder(PRINCIPAL_NAME_INDEX_NAME, "own id", "cart");
        assertThat(laptop.<String>getAttribute("own id")).isEqualTo(LAPTOP);
        assertThat(laptop.<List<String>>getAttribute("cart")).containsExactly("book", "pen");
        assertThat(laptop.getCreationTime()).isEqualTo(Instant.EPOCH);
        assertThat(laptop.getLastAccessedTime()).isEqualTo(Instant.EPOCH.plusSeconds(90));
        assertThat(laptop.getMaxInactiveInterval()).isEqualTo(TIMEOUT);
        assertThat(store(node).get(SessionIds.key(LAPTOP)).expiresAt()).contains(FUTURE);
        assertThat(sessions.findById(PHONE).getMaxInactiveInterval()).isEqualTo(FOREVER);
        assertThat(sessions.findById(AFTER_LOGIN).<String>getAttribute("theme")).isEqualTo("dark");
        assertThat(sessions.findById(LOGGED_OUT)).isNull();
        assertThat(sessions.findById(BEFORE_LOGIN)).isNull();
        assertThat(sessions.findByPrincipalName("alice")).containsOnlyKeys(handle(LAPTOP), handle(PHONE));
        assertThat(sessions.findByPrincipalName("bob")).containsOnlyKeys(handle(AFTER_LOGIN));
    }

    private static void assertWritable(DynamoNode node) {
        DynamoSessionRepository sessions = sessions(node, "alice-with-a-new-id");
        DynamoSession laptop = sessions.findById(LAPTOP);
        laptop.setAttribute("theme", "light");
        laptop.removeAttribute("cart");
        sessions.save(laptop);
        assertThat(sessions.findById(LAPTOP).getAttributeNames())
                .containsExactlyInAnyOrder(PRINCIPAL_NAME_INDEX_NAME, "own id", "theme");

        String newId = laptop.changeSessionId();
        sessions.save(laptop);
        sessions.deleteById(handle(PHONE));

        assertThat(sessions.findById(newId).<String>getAttribute("theme")).isEqualTo("light");
        assertThat(sessions.findById(LAPTOP)).isNull();
        assertThat(sessions.findById(PHONE)).isNull();
        assertThat(sessions.findByPrincipalName("alice")).containsOnlyKeys(handle(newId));
    }

    private static void write(Path release, Path data) throws IOException {
        try (DynamoNode node = DynamoNode.open(CONFIG.with("storage.rocksdb.path", data))) {
            DynamoSessionRepository sessions = sessions(node, AFTER_LOGIN);
            DynamoSession laptop = logIn(node, LAPTOP, TIMEOUT);
            laptop.setAttribute("own id", LAPTOP);
            laptop.setAttribute("cart", new ArrayList<>(List.of("book", "pen")));
            laptop.setLastAccessedTime(Instant.EPOCH.plusSeconds(90));
            sessions.save(laptop);
            logIn(node, PHONE, FOREVER);
            sessions.deleteById(logIn(node, LOGGED_OUT, TIMEOUT).getId());

            DynamoSession anonymous = sessions(node, BEFORE_LOGIN).createSession();
            anonymous.setAttribute("theme", "dark");
            sessions.save(anonymous);
            DynamoSession bob = sessions.findById(BEFORE_LOGIN);
            bob.changeSessionId();
            bob.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "bob");
            sessions.save(bob);

            // The clock of the sessions stands still, but that of the store does not.
            Store<Document> store = store(node);
            for (String key : store.keys().toList()) {
                if (store.get(key).expiresAt().isPresent()) {
                    store.update(key, UnaryOperator.identity(), Option.expiresAt(FUTURE));
                }
            }
            Backup.of(node).writeTo(release.resolve(BACKUP));
        }
        Frozen.zip(data, release.resolve(DIRECTORY));
    }

    private static DynamoSession logIn(DynamoNode node, String id, Duration timeout) {
        DynamoSessionRepository sessions = sessions(node, id);
        DynamoSession session = sessions.createSession();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "alice");
        session.setMaxInactiveInterval(timeout);
        sessions.save(session);
        return session;
    }

    private static DynamoSessionRepository sessions(DynamoNode node, String nextId) {
        return new DynamoSessionRepository(
                store(node),
                SessionOwner.alone("shop"),
                AttributeCodec.jdkSerialization(null, ""),
                TIMEOUT,
                () -> nextId,
                InstantSource.fixed(Instant.EPOCH));
    }

    private static Store<Document> store(DynamoNode node) {
        return node.store("sessions", Document.CODEC, Document.RECONCILER);
    }

    private static String handle(String id) {
        return SessionIds.handle(SessionIds.key(id));
    }
}
