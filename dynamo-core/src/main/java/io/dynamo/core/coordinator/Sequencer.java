package io.dynamo.core.coordinator;

import io.dynamo.api.RequestOptions.Ticket;
import io.dynamo.api.WriteIdException;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.internal.ByteStore.Attempt;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Orders the updates of the keys for which this node is the {@linkplain SequencerSelection first primary} of its region
 * (Dynamo §5, ADR 0078). Confined to one lane.
 *
 * <p>The write of an update is accepted if its function has seen every version that this node stores. Otherwise it is
 * refused with those versions, and its caller holds the key's <em>turn</em> while it runs the function again. The
 * writes of other callers wait meanwhile, and get the turn in the order in which their updates began.
 *
 * <p>No other update is accepted during a turn, so any newer version comes from a put or from another region. The
 * holder's write is accepted beside such versions, or a steady stream of them would starve it.
 */
public final class Sequencer {

    /** A write that has waited this long is answered, so that its caller can tell contention from a failed node. */
    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int WAIT_DIVISOR = 4;
    /** With default timeouts, the waiting updates still get their turns after a holder has crashed. */
    private static final long HOLD_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final Coordinator coordinator;
    private final Map<StoredKey, Turn> turns = new LinkedHashMap<>();

    /**
     * The write of an update.
     *
     * @param wasMoving whether its partition was moving when it arrived
     * @param isForwarded whether its sender can try another node if this one has no room
     * @param isCaughtUp whether a {@link SequencerCatchUp} has succeeded for it
     */
    private record Write(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result,
            long arrivedNanos,
            boolean wasMoving,
            boolean isForwarded,
            boolean isCaughtUp) {

        Ticket ticket() {
            return plan.sequencing().ticket().orElseThrow();
        }

        long beganNanos() {
            return arrivedNanos - ticket().waitedNanos();
        }

        /** A caller may give up while its write waits, and retry it. So the write's id must be stored. */
        Write delayed(boolean caughtUp) {
            return new Write(
                    store,
                    key,
                    command.withAttempt(Attempt.FIRST),
                    plan,
                    result,
                    arrivedNanos,
                    wasMoving,
                    isForwarded,
                    caughtUp);
        }

        void refuse(Optional<VersionSet> current) {
            result.completeExceptionally(new TurnRefusedException(current));
        }
    }

    /** The right of one caller to write next. {@code shown} has the versions that its refusal has carried. */
    private record Turn(long holder, VersionSet shown, List<Write> waiting) {}

    Sequencer(Coordinator coordinator) {
        this.coordinator = coordinator;
    }

    /**
     * Takes the write of a local update to its sequencer, which may be this node.
     *
     * @param candidates the coordinators of an ordinary write; empty if that is this node
     * @return false if no sequencer can take the write
     */
    boolean route(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result,
            Peer[] candidates) {
        Peer chosen = SequencerSelection.of(coordinator, key);
        if (chosen == null || (chosen.isSelf() && candidates.length > 0)) {
            return false;
        } else if (chosen.isSelf()) {
            admit(store, key, command, plan, result, /* isForwarded= */ false);
        } else {
            Peer[] others = candidates.length == 0 ? new Peer[] {coordinator.self()} : candidates;
            Peer[] all = CoordinatorSelection.withFirst(chosen, others);
            new ForwardRequest(coordinator, store, key, command, plan, result, all).start();
        }
        return true;
    }

    /** Takes the write of another node's update. Only a primary passes it on, and only to an earlier one. */
    void onForwarded(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result) {
        if (!SequencerSelection.isAtBorder(coordinator, key)
                || coordinator.primaries().isMoving(key)
                || !route(store, key, command, plan, result, new Peer[0])) {
            admit(store, key, command, plan, result, /* isForwarded= */ true);
        }
    }

    /** Coordinates the first attempt of an update's write, or fails it with a {@link TurnRefusedException}. */
    private void admit(
            StorePolicy store,
            StoredKey key,
            WriteCommand command,
            WritePlan plan,
            CompletableFuture<CoordinatedWrite> result,
            boolean isForwarded) {
        long nowNanos = coordinator.runtime().nanoTime();
        Write write = new Write(
                store,
                key,
                command,
                plan,
                result,
                nowNanos,
                coordinator.primaries().isMoving(key),
                isForwarded,
                /* isCaughtUp= */ false);
        Peer predecessor = SequencerSelection.otherSideOfMove(coordinator, key);
        if (predecessor == null) {
            decide(write);
        } else {
            Write delayed = write.delayed(/* caughtUp= */ false);
            SequencerCatchUp.takeOver(predecessor, coordinator, store, key, leftNanos(write), () -> decide(delayed));
        }
    }

    /** Returns whether this node orders the updates of a key, and would accept a write without delay. */
    boolean acceptsAtOnce(StoredKey key, VersionSet stored, WriteCommand command) {
        return coordinator.isSequencerOf(key) && !turns.containsKey(key) && stored.countUnseenBy(command.seen()) == 0;
    }

    private void decide(Write write) {
        if (coordinator.failIfUnavailable(write.key.store(), write.result)) {
            return;
        }
        boolean isAccepted;
        try {
            isAccepted = acceptOrAnswer(write);
        } catch (StorageException | WriteIdException e) {
            // Coordinating the write reports the failure, so that another node is tried.
            isAccepted = true;
        }
        if (isAccepted) {
            coordinate(write);
        }
    }

    /** Returns true if the write is to be coordinated now. Otherwise it has been refused, or is decided later. */
    private boolean acceptOrAnswer(Write write) {
        Turn turn = turns.get(write.key);
        VersionSet stored = coordinator.replica().peek(write.key);
        CausalContext seen = write.command.seen();
        boolean isHolder = turn != null && turn.holder == write.ticket().caller();
        boolean isMisrouted = isMisrouted(write);
        boolean isNext =
                turn == null ? stored.countUnseenBy(seen) == 0 : isHolder && turn.shown.countUnseenBy(seen) == 0;
        if ((isNext && !isMisrouted)
                || coordinator.replica().findEarlierAttempt(write.key, write.command.id()) != null) {
            return true;
        }
        if (isMisrouted) {
            write.refuse(Optional.empty());
        } else if (turn != null && !isHolder) {
            await(turn, write.delayed(write.isCaughtUp));
        } else if (!write.isCaughtUp && !stored.context().covers(seen)) {
            catchUp(write.delayed(/* caughtUp= */ true));
        } else {
            grant(write, stored, turn);
        }
        return false;
    }

    /** Returns whether the sender may be in another phase of a membership change, so that it must choose again. */
    private boolean isMisrouted(Write write) {
        return (write.wasMoving || coordinator.primaries().isMoving(write.key))
                && !coordinator.isSequencerOf(write.key)
                && mayChooseAgain(write.plan);
    }

    /** After a sixth of an update's time, two nodes disagree about a failure rather than about a phase. */
    static boolean mayChooseAgain(WritePlan plan) {
        return plan.sequencing().ticket().orElseThrow().waitedNanos() < plan.timeoutNanos() / 5;
    }

    private void coordinate(Write write) {
        if (!coordinator.isSequencerOf(write.key)) {
            coordinator.stats().recordMissedTurn();
        }
        coordinateUnordered(write);
        endTurn(write.key, write.ticket().caller());
    }

    /** Passes a key's turn on, and returns true, if the caller holds it. */
    public boolean endTurn(StoredKey key, long caller) {
        Turn turn = turns.get(key);
        boolean isHolder = turn != null && turn.holder == caller;
        if (turn != null && isHolder) {
            end(key, turn);
        }
        return isHolder;
    }

    private void coordinateUnordered(Write write) {
        WritePlan rest = write.plan.withTimeout(leftNanos(write));
        if (write.isForwarded) {
            coordinator.coordinateIfRoom(write.store, write.key, write.command, rest, write.result);
        } else {
            coordinator.coordinate(write.store, write.key, write.command, rest, write.result);
        }
    }

    /** Fetches the versions that only the caller has seen, because its next run must not see less than its first. */
    private void catchUp(Write write) {
        SequencerCatchUp.to(write.command.seen(), coordinator, write.store, write.key, leftNanos(write), isComplete -> {
            if (isComplete) {
                decide(write);
            } else if (!coordinator.failIfUnavailable(write.key.store(), write.result)) {
                coordinator.stats().recordMissedTurn();
                coordinateUnordered(write);
            }
        });
    }

    private void grant(Write write, VersionSet stored, @Nullable Turn renewed) {
        StoredKey key = write.key;
        List<Write> waiting = renewed == null ? new ArrayList<>() : renewed.waiting;
        Turn turn = new Turn(write.ticket().caller(), stored.withoutValues(), waiting);
        turns.put(key, turn);
        long holdNanos = Math.min(write.ticket().holdNanos(), HOLD_NANOS_MAX);
        schedule(Math.min(holdNanos, leftNanos(write)), () -> end(key, turn));
        coordinator.stats().recordRerun();
        write.refuse(Optional.of(stored));
    }

    private void await(Turn turn, Write write) {
        turn.waiting.add(write);
        long waitNanos = Math.min(WAIT_NANOS_MAX, write.plan.timeoutNanos() / WAIT_DIVISOR);
        // The timer cannot be cancelled, so it must not keep the value in memory.
        StoredKey key = write.key;
        CompletableFuture<CoordinatedWrite> result = write.result;
        schedule(write.arrivedNanos + waitNanos - coordinator.runtime().nanoTime(), () -> {
            Turn current = turns.get(key);
            if (current != null && current.waiting.removeIf(other -> other.result == result)) {
                result.completeExceptionally(new TurnRefusedException(Optional.empty()));
            }
        });
    }

    /** Ends a turn, unless it is already over, and decides the waiting writes until one of them has the next turn. */
    @SuppressWarnings("ReferenceEquality") // a renewed turn may equal the one that it has replaced
    private void end(StoredKey key, Turn turn) {
        if (turns.get(key) != turn) {
            return;
        }
        turns.remove(key);
        List<Write> waiting = turn.waiting;
        long nowNanos = coordinator.runtime().nanoTime();
        waiting.sort(Comparator.comparingLong(write -> write.beganNanos() - nowNanos));
        while (!waiting.isEmpty() && !turns.containsKey(key)) {
            decide(waiting.removeFirst());
        }
        Turn next = turns.get(key);
        if (next != null) {
            next.waiting.addAll(waiting);
        }
    }

    /** Ends all turns, so that no write waits in a lane that is closing, or for a store that is being dropped. */
    void endTurns() {
        new LinkedHashMap<>(turns).forEach(this::end);
    }

    private long leftNanos(Write write) {
        return Math.max(1, write.plan.timeoutNanos() - (coordinator.runtime().nanoTime() - write.arrivedNanos));
    }

    private void schedule(long delayNanos, Runnable task) {
        coordinator.requests().lane().schedule(Math.max(0, delayNanos), task);
    }
}
