package io.dynamo.internal.update;

import io.dynamo.api.Expiry;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Ticket;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.Trace;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.runtime.NodeRuntime;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.spi.internal.ByteStore.Head;
import io.dynamo.spi.internal.ByteStore.Put;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the entries of a bulk load into batches, so that many keys share the messages of one read and one write. The
 * caller limits the entries in flight. Thread-safe.
 *
 * <p>A batch does for many keys what a put without a context does for one: it reads their contexts, and then writes
 * each value with its context and its own write id, under which a retry is applied only once. One batch at a time
 * accepts entries. It starts when it is full, or else after the previous batch is answered, so batches grow with the
 * load and with the latency. It then waits for {@link #flush}, but only briefly, because the source of entries may block.
 *
 * <p>A batch is tried once, handles only the usual case, and leaves any other key to a single operation of the caller. An entry joins
 * only if its value is small and no operation is queued for its key. It then holds the key's turn, so that other
 * updates of the key wait until its result is reported. {@link #put} and {@link #create} return an empty optional if
 * the entry cannot join, and otherwise a future with one of three results:
 *
 * <ul>
 *   <li>True means that the entry is stored.
 *   <li>False means that nothing was applied, so the caller may write the entry by itself.
 *   <li>A failure with the outcome {@code UNKNOWN} means that the write is unconfirmed, even after an
 *       {@link UnconfirmedWrite} has taken it over. The caller must retry under the reported write id, because a new
 *       write could be applied in addition to this one.
 * </ul>
 */
public final class BatchWriter<V> {

    // A client divides a batch among the coordinators, of which there are usually at least three.
    private static final int BYTES_MAX = 3 * ByteStore.BATCH_BYTES_MAX;
    private static final int VALUE_BYTES_MAX = 16 << 10;

    private static final int CONCURRENT_HANDOVERS_MAX = 32;
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    // The read gets a third of the timeout and the write half of it, which leaves time for retries.
    private static final int READ_DIVISOR = 3;
    private static final int WRITE_DIVISOR = 2;

    private final StoreWriter<V> writer;
    private final StoreHandle<V> store;
    private final RequestOptions options;

    /** The batch that accepts entries, if one is open. */
    private @Nullable Batch openBatch;
    /** The next batch collects entries until this completes, or until it is full. */
    private CompletableFuture<Void> previousAnswered = CompletableFuture.completedFuture(null);

    public BatchWriter(StoreWriter<V> writer, Option... options) {
        this.writer = writer;
        this.store = writer.store;
        this.options = RequestOptions.of(Verb.PUT_ALL, options);
    }

    public long timeoutNanos() {
        return store.bytes().timeoutNanos(options, /* isWrite= */ true);
    }

    /** Starts the open batch, unless it waits for the previous one. Call it when no more entries are at hand. */
    public synchronized void flush() {
        if (openBatch != null && openBatch.previousAnswered.isDone()) {
            openBatch.due.complete(null);
        }
    }

    /** Adds a put that replaces the versions which the batch reads, provided that the condition accepts that read. */
    public Optional<CompletableFuture<Boolean>> put(
            String key, byte[] value, @Nullable Expiry expiry, Predicate<Head> condition) {
        return offer(
                key,
                value.length,
                /* isUpdate= */ false,
                head -> {
                    WriteId id = store.environment().newWriteId();
                    Write write =
                            new Write(value, head.context(), expiry, id, Attempt.FIRST, Operation.UNSTAMPED, null);
                    return condition.test(head) ? Optional.of(write.byKey()) : Optional.empty();
                });
    }

    /** Adds an update that creates a key with the given value. It is written only if the key has no record. */
    public Optional<CompletableFuture<Boolean>> create(String key, V value, int valueBytes) {
        return offer(
                key,
                valueBytes,
                /* isUpdate= */ true,
                head -> head.hasRecord() ? Optional.empty() : firstUpdate(key, value, head));
    }

    /** Builds the write that an update would make after reading the key as absent, with all replicas agreeing. */
    private Optional<Write> firstUpdate(String key, V value, Head head) {
        Siblings none = new Siblings(
                List.of(),
                head.context(),
                true,
                false,
                false,
                List.of(),
                Trace.EMPTY,
                head.lowWatermarkMillis(),
                List.of());
        Mutation.Result<V> created = new Mutation<>(writer, key, options, Changes.none(none))
                .apply(missing -> Optional.of(value), DecodedRead.of(store, key, none));
        return Optional.ofNullable(created.changes().unsent());
    }

    /** Returns whether a document (a CRDT value) has timestamps later than the cluster's time at this read. */
    public boolean isAhead(Document document, Head head) {
        return LastDots.isAhead(document, store.environment(), head.lowWatermarkMillis());
    }

    private synchronized Optional<CompletableFuture<Boolean>> offer(
            String key, int valueBytes, boolean isUpdate, Function<Head, Optional<Write>> prepare) {
        if (valueBytes > VALUE_BYTES_MAX || !Operation.isValidKey(key)) {
            return Optional.empty();
        }
        boolean startsBatch = openBatch == null;
        Batch batch = openBatch == null ? new Batch(key, previousAnswered) : openBatch;
        Optional<UpdateQueue.Turn> turn = writer.queue.enterIfIdle(key, batch);
        if (turn.isEmpty()) {
            return Optional.empty();
        }
        Entry entry = new Entry(key, turn.get(), isUpdate, prepare);
        batch.entries.add(entry);
        batch.size += ByteStore.batchedBytes(key, valueBytes);
        if (startsBatch) {
            open(batch);
        }
        if (batch.size >= BYTES_MAX || batch.entries.size() == ByteStore.BATCH_KEYS_MAX) {
            seal(batch);
            batch.due.complete(null);
        }
        return Optional.of(entry.result);
    }

    /** Makes a batch accept entries, and schedules its run: close it, read, write, and report all entries. */
    private void open(Batch batch) {
        NodeRuntime runtime = store.environment().runtime;
        var unusedLinger = previousAnswered
                .thenCompose(answered -> batch.due.isDone() ? batch.due : runtime.delay(LINGER_NANOS))
                .thenRun(() -> batch.due.complete(null));
        // A failure before the write is not reported, because the single operations that follow will report it.
        var unused = batch.due
                .thenComposeAsync(
                        due -> {
                            seal(batch);
                            return batch.start(batch::read, runtime.callbacks());
                        },
                        runtime.callbacks())
                .whenCompleteAsync((done, failure) -> batch.reportRest(), runtime.callbacks());
        openBatch = batch;
        previousAnswered = batch.answered;
    }

    private synchronized void seal(Batch batch) {
        if (openBatch == batch) {
            openBatch = null;
        }
    }

    /** Reports an entry whose write may be applied. */
    private void reportUnconfirmed(Entry entry, @Nullable Throwable cause) {
        Write write = Objects.requireNonNull(entry.write);
        if (entry.isUpdate) {
            writer.failedUpdates.add(
                    write.id(), store.name(), entry.key, write, write.value(), /* isPrevious= */ false);
        }
        String message = "put " + store.name() + "/" + entry.key + ": its batch was not acknowledged";
        entry.result.completeExceptionally(new UnavailableException(message, Outcome.UNKNOWN, write.id(), cause));
    }

    private static final class Entry {
        final String key;
        final UpdateQueue.Turn turn;
        final boolean isUpdate;
        /** Builds the write from the read of the key, or declines to write the key in this batch. */
        final Function<Head, Optional<Write>> prepare;

        final CompletableFuture<Boolean> result = new CompletableFuture<>();
        Fate fate = Fate.NOT_APPLIED;

        /** The write, once the batch has read the key and decided to write it. */
        @Nullable
        Write write;

        Entry(String key, UpdateQueue.Turn turn, boolean isUpdate, Function<Head, Optional<Write>> prepare) {
            this.key = key;
            this.turn = turn;
            this.isUpdate = isUpdate;
            this.prepare = prepare;
        }
    }

    private final class Batch extends Operation<Boolean> {
        final List<Entry> entries = new ArrayList<>();
        final CompletableFuture<Void> previousAnswered;
        final CompletableFuture<Void> due = new CompletableFuture<>();
        final CompletableFuture<Void> answered = new CompletableFuture<>();
        int size;

        Batch(String firstKey, CompletableFuture<Void> previousAnswered) {
            super(
                    writer.store.environment(),
                    writer.store.bytes(),
                    writer.store.name(),
                    Verb.PUT_ALL,
                    firstKey,
                    BatchWriter.this.options);
            this.previousAnswered = previousAnswered;
        }

        Step<Boolean> read() {
            List<String> keys = entries.stream().map(entry -> entry.key).toList();
            return Step.await(
                    bytes.readBatch(keys, /* withValues= */ false, options, timeForRequest(READ_DIVISOR)), this::write);
        }

        private Step<Boolean> write(List<Optional<Head>> heads) {
            List<Entry> sent = new ArrayList<>();
            List<Put> puts = new ArrayList<>();
            for (int i = 0; i < entries.size(); i++) {
                Entry entry = entries.get(i);
                entry.write = heads.get(i).flatMap(entry.prepare).orElse(null);
                if (entry.write != null) {
                    puts.add(new Put(entry.key, entry.write));
                    sent.add(entry);
                }
            }
            long nanos = timeForRequest(WRITE_DIVISOR);
            boolean takesTurns = writer.takesTurns && sent.stream().anyMatch(entry -> entry.isUpdate);
            RequestOptions given = takesTurns ? options.withTicket(Ticket.WITHOUT_WAIT) : options;
            sent.forEach(entry -> entry.fate = Fate.UNKNOWN);
            CompletableFuture<List<Fate>> written = Failures.attempt(() -> bytes.writeBatch(puts, given, nanos))
                    .exceptionally(failure -> Collections.nCopies(puts.size(), Failures.fateAfter(failure)));
            return Step.await(written, fates -> {
                for (int i = 0; i < sent.size(); i++) {
                    sent.get(i).fate = fates.get(i);
                }
                return handOver();
            });
        }

        /** Reports the entries whose fate is known, and leaves the others to single operations, a few at a time. */
        private Step<Boolean> handOver() {
            List<CompletableFuture<?>> chains = new ArrayList<>();
            int unconfirmed = 0;
            for (Entry entry : entries) {
                if (entry.fate != Fate.UNKNOWN) {
                    report(entry);
                } else if (unconfirmed++ < CONCURRENT_HANDOVERS_MAX) {
                    chains.add(handOver(entry));
                } else {
                    int chain = unconfirmed % CONCURRENT_HANDOVERS_MAX;
                    chains.set(chain, chains.get(chain).thenCompose(ended -> handOver(entry)));
                }
            }
            entries.clear();
            answered.complete(null); // the next batch does not wait for those operations
            var ended = CompletableFuture.allOf(chains.toArray(CompletableFuture<?>[]::new));
            return ended.isDone() ? new Step.Done<>(true) : Step.await(ended, all -> new Step.Done<>(true));
        }

        private CompletableFuture<Boolean> handOver(Entry entry) {
            return new UnconfirmedWrite<>(writer, entry.key, entry.turn, Objects.requireNonNull(entry.write))
                    .start()
                    .handle((stored, failure) -> {
                        if (failure == null) {
                            return entry.result.complete(true);
                        }
                        reportUnconfirmed(entry, Failures.unwrap(failure));
                        return false;
                    });
        }

        /** Reports the entries of a batch that has failed before it could hand them over. */
        void reportRest() {
            entries.forEach(this::report);
            answered.complete(null);
        }

        private void report(Entry entry) {
            writer.queue.leave(entry.key, entry.turn);
            if (entry.fate == Fate.UNKNOWN) {
                reportUnconfirmed(entry, /* cause= */ null);
            } else {
                entry.result.complete(entry.fate == Fate.STORED);
            }
        }

        /** Returns the timeout divided by {@code divisor}. Throws if less than the write's half of it is left. */
        private long timeForRequest(int divisor) {
            if (leftNanos() < timeoutNanos / WRITE_DIVISOR) {
                throw overloaded("its batch has too little time left for its write");
            }
            return timeoutNanos / divisor;
        }
    }
}
