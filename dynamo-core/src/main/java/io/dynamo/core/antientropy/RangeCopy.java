package io.dynamo.core.antientropy;

import io.dynamo.core.admission.BackgroundMemory;
import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Copies a partition's records in the given stores from another primary replica, in consecutive key ranges
 * (Dynamo §4.9, §6.2). Each range is merged into the local records before the next one is requested.
 *
 * <p>The copy may be incomplete, because the source may be stale or the copy may be interrupted. So the caller compares
 * Merkle trees with all primaries afterwards.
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
    // The first key of the next range; empty at the start of a store.
    private byte[] nextKey = new byte[0];
    // The unfinished merges of the current range, plus one while the first ones are being started.
    private int pendingMerges;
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

    /** Returns whether the receiver lacks most of the source's records, and more than fit in one range. */
    static boolean isWorthwhile(PartitionSummary receiver, PartitionSummary source) {
        return source.records() - receiver.records() > Math.max(receiver.records(), RangeSender.RECORDS_MAX);
    }

    long copied() {
        return copied;
    }

    /** Requests the next range as soon as the limits of memory and rate allow it. */
    void requestNextRange() {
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
        } else if (limiter.tryAcquire(REQUEST_BYTES)) {
            String store = stores.element();
            calls.ask(
                    new RangeRequest(store, partition, nextKey, RangeRequest.BYTES_MAX),
                    RangeResponse.class,
                    range -> merge(store, range, room));
        } else {
            calls.release(room);
            resumeIn(limiter.reserveTurn(REQUEST_BYTES));
        }
    }

    private void merge(String store, RangeResponse range, BackgroundMemory.Room room) {
        nextKey = range.next();
        if (nextKey.length == 0) {
            stores.remove();
        }
        List<Runnable> merges = new ArrayList<>();
        for (RangeResponse.Entry entry : range.entries()) {
            StoredKey key = antiEntropy.storedKey(store, entry.key());
            int bytes = entry.key().length + entry.set().encodedBytes();
            limiter.charge(bytes);
            room.add(bytes);
            if (key.partition() == partition) {
                merges.add(() -> merge(key, entry.set(), room));
            }
        }
        pendingMerges = merges.size() + 1;
        antiEntropy.services.runInSlices(merges.iterator());
        onMergeDone(room);
    }

    private void merge(StoredKey key, VersionSet set, BackgroundMemory.Room room) {
        // The exchange ends before the primaries change, which may happen between two slices.
        if (!calls.hasEnded()) {
            antiEntropy.replica.merge(key, set, antiEntropy.policy(key.store()), failure -> {
                if (failure == null) {
                    copied++;
                    antiEntropy.services.stats().recordExchangeRepair();
                }
                hasFailed |= failure != null;
                onMergeDone(room);
            });
        }
    }

    private void onMergeDone(BackgroundMemory.Room room) {
        if (--pendingMerges == 0) {
            calls.release(room);
            // Yield, so that other tasks on this executor run before the next range.
            resumeIn(0);
        }
    }

    private void resumeIn(long nanos) {
        antiEntropy.lane.schedule(nanos, this::requestNextRange);
    }
}
