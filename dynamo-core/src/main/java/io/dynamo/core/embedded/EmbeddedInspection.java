package io.dynamo.core.embedded;

import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.core.node.NodeCore;
import io.dynamo.internal.Inspection;
import io.dynamo.internal.Question;
import io.dynamo.internal.Question.Batch;
import io.dynamo.internal.Question.Events;
import io.dynamo.internal.Stores;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.RequestOptions;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;

/** Answers the questions of a dashboard, or passes them to the member that is asked (ADR 0052). Thread: any. */
final class EmbeddedInspection implements Inspection {

    private static final int FEEDS_MAX = 32;
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** A feed is found only by a question that needs the same rights as the one that began it. */
    private record FeedId(long number, String store, boolean withValues) {}

    private final NodeCore core;
    private final EmbeddedNode node;
    private final Executor answers;

    // Confined to the relay's lane.
    private final Map<FeedId, EventFeed> feeds = new LinkedHashMap<>();

    EmbeddedInspection(NodeCore core, EmbeddedNode node) {
        this.core = core;
        this.node = node;
        this.answers = core.runtime().answers();
    }

    @Override
    public <A> CompletableFuture<A> ask(String member, Question<A> question) {
        byte[] bytes = question.toBytes();
        // The page accepts keys of 1 KiB, whatever the limit is.
        int max = Question.ELEMENTS_MAX
                * Math.max(1 << 10, core.settings().limits().keyBytesMax());
        if (bytes.length > max) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "question of " + bytes.length + " bytes; allowed: " + max + ", which follows from limits.key"));
        }
        return (member.equals(core.id()) ? answer(bytes) : core.questions().ask(member, bytes))
                .thenApplyAsync(question::readAnswer, answers);
    }

    CompletableFuture<byte[]> answer(byte[] bytes) {
        return CompletableFuture.completedFuture(bytes)
                .thenApplyAsync(Question::fromBytes, answers)
                .thenCompose(question -> answerTo(question).thenApplyAsync(question::writeAnswer, answers));
    }

    private CompletionStage<?> answerTo(Question<?> question) {
        NodeInspector inspector = node.inspect();
        if (question instanceof Events events) {
            Stores.checkName(events.store());
            return CompletableFuture.supplyAsync(
                    () -> fetch(events), core.questions().lane());
        } else if (question instanceof Question.Get get) {
            return get(get);
        } else if (question instanceof Question.Keys keys) {
            ByteStore store = node.serve(keys.store(), StoreMode.UNDECIDED, answers);
            return store.keys(keys.page(), RequestOptions.NONE, store.timeoutNanos(RequestOptions.NONE, false))
                    .thenApply(page -> new Question.KeyPage(page.items(), page.next()));
        } else if (question instanceof Question.Roots roots) {
            return inspector.roots(roots.store());
        } else if (question instanceof Question.Tree tree) {
            return inspector.tree(tree.store(), tree.partition(), tree.path());
        } else if (question instanceof Question.Leaves leaves) {
            return inspector
                    .leaves(leaves.store(), leaves.partition(), leaves.path())
                    .thenApply(all -> all.stream()
                            .map(leaf -> leaves.known().contains(leaf.key()) ? leaf : nameless(leaf))
                            .toList());
        } else if (question instanceof Question.Places places) {
            return CompletableFuture.completedFuture(places.keys().stream()
                    .map(key -> inspector.place(places.store(), key))
                    .toList());
        }
        return CompletableFuture.completedFuture(
                question instanceof Question.Owners
                        ? inspector.placement()
                        : node.admin().members());
    }

    private static Leaf nameless(Leaf leaf) {
        CRC32 hash = new CRC32();
        hash.update(leaf.key().getBytes(StandardCharsets.UTF_8));
        return new Leaf("#" + HexFormat.of().toHexDigits(hash.getValue(), 6), leaf.hash());
    }

    private CompletableFuture<Question.Siblings> get(Question.Get get) {
        ByteStore store = node.serve(get.store(), StoreMode.UNDECIDED, answers);
        return store.get(get.key(), RequestOptions.NONE, store.timeoutNanos(RequestOptions.NONE, false))
                .thenApply(read -> new Question.Siblings(
                        read.values().stream()
                                .map(one -> EventFeed.shown(
                                        one.value(), read.values().size(), get.withValues()))
                                .toList(),
                        read.context().toToken()));
    }

    private Batch fetch(Events question) {
        FeedId id = new FeedId(question.feed(), question.store(), question.withValues());
        EventFeed feed = feeds.get(id);
        if (feed == null) {
            if (feeds.size() == FEEDS_MAX) {
                throw new UnavailableException(
                        "node " + core.id() + " serves " + FEEDS_MAX + " pages already: close one");
            }
            feed = new EventFeed(core, id.store(), id.withValues());
            feeds.put(id, feed);
            endWhenIdle(id, feed);
        }
        return feed.fetch(question);
    }

    private void endWhenIdle(FeedId id, EventFeed feed) {
        long leftNanos = IDLE_NANOS_MAX - feed.idleNanos();
        if (leftNanos > 0) {
            core.runtime().schedule(leftNanos, () -> core.questions().lane().execute(() -> endWhenIdle(id, feed)));
        } else {
            feeds.remove(id);
            feed.close();
        }
    }
}
