package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs sessions on five nodes in virtual time. A cut leaves a and b on one side; both sides have a sloppy quorum. */
@Tag("deep")
class SessionsSimTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration DETECTION = Duration.ofSeconds(10);

    private final VirtualCluster cluster =
            new VirtualCluster(1, SimulationProfile.calm().with(new SimulationProfile.Shape(5, 3, 2, 2, 1, true, 0.1)));
    private Instant now = Instant.EPOCH;
    private DynamoSessionRepository left;
    private DynamoSessionRepository right;
    private String id;

    @BeforeEach
    void logIn() {
        pass(Duration.ofSeconds(5));
        // An id of which each side has a primary, and the right side two.
        id = IntStream.range(0, 1_000)
                .mapToObj(i -> "id-" + i)
                .filter(key -> NodeInspector.of(cluster.node("a"))
                        .place("sessions", SessionIds.key(key))
                        .preferenceList()
                        .subList(0, 3)
                        .containsAll(List.of("a", "d", "e")))
                .findFirst()
                .orElseThrow();
        left = repository(store("a"));
        right = repository(store("e"));
        DynamoSession session = left.createSession();
        session.setAttribute("user", "alice");
        left.save(session);
        pass(Duration.ofSeconds(1));
    }

    @Test
    void attributes_setOnBothSidesOfACut_allSurvive() {
        cut();
        request(left, "cart");
        request(right, "theme");

        repair();

        assertThat(left.findById(id).getAttributeNames()).containsExactlyInAnyOrder("user", "cart", "theme");
    }

    @Test
    void logout_onOneSideOfACut_winsWhenTheCutEnds_andForEver() {
        cut();
        left.deleteById(id);
        pass(TIMEOUT.minusSeconds(20));
        request(right, "theme");

        repair();

        for (int i = 0; i < 12; i++) {
            assertThat(right.findById(id)).isNull();
            assertThat(left.findById(id)).isNull();
            pass(Duration.ofSeconds(20));
        }
        assertThat(store("c").get(SessionIds.key(id)).value())
                .as("the document has expired")
                .isEmpty();
    }

    @Test
    void save_afterAllPrimariesBecameUnreachable_failsInsteadOfDroppingTheChange() {
        DynamoSessionRepository fallback = repository(store("b"));
        DynamoSession session = fallback.findById(id);
        session.setAttribute("cart", "set");
        isolatePrimaries();

        assertThatThrownBy(() -> fallback.save(session)).isInstanceOf(QuorumException.class);
        fallback.deleteById(id);

        repair();
        assertThat(right.findById(id)).as("a logout needs no primary").isNull();
    }

    @Test
    void withoutAPrimary_readingFails_andAChangeOfIdWritesNothing() {
        DynamoSessionRepository fallback = repository(store("b"));
        DynamoSession session = fallback.findById(id);
        String formerId = id;
        isolatePrimaries();

        assertThatThrownBy(() -> fallback.findById(formerId)).isInstanceOf(QuorumException.class);
        id = "another-id";
        session.changeSessionId();
        assertThatThrownBy(() -> fallback.save(session)).isInstanceOf(QuorumException.class);

        repair();
        assertThat(right.findById(formerId).getAttributeNames()).containsExactly("user");
    }

    @Test
    void logout_withoutAPrimary_holds_evenIfTheOutageOutlastsTheDefaultTimeout() {
        DynamoSession session = left.findById(id);
        session.setMaxInactiveInterval(Duration.ofDays(1));
        left.save(session);
        pass(Duration.ofSeconds(1));
        isolatePrimaries();

        repository(store("b")).deleteById(id);
        pass(TIMEOUT.multipliedBy(3));
        repair();

        assertThat(right.findById(id)).isNull();
        pass(TIMEOUT.multipliedBy(3));
        assertThat(right.findById(id)).isNull();
    }

    @Test
    void newSession_withoutAPrimary_isSavedAndIndexed() {
        id = withoutPrimaryOnBOrC(SessionIds::key);
        String user = withoutPrimaryOnBOrC(name -> "{" + SessionIds.hash(name) + "}");
        DynamoSessionRepository fallback = repository(store("b"));
        isolatePrimaries();

        DynamoSession session = fallback.createSession();
        session.setAttribute("cart", "set");
        fallback.save(session);
        // Spring Session saves when the response is committed, and again when the request ends.
        session.setAttribute(DynamoSessionRepository.PRINCIPAL_NAME_INDEX_NAME, user);
        fallback.save(session);
        repair();

        assertThat(right.findById(id).getAttributeNames())
                .containsExactlyInAnyOrder("cart", DynamoSessionRepository.PRINCIPAL_NAME_INDEX_NAME);
        assertThat(cluster.await(
                        cluster.node("e")
                                .store("sessions", Document.CODEC, Document.RECONCILER)
                                .async()
                                .scan("{" + SessionIds.hash(user) + "}", 10),
                        DETECTION))
                .hasSize(1);
    }

    @Test
    void strictQuorums_duringACut_refuseTheSideWithOnePrimary() {
        DynamoSessionRepository strictLeft = repository(store("a", Option.pr(2)));
        cut();

        right.deleteById(id);

        assertThat(left.findById(id)).as("with a sloppy quorum").isNotNull();
        assertThatThrownBy(() -> strictLeft.findById(id))
                .isInstanceOf(QuorumException.class)
                .hasMessageNotContaining(id);
    }

    @Test
    void document_livesWhileItsSessionIsUsed_andThenExpires() {
        for (int i = 0; i < 2; i++) {
            pass(TIMEOUT.minusSeconds(5));
            request(right, "theme");
        }

        pass(TIMEOUT.plusMinutes(1));

        assertThat(store("c").get(SessionIds.key(id)).value()).isEmpty();
    }

    @Test
    void indexEntry_livesWhileItsSessionIsUsed_andThenExpires() {
        String entry = "{" + SessionIds.hash("set") + "}" + SessionIds.key(id) + "/" + TIMEOUT;
        for (int i = 0; i < 3; i++) {
            request(right, DynamoSessionRepository.PRINCIPAL_NAME_INDEX_NAME);
            pass(TIMEOUT.minusSeconds(5));
            assertThat(store("c").get(entry).value()).isPresent();
        }

        pass(TIMEOUT.plusSeconds(70));

        assertThat(store("c").get(entry).value()).isEmpty();
    }

    private void request(DynamoSessionRepository instance, String attribute) {
        DynamoSession session = instance.findById(id);
        session.setLastAccessedTime(now);
        session.setAttribute(attribute, "set");
        instance.save(session);
    }

    private String withoutPrimaryOnBOrC(UnaryOperator<String> toKey) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "name-" + i)
                .filter(name -> NodeInspector.of(cluster.node("a"))
                        .place("sessions", toKey.apply(name))
                        .preferenceList()
                        .subList(0, 3)
                        .containsAll(List.of("a", "d", "e")))
                .findFirst()
                .orElseThrow();
    }

    private void isolatePrimaries() {
        List.of("a", "d", "e").forEach(cluster::isolate);
        pass(DETECTION);
    }

    private void cut() {
        for (String one : List.of("a", "b")) {
            for (String other : List.of("c", "d", "e")) {
                cluster.disconnect(one, other);
                cluster.disconnect(other, one);
            }
        }
        pass(DETECTION);
    }

    private void repair() {
        cluster.reconnectAll();
        pass(DETECTION);
    }

    private void pass(Duration time) {
        cluster.run(time);
        now = now.plus(time);
    }

    private DynamoSessionRepository repository(Store<Document> store) {
        return new DynamoSessionRepository(
                store,
                SessionOwner.alone("shop"),
                AttributeCodec.jdkSerialization(null, ""),
                TIMEOUT,
                () -> id,
                () -> now);
    }

    /** Returns a store whose calls let virtual time pass until they are done. */
    @SuppressWarnings("unchecked")
    private Store<Document> store(String node, Option... ofReads) {
        AsyncStore<Document> async = cluster.node(node)
                .store("sessions", Document.CODEC, Document.RECONCILER)
                .async();
        return (Store<Document>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("get")) {
                        arguments[1] = ofReads;
                    }
                    return cluster.await(
                            (CompletionStage<?>) AsyncStore.class
                                    .getMethod(method.getName(), method.getParameterTypes())
                                    .invoke(async, arguments),
                            DETECTION);
                });
    }
}
