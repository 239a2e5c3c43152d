package io.dynamo.core.antientropy;

import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.wire.MerkleProtocol.ComparePrimariesRequest;
import io.dynamo.core.wire.MerkleProtocol.ComparePrimariesResponse;
import io.dynamo.core.wire.Message;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Triggers anti-entropy for every partition after this node has lost data, or may have
 * ({@link io.dynamo.core.datadir.SnapshotCheck}). Any write that this node had acknowledged may have only one copy left,
 * even in partitions for which it only held hints. So no node reports itself ready until the check is done (ADR 0024).
 *
 * <p>The remaining copy may be a hint, and Merkle trees do not include hints. So the check first waits until all
 * members have <em>caught up</em>: they can store data, and have nothing to recover or hand off. Then it asks one
 * primary of each partition to compare it with all the others. Partitions for which that fails are retried every
 * second.
 *
 * <p>Confined to a {@link Lane}, except {@link #begin} and {@link #close}.
 */
public final class RedundancyCheck {

    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LaneServices services;
    private final RecoveryState recovery;
    private final BitSet unchecked = new BitSet();
    // The number of losses that the running check covers; 0 if none is running.
    private int coveredLosses;
    private int pendingRequests;
    private int nextPartition;
    private boolean isClosed;

    public RedundancyCheck(LaneServices services) {
        this.services = services;
        this.recovery = services.recovery();
    }

    /** Starts a check if there was a loss since the last one began. Thread-safe. */
    public void begin() {
        services.lane().execute(this::beginIfDue);
    }

    /** Sends no more requests, so that the node can shut down. Thread-safe. */
    public void close() {
        services.lane().execute(() -> isClosed = true);
    }

    private void beginIfDue() {
        if (coveredLosses == 0 && recovery.uncheckedLosses() > 0) {
            coveredLosses = recovery.uncheckedLosses();
            unchecked.set(0, services.node().partitions());
            askFrom(0);
        }
    }

    /** Requests the next unchecked partitions from {@code first} on: one on a LAN, more if round trips are long. */
    private void askFrom(int first) {
        if (isClosed) {
            return;
        }
        int partition = unchecked.nextSetBit(first);
        if (unchecked.isEmpty()) {
            recovery.markLossesChecked(coveredLosses);
            coveredLosses = 0;
            beginIfDue();
        } else if (partition < 0) {
            services.lane().schedule(ROUND_NANOS, () -> askFrom(0));
        } else if (haveAllCaughtUp()) {
            for (int candidate = partition;
                    candidate >= 0 && pendingRequests < services.routing().windowFactor();
                    candidate = unchecked.nextSetBit(nextPartition)) {
                pendingRequests++;
                nextPartition = candidate + 1;
                ask(candidate);
            }
        } else {
            services.lane().schedule(WAIT_NANOS, () -> askFrom(partition));
        }
    }

    private boolean haveAllCaughtUp() {
        return recovery.incompleteCount(services.node().partitions()) == 0
                && Stream.of(services.routing().members())
                        .allMatch(peer -> peer.isLinked()
                                && !peer.isCatchingUp()
                                && !services.storageOf(peer).rejectsNewData());
    }

    /**
     * Asks the first primary other than this node. It is first or second in the preference list, so it holds every
     * store that has more than one replica. If there is no other primary, there is nothing to compare.
     */
    private void ask(int partition) {
        Stream.of(services.routing().preferenceList(partition))
                .limit(services.routing().replicasMax())
                .filter(primary -> !primary.isSelf())
                .findFirst()
                .ifPresentOrElse(
                        primary -> PeerRequest.ask(
                                services.requests(),
                                primary,
                                new ComparePrimariesRequest(partition),
                                response -> onResponse(partition, response)),
                        () -> services.lane().executeLater(() -> recordResult(partition, /* isComplete= */ true)));
    }

    private void onResponse(int partition, Message.@Nullable Response response) {
        if (response == null) {
            // The request has timed out, but its exchanges may still be running: ask for this partition again.
            nextPartition = Math.min(nextPartition, partition);
        }
        recordResult(partition, response instanceof ComparePrimariesResponse compared && compared.isComplete());
    }

    private void recordResult(int partition, boolean isComplete) {
        unchecked.set(partition, !isComplete);
        if (--pendingRequests == 0) {
            askFrom(nextPartition);
        }
    }
}
