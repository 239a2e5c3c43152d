package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.session.SessionInformation;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;

/** Two instances, a and b, serve one session. A race lets b act between a's read and a's write. */
class DynamoSessionRepositoryTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    private static final Duration MONTH = Duration.ofDays(30);
    private static final String PRINCIPAL = DynamoSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

    private final LocalCluster cluster =
            DynamoNode.local(3, DynamoConfig.empty().with("request.timeout", "10s"));
    private final Store<Document> store = store("c");
    private Instant now = Instant.now();
    private Runnable race = () -> {};
    private final DynamoSessionRepository a = repository(racing(store("a")), "");
    private final DynamoSessionRepository b = repository(store("b"), "");
    private final String id = logIn();
    private final String key = SessionIds.key(id);

    record Secret(String text) implements java.io.Serializable {}

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void session_readAtAnotherInstance_isTheSame() {
        DynamoSession session = a.createSession();
        session.setAttribute("a/b~c", List.of(1, 2));
        session.setMaxInactiveInterval(MONTH);
        a.save(session);

        assertThat(b.findById(session.getId()))
                .returns(now, DynamoSession::getCreationTime)
                .returns(MONTH, DynamoSession::getMaxInactiveInterval);
        assertThat(attributes(session.getId())).isEqualTo(Map.of("a/b~c", List.of(1, 2)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void parallelRequests_keepEachOthersChanges(boolean isRaced) {
        request(b, session -> session.setAttribute("cart", "empty"));
        DynamoSession slow = a.findById(id);

        meanwhile(
                isRaced,
                () -> request(b, session -> {
                    session.setAttribute("cart", "book");
                    session.removeAttribute("user");
                }));
        slow.setAttribute("theme", "dark");
        // Spring sets each session-scoped bean again that a request has only read.
        slow.setAttribute("cart", slow.getAttribute("cart"));
        a.save(slow);

        assertThat(attributes(id)).isEqualTo(Map.of("cart", "book", "theme", "dark"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logout_winsOverARunningRequest_evenOneThatLengthensTheTimeout(boolean isRaced) {
        DynamoSession slow = a.findById(id);

        meanwhile(isRaced, () -> b.deleteById(id));
        slow.setAttribute("theme", "dark");
        slow.setMaxInactiveInterval(MONTH);
        a.save(slow);

        assertThat(b.findById(id)).isNull();
        assertThat(store.get(key).siblings())
                .as("no version can outlive the mark")
                .hasSize(1);
        assertThat(store.get(key).value().orElseThrow().children("/attributes")).doesNotContain("user");
    }

    @Test
    void logout_thatRacesWithALongerTimeout_lastsAsLongAsThat() {
        race = () -> request(b, session -> session.setMaxInactiveInterval(MONTH));
        a.deleteById(id);

        assertThat(b.findById(id)).isNull();
        assertThat(store.get(key).siblings()).hasSize(1);
        assertThat(store.get(key).expiresAt().orElseThrow()).isAfter(now.plus(MONTH));
    }

    @Test
    void changeOfId_takesTheLatestAttributes_andRevokesTheFormerId() {
        DynamoSession login = a.findById(id);
        request(b, session -> session.setAttribute("cart", "book"));
        DynamoSession slow = b.findById(id);

        String next = login.changeSessionId();
        a.save(login);
        slow.setAttribute("theme", "dark");
        b.save(slow);

        assertThat(b.findById(id)).isNull();
        assertThat(attributes(next)).isEqualTo(Map.of("user", "alice", "cart", "book"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeOfId_doesNotEscapeALogout(boolean isRaced) {
        DynamoSession slow = a.findById(id);

        meanwhile(isRaced, () -> b.deleteById(id));
        String next = slow.changeSessionId();
        a.save(slow);

        assertThat(attributes(next)).isEmpty();
    }

    @Test
    void secondChangeOfOneId_keepsOnlyWhatItsRequestHasSet() {
        DynamoSession second = a.findById(id);
        request(b, DynamoSession::changeSessionId);

        String next = second.changeSessionId();
        second.setAttribute("login", "again");
        a.save(second);

        assertThat(attributes(next)).isEqualTo(Map.of("login", "again"));
    }

    @Test
    void session_expires_unlessItIsUsed() {
        now = now.plus(TIMEOUT).minusSeconds(1);
        request(a, session -> session.setLastAccessedTime(now));
        now = now.plus(TIMEOUT).minusSeconds(1);
        assertThat(b.findById(id)).isNotNull();

        now = now.plusSeconds(1);

        assertThat(b.findById(id)).isNull();
    }

    @Test
    void save_afterTheDocumentHasGone_doesNotBringItBack() {
        DynamoSession slow = a.findById(id);
        store.delete(key);

        slow.setAttribute("theme", "dark");
        a.save(slow);

        assertThat(store.get(key).value()).isEmpty();
    }

    @Test
    void save_ofAnOlderRequest_shortensNothing() {
        DynamoSession slow = a.findById(id);
        request(b, session -> {
            session.setLastAccessedTime(now.plusSeconds(5));
            session.setMaxInactiveInterval(MONTH);
        });

        slow.setLastAccessedTime(now.plusSeconds(1));
        a.save(slow);

        assertThat(b.findById(id))
                .returns(now.plusSeconds(5), DynamoSession::getLastAccessedTime)
                .returns(MONTH, DynamoSession::getMaxInactiveInterval);
        assertThat(store.get(key).expiresAt().orElseThrow()).isAfter(now.plus(MONTH));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MAX_VALUE})
    void session_withAnEndlessTimeout_stays(int seconds) {
        request(a, session -> session.setMaxInactiveInterval(Duration.ofSeconds(seconds)));
        now = now.plus(MONTH);

        assertThat(b.findById(id)).isNotNull();
        assertThat(store.get(key).expiresAt()).isEmpty();
    }

    @Test
    void id_thatIsNoValidKey_findsNothing() {
        assertThat(List.of("", "x".repeat(2_000)))
                .allSatisfy(forged -> assertThat(a.findById(forged)).isNull());
    }

    @Test
    void classThatIsNotAllowed_isNeitherSavedNorRead() {
        Consumer<DynamoSession> setSecret = session -> session.setAttribute("nested", List.of(new Secret("x")));

        assertThatThrownBy(() -> request(a, setSecret))
                .rootCause()
                .hasMessageContainingAll(Secret.class.getName(), "dynamo.http-session.allowed-classes");
        assertThat(attributes(id)).containsOnlyKeys("user");

        DynamoSessionRepository lenient = repository(store, "io.dynamo.spring.*");
        request(lenient, setSecret);
        assertThat(lenient.findById(id)).isNotNull();
        assertThat(a.findById(id)).isNull();
    }

    @Test
    void id_inAnAttribute_isReadOnlyByItsHolder_alsoAfterAChangeOfId() {
        request(a, session -> {
            session.setAttribute(PRINCIPAL, "alice");
            session.setAttribute("cart of " + id, List.of(id));
        });
        DynamoSession found = b.findByPrincipalName("alice").values().iterator().next();
        assertThat(found.getId() + attributes(found.getId()))
                .contains("cart of")
                .doesNotContain(id);
        assertThatThrownBy(() -> found.setLastAccessedTime(now)).hasMessageContaining("handle");

        DynamoSession login = a.findById(id);
        String next = login.changeSessionId();
        a.save(login);

        assertThat(attributes(next)).containsEntry("cart of " + id, List.of(id));
        assertThat(b.findByPrincipalName("alice")).hasSize(1);
    }

    @Test
    void index_followsTheUser_andForgetsALogout() {
        request(a, session -> session.setAttribute(PRINCIPAL, "alice"));
        request(a, session -> session.setAttribute(PRINCIPAL, "{bob}/"));
        assertThat(b.findByPrincipalName("alice")).isEmpty();

        b.findByPrincipalName("{bob}/").keySet().forEach(a::deleteById);

        assertThat(b.findById(id)).isNull();
        assertThat(b.findByPrincipalName("{bob}/")).isEmpty();
    }

    @Test
    void unreadableSession_isListed_andCanBeEnded() {
        DynamoSessionRepository newer = logInWithANewClass();
        assertThat(a.findById(id)).isNull();

        a.findByPrincipalName("alice").keySet().forEach(a::deleteById);

        assertThat(newer.findById(id)).isNull();
    }

    @Test
    void unreadableSession_expiredByTheRegistry_keepsItsUserAndAttributes() {
        DynamoSessionRepository newer = logInWithANewClass();
        var registry = new SpringSessionBackedSessionRegistry<>(a);

        registry.getAllSessions("alice", false).forEach(SessionInformation::expireNow);

        assertThat(new SpringSessionBackedSessionRegistry<>(newer).getSessionInformation(id))
                .returns(true, SessionInformation::isExpired)
                .returns("alice", SessionInformation::getPrincipal);
        assertThat(registry.getAllSessions("alice", true)).hasSize(1);
        assertThat(registry.getAllSessions("alice", false)).isEmpty();
    }

    @Test
    void unreadableSession_isNotListedUnderItsFormerUser() {
        request(a, session -> session.setAttribute(PRINCIPAL, "bob"));
        request(a, session -> session.removeAttribute(PRINCIPAL));
        logInWithANewClass();

        assertThat(a.findByPrincipalName("bob")).isEmpty();
    }

    @Test
    void login_besideARequestThatLengthensTheTimeout_isIndexedForThatLong() {
        race = () -> request(b, session -> session.setMaxInactiveInterval(MONTH));
        request(a, session -> session.setAttribute(PRINCIPAL, "alice"));

        assertThat(store.scan("{" + SessionIds.hash("alice") + "}"))
                .anyMatch(entry ->
                        store.get(entry.key()).expiresAt().orElseThrow().isAfter(now.plus(MONTH)));
        assertThat(b.findByPrincipalName("alice")).hasSize(1);
    }

    private String logIn() {
        DynamoSession session = b.createSession();
        session.setAttribute("user", "alice");
        b.save(session);
        return session.getId();
    }

    /** Returns the only instance that can read the attribute that names the user. */
    private DynamoSessionRepository logInWithANewClass() {
        DynamoSessionRepository newer = repository(store, "io.dynamo.spring.*");
        var login = UsernamePasswordAuthenticationToken.authenticated("alice", new Secret("x"), List.of());
        request(newer, session -> session.setAttribute("SPRING_SECURITY_CONTEXT", new SecurityContextImpl(login)));
        return newer;
    }

    private void request(DynamoSessionRepository instance, Consumer<DynamoSession> work) {
        DynamoSession session = instance.findById(id);
        work.accept(session);
        instance.save(session);
    }

    private void meanwhile(boolean isRaced, Runnable other) {
        if (isRaced) {
            race = other;
        } else {
            other.run();
        }
    }

    private Map<String, Object> attributes(String sessionId) {
        DynamoSession session = b.findById(sessionId);
        return session.getAttributeNames().stream().collect(Collectors.toMap(name -> name, session::getAttribute));
    }

    private Store<Document> store(String node) {
        return cluster.node(node).store("sessions", Document.CODEC, Document.RECONCILER);
    }

    private DynamoSessionRepository repository(Store<Document> documents, String allowed) {
        return new DynamoSessionRepository(
                documents,
                SessionOwner.alone("shop"),
                AttributeCodec.jdkSerialization(getClass().getClassLoader(), allowed),
                TIMEOUT,
                UuidSessionIdGenerator.getInstance(),
                () -> now);
    }

    /** Runs the pending race inside the function of the next update. */
    @SuppressWarnings("unchecked")
    private Store<Document> racing(Store<Document> real) {
        return (Store<Document>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("update")) {
                        UnaryOperator<Optional<Document>> change = (UnaryOperator<Optional<Document>>) arguments[1];
                        arguments[1] = (UnaryOperator<Optional<Document>>) found -> {
                            Runnable pending = race;
                            race = () -> {};
                            pending.run();
                            return change.apply(found);
                        };
                    }
                    return method.invoke(real, arguments);
                });
    }
}
