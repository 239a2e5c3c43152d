package io.dynamo.core.antientropy;

import io.dynamo.core.datadir.RecoveryState;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.PeerRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareOwnersRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareOwnersResponse;
import io.dynamo.core.wire.Message;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Triggers anti-entropy for every partition after this node has lost data. Any write that this node had
 * acknowledged may have only one copy left, also in partitions for which it only had hints. So no node is ready until
 * the check is done (ADR 0024).
 *
 * <p>The remaining copy may be a hint, which an exchange does not see. So the check waits for the handoffs of all members.
 *
 * <p>Confined to a lane, except {@link #begin} and {@link #close}.
 */
public final class RedundancyCheck {

    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LaneServices services;
    private final RecoveryState recovery;
    private final BitSet open = new BitSet();
    // The number of losses that the running check covers; 0 if none is running.
    private int losses;
    // The unanswered requests, and the partition at which the check continues after them.
    private int asked;
    private int next;
    private boolean isClosed;

    public RedundancyCheck(LaneServices services) {
        this.services = services;
        this.recovery = services.recovery();
    }

    /** Starts a check if there was a loss since the last one began. Thread-safe. */
    public void begin() {
        services.lane().execute(this::beginIfDue);
    }

    /** Sends no more requests, so that the node can drain. Thread-safe. */
    public void close() {
        services.lane().execute(() -> isClosed = true);
    }

    private void beginIfDue() {
        if (losses == 0 && recovery.uncheckedLosses() > 0) {
            losses = recovery.uncheckedLosses();
            open.set(0, services.node().partitions());
            askFrom(0);
        }
    }

    private void askFrom(int first) {
        if (isClosed) {
            return;
        }
        int partition = open.nextSetBit(first);
        if (open.isEmpty()) {
            recovery.checked(losses);
            losses = 0;
            beginIfDue();
        } else if (partition < 0) {
            services.lane().schedule(ROUND_NANOS, () -> askFrom(0));
        } else if (haveAllCaughtUp()) {
            for (int one = partition;
                    one >= 0 && asked < services.routing().windowFactor();
                    one = open.nextSetBit(next)) {
                asked++;
                next = one + 1;
                ask(one);
            }
        } else {
            services.lane().schedule(WAIT_NANOS, () -> askFrom(partition));
        }
    }

    private boolean haveAllCaughtUp() {
        return recovery.count(services.node().partitions()) == 0
                && Stream.of(services.routing().members()).allMatch(peer -> peer.isLinked() && !peer.isCatchingUp());
    }

    /** Asks the first other owner: it has all stores that have more than one copy. */
    private void ask(int partition) {
        Stream.of(services.routing().preferenceList(partition))
                .limit(services.routing().replicasMax())
                .filter(owner -> !owner.isSelf())
                .findFirst()
                .ifPresentOrElse(
                        owner -> PeerRequest.ask(
                                services.requests(),
                                owner,
                                new CompareOwnersRequest(partition),
                                response -> answered(partition, response)),
                        () -> services.lane().executeLater(() -> ended(partition, true)));
    }

    private void answered(int partition, Message.@Nullable Response response) {
        if (response == null) {
            // The exchanges may still be running.
            next = Math.min(next, partition);
        }
        ended(partition, response instanceof CompareOwnersResponse compared && compared.isComplete());
    }

    private void ended(int partition, boolean isComplete) {
        open.set(partition, !isComplete);
        if (--asked == 0) {
            askFrom(next);
        }
    }
}
