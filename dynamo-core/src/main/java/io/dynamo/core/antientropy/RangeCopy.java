package io.dynamo.core.antientropy;

import io.dynamo.core.admission.BackgroundMemory;
import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Copies stores of a partition from another owner, one range of records after the other (Dynamo §4.9, §6.2). Each range
 * is merged in one commit before the next one is requested.
 *
 * <p>Guarantees nothing: the source may be behind, and a copy may be interrupted (traps T28). Exchanges with all owners
 * follow.
 */
final class RangeCopy {

    /** The cost of a request for the rate limit, without its records. */
    private static final int REQUEST_BYTES = 2_048;

    private final AntiEntropy antiEntropy;
    private final BackgroundRateLimiter limiter;
    private final ExchangeCalls calls;
    private final int partition;
    private final Deque<String> stores;
    private final Runnable done;
    private byte[] from = new byte[0];
    private int merging;
    private boolean hasFailed;
    private long copied;

    RangeCopy(AntiEntropy antiEntropy, ExchangeCalls calls, int partition, List<String> stores, Runnable done) {
        this.antiEntropy = antiEntropy;
        this.limiter = antiEntropy.limiter;
        this.calls = calls;
        this.partition = partition;
        this.stores = new ArrayDeque<>(stores);
        this.done = done;
    }

    /** Returns whether an owner lacks most of the records of another one, and more than one range. */
    static boolean isWorthwhile(PartitionSummary receiver, PartitionSummary source) {
        return source.records() - receiver.records() > Math.max(receiver.records(), RangeSender.RECORDS_MAX);
    }

    /** Returns the number of records that were merged so far. */
    long copied() {
        return copied;
    }

    /** Requests the next range as soon as the limits of memory and rate allow it. */
    void resume() {
        if (calls.hasEnded()) {
            return;
        }
        if (stores.isEmpty() || hasFailed) {
            done.run();
            return;
        }
        BackgroundMemory.Room room = calls.reserve(limiter.memory());
        if (room == null) {
            resumeIn(BackgroundRateLimiter.WAIT_MIN_NANOS);
        } else if (limiter.take(REQUEST_BYTES)) {
            String store = stores.element();
            calls.ask(
                    new RangeRequest(store, partition, from), RangeResponse.class, range -> merge(store, range, room));
        } else {
            calls.release(room);
            resumeIn(limiter.turnNanos(REQUEST_BYTES));
        }
    }

    private void merge(String store, RangeResponse range, BackgroundMemory.Room room) {
        from = range.next();
        if (from.length == 0) {
            stores.remove();
        }
        RecordPolicy policy = antiEntropy.policy(store);
        merging = 1;
        for (RangeResponse.Entry entry : range.entries()) {
            StoredKey key = antiEntropy.key(store, entry.key());
            int bytes = entry.key().length + entry.set().encodedBytes();
            limiter.pay(bytes);
            room.add(bytes);
            if (key.partition() == partition) {
                merging++;
                antiEntropy.replica.merge(key, entry.set(), policy, failure -> {
                    if (failure == null) {
                        copied++;
                        antiEntropy.services.stats().repairedByExchange();
                    }
                    hasFailed |= failure != null;
                    merged(room);
                });
            }
        }
        merged(room);
    }

    private void merged(BackgroundMemory.Room room) {
        if (--merging == 0) {
            calls.release(room);
            // Let the lane's other tasks run first.
            resumeIn(0);
        }
    }

    private void resumeIn(long nanos) {
        antiEntropy.lane.schedule(nanos, this::resume);
    }
}
