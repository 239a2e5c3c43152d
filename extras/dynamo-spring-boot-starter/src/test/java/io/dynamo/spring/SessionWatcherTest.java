package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.session.UuidSessionIdGenerator;

class SessionWatcherTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 3, DynamoConfig.empty().with("storage.engine", "memory"));
    private Instant now = Instant.EPOCH;
    private final DynamoSessionRepository sessions = new DynamoSessionRepository(
            cluster.open("a").store("sessions", Document.CODEC, Document.RECONCILER),
            SessionOwner.alone("shop"),
            AttributeCodec.jdkSerialization(null, ""),
            TIMEOUT,
            UuidSessionIdGenerator.getInstance(),
            () -> now);
    private final SessionWatcher watcher = new SessionWatcher(sessions, () -> now, Runnable::run);
    private final DynamoSession session = sessions.createSession();
    private final List<String> actions = new ArrayList<>();

    @AfterEach
    void close() {
        watcher.close();
    }

    private List<String> after(Duration time) {
        now = now.plus(time);
        watcher.check();
        return actions;
    }

    private void openSocket() {
        sessions.save(session);
        watcher.closeAtEnd(session.getId(), session.expiresAt(), this, () -> actions.add("closed"));
    }

    @Test
    void connection_survivesAChangeOfId_andIsClosedOnceAfterTheLogout() {
        openSocket();
        session.changeSessionId();
        sessions.save(session);
        after(SessionWatcher.INTERVAL);
        assertThat(after(SessionWatcher.INTERVAL)).isEmpty();

        sessions.deleteById(session.getId());

        assertThat(after(SessionWatcher.INTERVAL)).containsExactly("closed");
        assertThat(after(SessionWatcher.INTERVAL)).containsExactly("closed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void connection_whoseSessionCannotBeRead_staysOpenUntilItsLastKnownExpiry(boolean wasReadOnce) {
        openSocket();
        if (wasReadOnce) {
            after(SessionWatcher.INTERVAL);
        }
        cluster.isolate("a");

        assertThat(after(Duration.ofMinutes(29))).isEmpty();
        assertThat(after(Duration.ofMinutes(1))).containsExactly("closed");
    }

    @Test
    void cleanUp_waitsForTheFirstSave_andForTheLastRenewal() {
        watcher.cleanUpAfterEnd(session.getId(), () -> actions.add("dropped"));
        assertThat(after(Duration.ZERO)).isEmpty();
        sessions.save(session);
        after(Duration.ofMinutes(10));
        session.setLastAccessedTime(now);
        sessions.save(session);

        assertThat(after(Duration.ofMinutes(29))).isEmpty();
        assertThat(after(Duration.ofMinutes(1))).containsExactly("dropped");
    }
}
