package io.dynamo.internal;

import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterView;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.api.inspect.NodeInspector.Root;
import io.dynamo.api.inspect.NodeInspector.TreeNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;

/**
 * A question that a member answers from its own state. It changes nothing, and may arrive twice. Most questions mirror a
 * method of {@link io.dynamo.api.inspect.NodeInspector}.
 *
 * @param <A> the type of the answer
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public sealed interface Question<A> {
    /** The most elements of a list in a question. */
    int ELEMENTS_MAX = 256;

    /** Returns the store that the question is about; empty if there is none. */
    default String store() {
        return "";
    }

    /** Returns the store that the caller must be allowed to read; empty if the answer depends on the contents of none. */
    default String reveals() {
        return store();
    }

    @SuppressWarnings("unchecked") // it is read as the type that the record declares
    default A readAnswer(byte[] bytes) {
        return (A) QuestionCodec.decode(bytes, answerType());
    }

    default byte[] writeAnswer(Object answer) {
        return QuestionCodec.encode(answer, answerType());
    }

    private Type answerType() {
        return ((ParameterizedType) getClass().getGenericInterfaces()[0]).getActualTypeArguments()[0];
    }

    default byte[] toBytes() {
        return QuestionCodec.encode(this, Question.class);
    }

    static Question<?> fromBytes(byte[] bytes) {
        return (Question<?>) QuestionCodec.decode(bytes, Question.class);
    }

    record Members() implements Question<Membership> {}

    record Owners() implements Question<Placement> {}

    record Places(String store, List<String> keys) implements Question<List<PlacedKey>> {
        @Override
        public String reveals() {
            return "";
        }
    }

    record Roots(String store) implements Question<List<Root>> {}

    record Tree(String store, int partition, String path) implements Question<List<TreeNode>> {}

    /** Asks for the leaves of a tree. They include deleted keys, so a key that is not {@code known} is replaced by a short hash. */
    record Leaves(String store, int partition, String path, List<String> known) implements Question<List<Leaf>> {}

    /** Asks for a page of the keys that have a value; see {@link io.dynamo.spi.ByteStore#keys}. */
    record Keys(String store, byte[] page) implements Question<KeyPage> {}

    record KeyPage(List<String> keys, byte[] next) {}

    /**
     * Reads a key with this member as the coordinator.
     *
     * @param withValues if false, each value is replaced by a text like {@code (12 bytes)}, as a large one always is
     */
    record Get(String store, String key, boolean withValues) implements Question<Siblings> {}

    record Siblings(List<byte[]> values, String context) {}

    /**
     * Asks for the member's view and its new events. The first question begins a feed, which ends when they stop.
     *
     * @param feed a random number that identifies the feed
     * @param received the number of the last batch that has arrived; 0 at first
     * @param keys the watched keys; there are no events about others
     * @param withValues as for {@link Get}
     */
    record Events(long feed, long received, String store, List<String> keys, boolean withValues)
            implements Question<Batch> {

        public static final int KEYS_MAX = 64;

        public Events {
            if (keys.size() > KEYS_MAX) {
                throw new IllegalArgumentException("watched keys = " + keys.size() + "; allowed: at most " + KEYS_MAX);
            }
        }

        @Override
        public String reveals() {
            return withValues || !keys.isEmpty() ? store : "";
        }
    }

    /** The next events of a feed. Batches are numbered from 1. */
    record Batch(long number, ClusterView view, List<NodeEvent> events) {}
}
