package io.dynamo.spring;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.SimulatedCluster;
import io.dynamo.testsupport.Golden;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares the keys and documents of HTTP sessions with a golden file; {@code -Dgolden.write=true} writes it anew. */
class SessionFormatTest {

    @Test
    void session_itsIndexEntry_andALogout_matchTheirGoldenFile() {
        Store<Document> store = SimulatedCluster.start(
                        1, 1, DynamoConfig.empty().with("storage.engine", "memory"))
                .open("a")
                .store("sessions", Document.CODEC, Document.RECONCILER);
        DynamoSessionRepository sessions = new DynamoSessionRepository(
                store,
                SessionOwner.alone("shop"),
                AttributeCodec.jdkSerialization(null, ""),
                Duration.ofMinutes(30),
                () -> "0123456789abcdef",
                InstantSource.fixed(Instant.EPOCH));
        DynamoSession session = sessions.createSession();
        session.setAttribute(DynamoSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "alice");
        session.setAttribute("own id", session.getId());
        sessions.save(session);
        sessions.deleteById("another id");

        String text = store.scan("")
                .map(entry -> entry.key() + " " + entry.read().value().orElseThrow() + "\n")
                .sorted()
                .collect(Collectors.joining());
        Golden.check("sessions", text);
    }
}
