package io.dynamo.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Frameworks such as Spark and Flink serialize an exception to report it in another process. */
class DynamoExceptionTest {
    private static final WriteId ID = new WriteId(1, 2);

    @Test
    void quorumException_serialized_keepsItsWriteIdAndReplicas() throws Exception {
        var replicas = List.of(new ReplicaAnswer("a", ReplicaAnswer.Status.FAILED, Duration.ofMillis(3), "full"));

        QuorumException copy = copy(new QuorumException("put s/k", Outcome.UNKNOWN, 2, 0, replicas, ID));

        assertThat(copy.writeId()).contains(ID);
        assertThat(copy.replicas()).isEqualTo(replicas);
    }

    @Test
    void bulkWriteException_serialized_keepsItsFailures() throws Exception {
        var failure = new UnavailableException("put s/k", Outcome.UNKNOWN, ID, null);

        BulkWriteException copy = copy(new BulkWriteException(failure, 1, 0, Map.of("k", failure)));

        assertThat(copy.failures().get("k").writeId()).contains(ID);
    }

    @Test
    void configException_serialized_keepsItsProblems() throws Exception {
        assertThat(copy(new ConfigException(List.of("typo"))).problems()).containsExactly("typo");
    }

    @Test
    void valueException_serialized_keepsItsContextAndValues() throws Exception {
        Context context = Context.ofBytes(new byte[] {1});

        ValueException copy = copy(new ValueException("s/k", new IOException(), context, List.of(new byte[] {2})));

        assertThat(copy.context()).isEqualTo(context);
        assertThat(copy.values()).containsExactly(new byte[] {2});
    }

    @Test
    void conflictException_serialized_omitsTheObjectsOfTheApplication() throws Exception {
        ConflictException copy = copy(new ConflictException("s/k", List.of(new Object(), new Object())));

        assertThat(copy.siblings()).isEmpty();
    }

    @SuppressWarnings("unchecked")
    private static <T extends DynamoException> T copy(T original) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(original);
        }
        return (T) new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();
    }
}
