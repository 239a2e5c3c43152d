package io.dynamo.internal.watch;

import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.internal.ByteStore.GroupChanges;
import io.dynamo.spi.internal.ByteStore.Page;
import io.dynamo.spi.internal.ByteStore.Scanned;
import io.dynamo.spi.internal.KeyGroups;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of a {@linkplain KeyGroups group} that may have changed, with periodic scans and with long polls at
 * two primary replicas (ADR 0069). Only the scans matter for correctness: the long polls make a change arrive sooner.
 *
 * <p>Each primary keeps a log of the group's recent changes, and a <em>cursor</em> is a position in that log. A long
 * poll sends its cursor, and gets the keys that have changed since, with a new cursor. If the primary cannot continue
 * from that cursor, it answers with a <em>reset</em>, which causes a scan. {@link GroupKeys} reads the reported keys.
 *
 * <p>Thread: the scans and each long poll are chains of steps, in which each step starts the next.
 */
final class GroupLoop {
    /** Sent by a long poll that has no position in the log yet. */
    private static final long NO_CURSOR = 0;

    private static final long CURSOR_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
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
    // The offset of this loop within the polling period, so that not all loops poll at once.
    private final long phase;
    private final LongPoll first = new LongPoll(0);
    private final LongPoll second = new LongPoll(1);
    // Completed to request a scan. It is replaced before each scan, so that a request during a scan causes another.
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

    /** Makes the first scan and the first calls of the listener, on the caller's thread. */
    void start() {
        synchronized (watches) {
            watches.loopCount++;
        }
        // The cursors must be older than the scan, or a change in between would be missed.
        block(this::requestCursors);
        long firstCursor = first.initialCursor();
        long secondCursor = second.initialCursor();
        Scan scan = new Scan();
        do {
            scan.onPage(block(scan::requestPage));
            watch.deliverNow();
        } while (scan.nextPage.length > 0);
        scan.onEnded(null);
        first.pollFrom(firstCursor);
        second.pollFrom(secondCursor);
    }

    private <T> T block(Supplier<CompletableFuture<T>> request) {
        return store.<T>operation(Verb.SCAN, prefix, options.toArray(Option[]::new))
                .call(() -> Step.await(request.get(), Step.Done::new));
    }

    /** Completes when both primaries have answered, or soon after one has. Fails only if both requests fail. */
    private CompletableFuture<Object> requestCursors() {
        long nanos = Math.min(CURSOR_TIMEOUT_NANOS, store.bytes().timeoutNanos(scanOptions, false));
        var one = first.request(NO_CURSOR, nanos);
        var other = second.request(NO_CURSOR, nanos);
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
            watches.loopCount--;
        }
        first.pendingRequest.cancel(false);
        second.pendingRequest.cancel(false);
        scanDue.cancel(false);
        keys.close();
    }

    /** Repeats the long poll at one primary. The rank, 0 or 1, selects that primary among those of the group. */
    private final class LongPoll {
        final int rank;
        volatile CompletableFuture<GroupChanges> pendingRequest = new CompletableFuture<>();
        boolean isFailing;
        long resetsInARow;

        LongPoll(int rank) {
            this.rank = rank;
        }

        CompletableFuture<GroupChanges> request(long cursor, long nanos) {
            pendingRequest = Failures.attempt(() -> store.bytes().awaitGroup(prefix, rank, cursor, nanos));
            if (watch.hasEnded()) {
                pendingRequest.cancel(false);
            }
            return pendingRequest;
        }

        /** Returns {@code NO_CURSOR} if the primary has not answered yet. Its first answer then causes a scan. */
        long initialCursor() {
            pendingRequest.cancel(false);
            return pendingRequest
                    .handle((changes, failure) -> failure == null ? changes.cursor() : NO_CURSOR)
                    .getNow(NO_CURSOR);
        }

        /** Sends a long poll, and schedules the next one when it ends. */
        void pollFrom(long cursor) {
            if (watch.hasEnded()) {
                return;
            }
            long nanos = isFailing ? watches.retryNanos() : watches.untilPollNanos(phase);
            long retryAtNanos = runtime.nanoTime() + Math.min(nanos, watches.retryNanos());
            var unused = request(cursor, nanos)
                    .thenApplyAsync(this::onChanges, runtime.answers())
                    .whenComplete((reached, failure) -> {
                        setFailure(this, failure);
                        long next = failure == null ? reached : cursor;
                        // Pause if the cursor is unchanged or resets repeat. Behind a load balancer, every answer may
                        // be a reset, and each one costs a scan.
                        boolean backsOff = next == cursor || resetsInARow > 1;
                        runtime.schedule(
                                backsOff ? retryAtNanos - runtime.nanoTime() : WatchLoop.READ_INTERVAL_NANOS_MIN,
                                () -> pollFrom(next));
                    });
        }

        private long onChanges(GroupChanges changes) {
            resetsInARow = changes.isReset() ? resetsInARow + 1 : 0;
            if (changes.isReset()) {
                scanDue.complete(null);
            }
            changes.contexts().forEach((key, context) -> keys.onAnnounced(key, rank, context));
            return changes.cursor();
        }
    }

    /** Compares all keys under the prefix with those that the watch has, page by page. */
    private final class Scan {
        final Set<String> keysNotYetFound = keys.activeNames();
        byte[] nextPage = {}; // empty before the first page and after the last
        // Counts the small first page and the second one as one.
        int pages;
        int requests;
        int keysFound;

        CompletableFuture<Page<Scanned>> requestPage() {
            pages = Math.max(1, requests++);
            return store.bytes()
                    .scan(prefix, nextPage, scanOptions, store.bytes().timeoutNanos(scanOptions, false));
        }

        void onPage(Page<Scanned> page) {
            keysFound += page.items().size();
            if (keysFound > GroupKeys.KEYS_MAX) {
                throw new LimitExceededException(watch + ": more than " + GroupKeys.KEYS_MAX
                        + " keys begin with this prefix: watch a longer prefix, or delete keys");
            }
            for (Scanned entry : page.items()) {
                keysNotYetFound.remove(entry.key());
                keys.onScanned(entry.key(), entry.read());
            }
            nextPage = page.next();
        }

        void enqueuePage(boolean isRetry) {
            if (!watch.hasEnded()) {
                watches.enqueueRead(
                        isRetry,
                        () -> Failures.attempt(this::requestPage)
                                .thenAcceptAsync(this::onPage, runtime.answers())
                                .whenComplete((done, failure) -> {
                                    if (failure == null && nextPage.length > 0) {
                                        enqueuePage(false);
                                    } else {
                                        onEnded(failure);
                                    }
                                }));
            }
        }

        /** Schedules the next scan. The more pages this one had, the later it starts, which limits the load. */
        void onEnded(@Nullable Throwable failure) {
            watch.setFailure(Scan.class, failure);
            if (failure != null) {
                runtime.schedule(pages * watches.retryNanos(), () -> rescan(true));
                return;
            }
            keysNotYetFound.forEach(keys::rereadIfActive);
            CompletableFuture<Void> due = scanDue;
            long periodNanos = watches.untilPollNanos(phase) + (pages - 1) * PERIOD_PER_PAGE_NANOS;
            NodeRuntime.Cancellable timer = runtime.schedule(periodNanos, () -> due.complete(null));
            var unused = due.whenComplete((done, closed) -> timer.cancel())
                    .runAfterBoth(runtime.delay(pages * PAUSE_PER_PAGE_NANOS), () -> rescan(false));
        }
    }

    private void rescan(boolean isRetry) {
        scanDue = new CompletableFuture<>();
        new Scan().enqueuePage(isRetry);
    }
}
