package io.dynamo.internal.bulk;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.internal.operation.Call;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.update.StoreWriter;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.spi.internal.ByteStore.Page;
import io.dynamo.spi.internal.ByteStore.Scanned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Runs one {@code deleteAll}: scans a page, deletes the versions that it has seen in a {@link BulkCall}, and goes on
 * with the next page. The first failure ends the call, so it holds one page at most.
 *
 * <p>A key that the scan misses would survive unnoticed. So the scan reads enough primary replicas to overlap every
 * write quorum, and the call checks the {@link Reachability} of the members before and after it.
 *
 * <p>An instance runs once, on one thread at a time.
 */
public final class PrefixDelete {
    /** A status waits a few seconds for a silent member, which may be longer than the timeout of a request. */
    private static final Duration STATUS_WAIT = Duration.ofSeconds(4);

    private final StoreWriter<?> writer;
    private final StoreHandle<?> store;
    private final Supplier<CompletionStage<ClusterStatus>> status;
    private final String prefix;
    private final RequestOptions options;
    private final Option timeout;
    private final Option[] writeOptions;
    private boolean hasWritten;
    private long keys;

    private PrefixDelete(
            StoreWriter<?> writer, Supplier<CompletionStage<ClusterStatus>> status, String prefix, Option... given) {
        this.writer = writer;
        this.store = writer.store;
        this.status = status;
        this.prefix = prefix;
        this.options = RequestOptions.of(Verb.DELETE_ALL, given);
        this.timeout = Option.timeout(Duration.ofNanos(store.bytes().timeoutNanos(options, /* isWrite= */ true)));
        List<Option> write = new ArrayList<>();
        Optional.ofNullable(options.timeout()).map(Option::timeout).ifPresent(write::add);
        Optional.ofNullable(options.timeoutAtMost()).map(Option::timeoutAtMost).ifPresent(write::add);
        Optional.ofNullable(options.w()).map(Option::w).ifPresent(write::add);
        Optional.ofNullable(options.pw()).map(Option::pw).ifPresent(write::add);
        Optional.ofNullable(options.durable()).map(Option::durable).ifPresent(write::add);
        this.writeOptions = write.toArray(Option[]::new);
    }

    public static PrefixDelete of(
            StoreWriter<?> writer, Supplier<CompletionStage<ClusterStatus>> status, String prefix, Option... options) {
        if (prefix.isEmpty()) {
            throw new IllegalArgumentException(
                    "prefix is empty; allowed: at least one character. To delete all keys, drop the store");
        }
        return new PrefixDelete(writer, status, prefix, options);
    }

    /** Deletes the keys and returns their number. {@code progress} gets the number so far after each page. */
    public long block(LongConsumer progress) {
        return run(/* isDryRun= */ false, progress);
    }

    /** Counts the keys that {@link #block} would delete. */
    public long dryRun(LongConsumer progress) {
        return run(/* isDryRun= */ true, progress);
    }

    private long run(boolean isDryRun, LongConsumer progress) {
        try {
            Pages<Scanned> pages = pages(reachableMembership().block());
            byte[] position = {};
            do {
                Page<Scanned> page = read(pages, position).block();
                if (!isDryRun) {
                    delete(page).block();
                }
                keys += page.items().size();
                progress.accept(keys);
                position = page.next();
            } while (position.length > 0);
            var _ = reachableMembership().block();
            return keys;
        } catch (DynamoException e) {
            throw incomplete(e);
        }
    }

    /** Deletes the keys on callback threads. Once the result is cancelled, no further page is read. */
    public CompletableFuture<Long> start() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        failWith(result, reachableMembership().start().thenAccept(now -> deleteFrom(pages(now), new byte[0], result)));
        return result;
    }

    private void deleteFrom(Pages<Scanned> pages, byte[] position, CompletableFuture<Long> result) {
        if (result.isDone()) {
            return;
        }
        failWith(
                result,
                read(pages, position)
                        .start()
                        .thenCompose(page -> BulkCall.start(() -> delete(page)).thenApply(deleted -> page))
                        .thenAcceptAsync(
                                page -> {
                                    keys += page.items().size();
                                    if (page.next().length > 0) {
                                        deleteFrom(pages, page.next(), result);
                                    } else {
                                        failWith(
                                                result,
                                                reachableMembership().start().thenAccept(_ -> result.complete(keys)));
                                    }
                                },
                                callbacks()));
    }

    private void failWith(CompletableFuture<Long> result, CompletionStage<Void> step) {
        var _ = step.exceptionally(thrown -> {
            Throwable failure = Failures.unwrap(thrown);
            result.completeExceptionally(failure instanceof DynamoException known ? incomplete(known) : failure);
            return null;
        });
    }

    private Executor callbacks() {
        return store.environment().runtime.callbacks();
    }

    private Pages<Scanned> pages(Membership now) {
        StoreQuorum quorum = now.quorum(store.name());
        int overlapping = Math.max(1, Math.min(quorum.n(), now.members().size()) - quorum.w() + 1);
        List<Option> read = new ArrayList<>(List.of(timeout));
        read.add(Option.pr(Math.max(overlapping, Objects.requireNonNullElse(options.pr(), 0))));
        Optional.ofNullable(options.r()).map(Option::r).ifPresent(read::add);
        RequestOptions scan = RequestOptions.of(Verb.SCAN, read.toArray(Option[]::new));
        return new Pages<>(
                store, Verb.SCAN, prefix, scan, (start, nanos) -> store.bytes().scan(prefix, start, scan, nanos));
    }

    /** Returns the membership, unless all copies of an acknowledged write may be out of reach. */
    private Call<Membership> reachableMembership() {
        Duration limit = STATUS_WAIT.plusNanos(store.bytes().timeoutNanos(options, /* isWrite= */ true));
        RequestOptions asking = RequestOptions.of(Verb.SCAN, Option.timeout(limit));
        return new Call<>(
                new Operation<>(store.environment(), store.bytes(), store.name(), Verb.SCAN, prefix, asking),
                () -> Step.await(
                        statusWithin(limit),
                        now -> new Step.Done<>(Reachability.check(now, "deleteAll", store.name()))));
    }

    /** A status is shared with other calls, and has no deadline of its own. */
    private CompletableFuture<ClusterStatus> statusWithin(Duration limit) {
        CompletableFuture<ClusterStatus> answer = status.get().toCompletableFuture();
        var timer = store.environment()
                .runtime
                .schedule(
                        limit.toNanos(),
                        () -> answer.completeExceptionally(new UnavailableException(
                                "deleteAll " + store.name() + ": no node has reported which members are reachable")));
        var _ = answer.whenComplete((_, _) -> timer.cancel());
        return answer;
    }

    private static Call<Page<Scanned>> read(Pages<Scanned> pages, byte[] position) {
        return pages.page(position, Function.identity());
    }

    private BulkCall<Long> delete(Page<Scanned> page) {
        hasWritten |= !page.items().isEmpty();
        return BulkCall.deleteAll(writer, page.items(), writeOptions);
    }

    private DynamoException incomplete(DynamoException failure) {
        return !hasWritten
                ? failure
                : new UnavailableException(
                        "deleteAll " + store.name() + " has stopped after at least " + keys
                                + " keys, and must be run again: " + failure.messageWithoutAdvice(),
                        Outcome.UNKNOWN,
                        /* writeId= */ null,
                        failure);
    }
}
