package io.dynamo.internal.watch;

import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.ByteStore.GroupChanges;
import io.dynamo.spi.ByteStore.Page;
import io.dynamo.spi.ByteStore.Scanned;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of a group that may have changed, with long polls at two owners and periodic scans (ADR 0069). Only
 * the scans matter for correctness: the long polls make a change arrive sooner.
 *
 * <p>Thread: the scans and each long poll are chains of steps, in which each step starts the next.
 */
final class GroupLoop {
    private static final long CURSOR_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PERIOD_PER_PAGE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAUSE_PER_PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final GroupWatch<?, ?> watch;
    private final Watches watches;
    private final StoreHandle<?> store;
    private final NodeRuntime runtime;
    private final String prefix;
    private final List<Option> options;
    private final RequestOptions scanOptions;
    private final GroupKeys keys;
    private final long phase;
    private final LongPoll first = new LongPoll(0);
    private final LongPoll second = new LongPoll(1);
    // Replaced before each scan, so that a request during a scan causes another.
    private volatile CompletableFuture<Void> scanDue = new CompletableFuture<>();

    GroupLoop(GroupWatch<?, ?> watch, String prefix, Option... options) {
        this.watch = watch;
        this.watches = watch.watches;
        this.store = watch.store;
        this.runtime = store.environment().runtime;
        this.prefix = prefix;
        this.options = List.of(options);
        this.scanOptions = RequestOptions.of(Verb.WATCH_GROUP, options);
        this.keys = new GroupKeys(watch, this.options, () -> scanDue.complete(null));
        this.phase = watches.nextPhase();
    }

    /** Makes the first scan and the first calls, on the caller's thread. */
    void start() {
        synchronized (watches) {
            watches.loops++;
        }
        // The cursors must be older than the scan, or a change in between would be missed.
        block(this::requestCursors);
        long firstCursor = first.initialCursor();
        long secondCursor = second.initialCursor();
        Scan scan = new Scan();
        do {
            scan.take(block(scan::request));
            watch.deliverNow();
        } while (scan.next.length > 0);
        scan.end(null);
        first.await(firstCursor);
        second.await(secondCursor);
    }

    private <T> T block(Supplier<CompletableFuture<T>> request) {
        return store.<T>operation(Verb.SCAN, prefix, options.toArray(Option[]::new))
                .call(() -> Step.await(request.get(), Step.Done::new));
    }

    /** Completes when both owners have answered, or soon after one has. Fails only if both requests fail. */
    private CompletableFuture<Object> requestCursors() {
        long nanos = Math.min(CURSOR_NANOS, store.bytes().timeoutNanos(scanOptions, false));
        var one = first.request(0, nanos);
        var other = second.request(0, nanos);
        var either = CompletableFuture.anyOf(
                one.exceptionallyCompose(failure -> other), other.exceptionallyCompose(failure -> one));
        var both = CompletableFuture.allOf(one, other).exceptionally(failure -> null);
        return either.thenCompose(answer -> CompletableFuture.anyOf(both, runtime.delay(nanos / 2)));
    }

    private synchronized void setFailure(LongPoll poll, @Nullable Throwable failure) {
        poll.isFailing = failure != null;
        watch.setFailure(LongPoll.class, first.isFailing && second.isFailing ? failure : null);
    }

    void close() {
        synchronized (watches) {
            watches.loops--;
        }
        first.waiting.cancel(false);
        second.waiting.cancel(false);
        scanDue.cancel(false);
        keys.close();
    }

    /** Follows the log of one owner. */
    private final class LongPoll {
        final int rank;
        volatile CompletableFuture<GroupChanges> waiting = new CompletableFuture<>();
        boolean isFailing;
        long resetsInARow;

        LongPoll(int rank) {
            this.rank = rank;
        }

        CompletableFuture<GroupChanges> request(long cursor, long nanos) {
            waiting = Failures.attempt(() -> store.bytes().awaitGroup(prefix, rank, cursor, nanos));
            if (watch.hasEnded()) {
                waiting.cancel(false);
            }
            return waiting;
        }

        /** Returns 0 if the owner has not answered yet. Its first answer will then cause a scan. */
        long initialCursor() {
            waiting.cancel(false);
            return waiting.handle((changes, failure) -> failure == null ? changes.cursor() : 0L)
                    .getNow(0L);
        }

        void await(long cursor) {
            if (watch.hasEnded()) {
                return;
            }
            long nanos = isFailing ? watches.retryNanos() : watches.untilPollNanos(phase);
            long retryAtNanos = runtime.nanoTime() + Math.min(nanos, watches.retryNanos());
            var unused = request(cursor, nanos)
                    .thenApplyAsync(this::take, runtime.answers())
                    .whenComplete((reached, failure) -> {
                        setFailure(this, failure);
                        long next = failure == null ? reached : cursor;
                        // Behind a load balancer every answer may be a reset, and each costs a scan.
                        boolean isFutile = next == cursor || resetsInARow > 1;
                        runtime.schedule(
                                isFutile ? retryAtNanos - runtime.nanoTime() : WatchLoop.PACE_NANOS, () -> await(next));
                    });
        }

        private long take(GroupChanges changes) {
            resetsInARow = changes.isReset() ? resetsInARow + 1 : 0;
            if (changes.isReset()) {
                scanDue.complete(null);
            }
            changes.contexts().forEach((key, context) -> keys.announced(key, rank, context));
            return changes.cursor();
        }
    }

    /** Compares all keys under the prefix with those that the watch has, page by page. */
    private final class Scan {
        final Set<String> missing = keys.activeNames();
        byte[] next = {};
        int pages;
        int found;

        CompletableFuture<Page<Scanned>> request() {
            pages++;
            return store.bytes().scan(prefix, next, scanOptions, store.bytes().timeoutNanos(scanOptions, false));
        }

        void take(Page<Scanned> page) {
            found += page.items().size();
            if (found > GroupKeys.KEYS_MAX) {
                throw new LimitExceededException(watch + ": more than " + GroupKeys.KEYS_MAX
                        + " keys begin with this prefix: watch a longer prefix, or delete keys");
            }
            for (Scanned entry : page.items()) {
                missing.remove(entry.key());
                keys.scanned(entry.key(), entry.read());
            }
            next = page.next();
        }

        void readInTurn(boolean isRetry) {
            if (!watch.hasEnded()) {
                watches.inTurn(
                        isRetry,
                        () -> Failures.attempt(this::request)
                                .thenAcceptAsync(this::take, runtime.answers())
                                .whenComplete((done, failure) -> {
                                    if (failure == null && next.length > 0) {
                                        readInTurn(false);
                                    } else {
                                        end(failure);
                                    }
                                }));
            }
        }

        void end(@Nullable Throwable failure) {
            watch.setFailure(Scan.class, failure);
            if (failure != null) {
                runtime.schedule(pages * watches.retryNanos(), () -> rescan(true));
                return;
            }
            missing.forEach(keys::check);
            CompletableFuture<Void> due = scanDue;
            long periodNanos = watches.untilPollNanos(phase) + (pages - 1) * PERIOD_PER_PAGE_NANOS;
            NodeRuntime.Cancellable timer = runtime.schedule(periodNanos, () -> due.complete(null));
            var unused = due.whenComplete((done, closed) -> timer.cancel())
                    .runAfterBoth(runtime.delay(pages * PAUSE_PER_PAGE_NANOS), () -> rescan(false));
        }
    }

    private void rescan(boolean isRetry) {
        scanDue = new CompletableFuture<>();
        new Scan().readInTurn(isRetry);
    }
}
