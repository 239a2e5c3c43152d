package io.dynamo.spring;

import static io.dynamo.spring.DynamoSessionRepository.PRINCIPAL_NAME_INDEX_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.springframework.session.UuidSessionIdGenerator;

/** Several applications keep their sessions in one store. */
class SessionOwnerTest {
    private final Store<Document> store = SimulatedCluster.start(
                    1, 1, DynamoConfig.empty().with("storage.engine", "memory"))
            .open("a")
            .store("sessions", Document.CODEC, Document.RECONCILER);
    private final DynamoSessionRepository shop = sessionsOf(SessionOwner.alone("shop"));
    private final DynamoSessionRepository office = sessionsOf(SessionOwner.alone("office"));
    private final DynamoSessionRepository sharingShop = sessionsOf(SessionOwner.sharing("shop"));
    private final DynamoSessionRepository sharingBlog = sessionsOf(SessionOwner.sharing("blog"));

    @Test
    void sessionOfAnotherApplication_isNeitherFoundNorEnded() {
        String id = logIn(shop);
        logIn(office);

        assertThat(office.findById(id)).isNull();
        assertThat(sharingBlog.findById(id)).isNull();
        assertThat(office.findByPrincipalName("alice")).hasSize(1);

        office.findByPrincipalName("alice").keySet().forEach(office::deleteById);
        office.deleteById(id);

        assertThat(shop.findById(id)).isNotNull();
        assertThat(shop.findByPrincipalName("alice")).hasSize(1);
    }

    @Test
    void applicationsThatNameTheStore_shareOnlyWithEachOther() {
        String id = logIn(sharingShop);

        assertThat(sharingBlog.findById(id)).isNotNull();
        assertThat(sharingBlog.findByPrincipalName("alice")).hasSize(1);
        assertThat(office.findById(id)).isNull();
    }

    @Test
    void applicationThatBeginsToShare_keepsItsSessions_andCanThenBeRenamed() {
        String id = logIn(shop);

        visit(sharingShop, sharingShop.findById(id));

        assertThat(shop.findById(id))
                .as("an instance that the rollout has not reached")
                .isNotNull();

        DynamoSessionRepository blog = sessionsOf(SessionOwner.alone("blog"));
        visit(sharingBlog, sharingBlog.findById(id));
        visit(blog, blog.findById(id));

        assertThat(blog.findById(id)).isNotNull();
        assertThat(sharingShop.findById(id)).isNull();
    }

    @Test
    void sessionWithoutAnOwner_goesToTheFirstApplicationThatSavesIt() {
        String id = logIn(shop);
        store.update(SessionIds.key(id), found -> found.map(session -> session.remove("/owner")));
        DynamoSession overlapping = office.findById(id);
        overlapping.setAttribute("role", "admin");

        visit(shop, shop.findById(id));
        visit(office, overlapping);

        assertThat(office.findById(id)).isNull();
        assertThat(shop.findById(id).getAttributeNames()).containsExactly(PRINCIPAL_NAME_INDEX_NAME);
    }

    private static void visit(DynamoSessionRepository application, DynamoSession session) {
        session.setLastAccessedTime(session.getLastAccessedTime().plusSeconds(1));
        application.save(session);
    }

    private static String logIn(DynamoSessionRepository application) {
        DynamoSession session = application.createSession();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "alice");
        application.save(session);
        return session.getId();
    }

    private DynamoSessionRepository sessionsOf(SessionOwner owner) {
        return new DynamoSessionRepository(
                store,
                owner,
                AttributeCodec.jdkSerialization(null, ""),
                Duration.ofMinutes(30),
                UuidSessionIdGenerator.getInstance(),
                InstantSource.fixed(Instant.EPOCH));
    }
}
