package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Looks up the sessions of one user in a cluster whose quorums span regions. */
@Tag("deep")
class SessionLookupSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(80);
    private static final int SESSIONS = 20;
    private static final String INDEX = "{" + SessionIds.hash("alice") + "}";

    private final SimulatedCluster cluster = SimulatedCluster.start(
            1,
            Map.of("ap", 1, "eu", 2, "us", 2),
            DynamoConfig.empty()
                    .with("storage.engine", "memory")
                    .with("cluster.partitions", 16)
                    .with("stores.sessions.pr", 2));
    private final Store<Document> store = cluster.open("a").store("sessions", Document.CODEC, Document.RECONCILER);
    private int ids;
    private final DynamoSessionRepository sessions = new DynamoSessionRepository(
            store,
            SessionOwner.alone("shop"),
            AttributeCodec.jdkSerialization(null, ""),
            Duration.ofMinutes(30),
            () -> "id-" + ids++,
            cluster.clock());

    @BeforeEach
    void logIn() {
        for (int i = 0; i < SESSIONS; i++) {
            DynamoSession session = sessions.createSession();
            session.setAttribute(DynamoSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "alice");
            sessions.save(session);
        }
        cluster.distance("ap", "eu", ROUND_TRIP);
        cluster.distance("ap", "us", ROUND_TRIP);
    }

    @Test
    void lookup_takesAFewRoundTrips_alsoWhenItRemovesEndedSessionsFromTheIndex() {
        assertThat(quickLookup()).hasSize(SESSIONS);

        quickLookup().keySet().forEach(sessions::deleteById);

        assertThat(quickLookup()).isEmpty();
        cluster.run(Duration.ofSeconds(1));
        assertThat(store.scan(INDEX)).isEmpty();
    }

    @Test
    void lookup_thatCannotReachASession_failsInsteadOfOmittingIt() {
        List<String> primaries = NodeInspector.of(cluster.open("a"))
                .place("sessions", INDEX)
                .preferenceList()
                .subList(0, 3);
        cluster.ids().stream().filter(id -> !primaries.contains(id)).forEach(cluster::crash);

        assertThat(store.scan(INDEX)).hasSize(SESSIONS);
        assertThatThrownBy(() -> sessions.findByPrincipalName("alice")).isInstanceOf(DynamoException.class);
    }

    private Map<String, DynamoSession> quickLookup() {
        Duration start = cluster.now();
        Map<String, DynamoSession> found = sessions.findByPrincipalName("alice");
        assertThat(cluster.now().minus(start)).isLessThan(ROUND_TRIP.multipliedBy(4));
        return found;
    }
}
