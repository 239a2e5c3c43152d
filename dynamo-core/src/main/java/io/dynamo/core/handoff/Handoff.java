package io.dynamo.core.handoff;

import io.dynamo.api.inspect.NodeEvent.HintDelivered;
import io.dynamo.api.inspect.NodeEvent.HintRefused;
import io.dynamo.core.admission.BackgroundMemory;
import io.dynamo.core.admission.BackgroundRateLimiter;
import io.dynamo.core.handoff.PendingHandoffs.HandoffItem;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.ReplicaLookup;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.replica.RecordEvents;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.spi.StorageException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers hints and {@linkplain MissedWrites missed writes} to their <em>targets</em>:
 * {@linkplain io.dynamo.api primaries} that were unreachable (Dynamo §4.6).
 *
 * <p>While there is anything to deliver, a <em>round</em> starts every second, unless one is running. A round:
 *
 * <ol>
 *   <li>reads the pending records page by page ({@link HandoffScan});
 *   <li>changes the targets of a hint if its key has other primaries now, or if it is older than {@code hints.max-age};
 *   <li>sends each record to its reachable targets, within the rate limit and the limit on requests in flight;
 *   <li>removes each target that acknowledges the record, and backs off from those that do not.
 * </ol>
 *
 * <p>Each {@link Lane} has one instance, which is confined to it.
 */
public final class Handoff {

    private static final Logger LOG = LoggerFactory.getLogger(Handoff.class);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Pause after a target has rejected a record or has not answered. */
    private static final long BACK_OFF_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Interval of the checks for hints older than {@code hints.max-age}. */
    private static final long AGE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final int PAGE_ENTRIES = 16;
    private static final long PAGE_BYTES = 64 << 10;

    private final LaneServices services;
    private final PendingHandoffs pending;
    private final BackgroundRateLimiter limiter;
    private final int window;
    // From this age on, hints go to other primaries if their target is unreachable.
    private final long ageMaxMillis;
    private final List<HandoffRequest> inFlight = new ArrayList<>();
    private final Deque<Delivery> queuedDeliveries = new ArrayDeque<>();
    private @Nullable Page currentPage;
    private final Map<String, Long> backOffUntilNanos = new TreeMap<>();
    private HandoffScan scan;
    // The digests of the placement in the last complete round and in this one.
    private long completedPlacement;
    private long roundPlacement;
    private boolean isIdle = true;
    // Whether the round reads on even if no target is reachable, to redirect hints that are misplaced or too old.
    private boolean isFullRound;
    // The placement has changed since the last complete round.
    private boolean isNewPlacement;
    private long ageCheckedNanos;
    private int redirectedHints;
    private boolean isPaused;
    private boolean isRoundScheduled;
    private boolean isClosed;

    /** The memory reserved for the records of one read. It is released when their last delivery has ended. */
    static final class Page {

        private final BackgroundMemory.Room room;
        private int pendingDeliveries;

        private Page(BackgroundMemory.Room room) {
            this.room = room;
        }

        private void releaseIfDone() {
            if (pendingDeliveries == 0) {
                room.release();
            }
        }

        void onDeliveryEnded() {
            pendingDeliveries--;
            releaseIfDone();
        }
    }

    private record Delivery(HandoffItem item, Peer target, Page page) {}

    /** {@code window} is the number of records that may be in flight on a LAN; longer round trips multiply it. */
    public Handoff(LaneServices services, PendingHandoffs pending, BackgroundRateLimiter limiter, int window) {
        this.services = services;
        this.pending = pending;
        this.limiter = limiter;
        this.window = window;
        this.ageMaxMillis = services.settings()
                .limits()
                .hints()
                .ageMax()
                .map(Duration::toMillis)
                .orElse(Long.MAX_VALUE);
        this.ageCheckedNanos = services.runtime().nanoTime() - AGE_CHECK_NANOS;
        this.scan = pending.scan();
        pending.whenNotEmpty(this::scheduleRound);
    }

    /** Starts a round at once, because a node is reachable again or has restarted. */
    public void onPeerReachable(Peer target) {
        backOffUntilNanos.remove(target.id());
        beginRound();
    }

    /** Returns whether a key is queued or in flight, so that an outdated copy of its record may still be sent. */
    public boolean maySendOldState(StoredKey key) {
        return queuedDeliveries.stream()
                        .anyMatch(delivery -> delivery.item().key().equals(key))
                || inFlight.stream().anyMatch(request -> request.item.key().equals(key));
    }

    /** Stops sending. Unanswered requests are sent again after the next start. */
    public void close() {
        isClosed = true;
        queuedDeliveries.clear();
        inFlight.forEach(HandoffRequest::cancel);
        inFlight.clear();
    }

    /** Cancels all deliveries, because a store is being deleted. The next round reads the remaining records again. */
    public void abort() {
        abandonRound();
        inFlight.forEach(HandoffRequest::cancel);
        inFlight.forEach(request -> request.page.onDeliveryEnded());
        inFlight.clear();
    }

    RoutingTable routing() {
        return services.routing();
    }

    private void scheduleRound() {
        if (!isRoundScheduled && !isClosed) {
            isRoundScheduled = true;
            services.lane().schedule(ROUND_NANOS, this::onRoundTimer);
        }
    }

    private void onRoundTimer() {
        isRoundScheduled = false;
        if (pending.count() > 0) {
            beginRound();
            scheduleRound();
        }
    }

    /** Starts a round, unless one is running or it would have nothing to do. */
    private void beginRound() {
        boolean isFullRoundDue = completedPlacement != routing().digest() || isAgeCheckDue();
        if (isIdle && !isClosed && (isFullRoundDue || isAnyTargetReachable())) {
            isIdle = false;
            isFullRound = isFullRoundDue;
            isNewPlacement = completedPlacement != routing().digest();
            ageCheckedNanos = services.runtime().nanoTime();
            scan = pending.scan();
            roundPlacement = routing().digest();
        }
        sendNext();
    }

    private boolean isAgeCheckDue() {
        return services.runtime().nanoTime() - ageCheckedNanos >= AGE_CHECK_NANOS && isTooOld(pending.oldestMillis());
    }

    /** Returns whether a hint stored at this time exceeds {@code hints.max-age}. A time of 0 means no hint. */
    private boolean isTooOld(long sinceMillis) {
        return sinceMillis != 0 && services.runtime().wallMillis() - sinceMillis > ageMaxMillis;
    }

    /** Returns whether records are pending for a reachable node, or for a former member, which must be replaced. */
    private boolean isAnyTargetReachable() {
        return memberIds(this::isReachable).stream().anyMatch(target -> pending.countFor(target) > 0)
                || pending.isAnyForNonMember(memberIds(peer -> true));
    }

    private Set<String> memberIds(Predicate<Peer> among) {
        Set<String> ids = new TreeSet<>();
        for (Peer peer : routing().members()) {
            if (among.test(peer)) {
                ids.add(peer.id());
            }
        }
        return ids;
    }

    /** Sends queued deliveries and reads further pages, until a limit is reached or the round ends. */
    private void sendNext() {
        if (!isIdle && roundPlacement != routing().digest()) {
            abandonRound();
        }
        TimeSlice slice = services.startSlice();
        while (!isClosed && !isPaused && inFlight.size() < window * routing().windowFactor()) {
            Delivery next = queuedDeliveries.peek();
            if (next == null && !isIdle && !slice.hasTime()) {
                pause(0);
            } else if (next == null) {
                if (isIdle || !readPage()) {
                    return;
                }
                if (queuedDeliveries.isEmpty()) {
                    pause(0);
                }
            } else if (!isReachable(next.target()) || isInFlight(next)) {
                queuedDeliveries.remove();
                next.page().onDeliveryEnded();
            } else if (limiter.tryAcquire(next.item().bytes())) {
                queuedDeliveries.remove();
                send(next);
            } else {
                pause(limiter.reserveTurn(next.item().bytes()));
            }
        }
    }

    /** Ends the round early and drops its queued deliveries. The next round reads these records again. */
    private void abandonRound() {
        queuedDeliveries.forEach(delivery -> delivery.page().onDeliveryEnded());
        queuedDeliveries.clear();
        isIdle = true;
    }

    /** Suspends sending for the given time. With 0, it only lets the lane's other tasks run first. */
    private void pause(long nanos) {
        isPaused = true;
        services.lane().schedule(nanos, () -> {
            isPaused = false;
            sendNext();
        });
    }

    private void send(Delivery delivery) {
        HandoffItem record = delivery.item();
        boolean isSynced =
                !record.isMissedWrite() && services.policy(record.key().store()).syncsHandovers();
        HandoffRequest request =
                new HandoffRequest(services.requests(), this, record, delivery.target(), isSynced, delivery.page());
        inFlight.add(request);
    }

    /**
     * Removes the target from the hint or missed write after a delivery, unless the placement has changed meanwhile.
     */
    void onRequestEnded(HandoffRequest request, boolean isDelivered) {
        inFlight.remove(request);
        request.page.onDeliveryEnded();
        if (!isDelivered) {
            emitRefused(request, "no answer, or a refusal");
            backOff(request.target);
        } else if (request.placement == routing().digest()
                && pending.recordDelivery(request.item, request.target.id())) {
            emitDelivered(request);
        }
        sendNext();
    }

    private void emitDelivered(HandoffRequest request) {
        StoredKey key = request.item.key();
        services.events()
                .emit(
                        HintDelivered.class,
                        (node, at) -> new HintDelivered(
                                node, at, key.store(), RecordEvents.keyText(key), request.target.id()));
    }

    private void emitRefused(HandoffRequest request, String reason) {
        StoredKey key = request.item.key();
        services.events()
                .emit(
                        HintRefused.class,
                        (node, at) -> new HintRefused(
                                node, at, key.store(), RecordEvents.keyText(key), request.target.id(), reason));
    }

    private void backOff(Peer target) {
        backOffUntilNanos.put(target.id(), services.runtime().nanoTime() + BACK_OFF_NANOS);
    }

    private boolean isReachable(Peer target) {
        Long until = backOffUntilNanos.get(target.id());
        return target.isUp()
                && services.canStore(target)
                && (until == null || services.runtime().nanoTime() - until >= 0);
    }

    private boolean isInFlight(Delivery delivery) {
        return inFlight.stream()
                .anyMatch(request -> request.target == delivery.target()
                        && request.item.key().equals(delivery.item().key()));
    }

    /** Reads the next records; returns false at the end of the round, or if they cannot be read right now. */
    private boolean readPage() {
        try {
            // All targets may have become unreachable during the round.
            if (!isFullRound && !isAnyTargetReachable()) {
                isIdle = true;
                return false;
            }
            BackgroundMemory.Room room = limiter.memory().reserve();
            if (room == null) {
                pause(BackgroundRateLimiter.WAIT_MIN_NANOS);
                return false;
            }
            return readPage(new Page(room));
        } catch (StorageException e) {
            LOG.warn("cannot read the hints, will retry in 1 s: {}", e.getMessage());
            isIdle = true;
            return false;
        }
    }

    private boolean readPage(Page next) {
        currentPage = next;
        try {
            Set<String> reachable = memberIds(this::isReachable);
            Set<String> members = memberIds(peer -> true);
            // The missed writes of a former member are read too, and dropped.
            List<HandoffItem> read =
                    scan.next(PAGE_ENTRIES, PAGE_BYTES, id -> reachable.contains(id) || !members.contains(id));
            if (read.isEmpty() && scan.isDone()) {
                endRound();
                return false;
            }
            read.forEach(item -> next.room.add(item.bytes()));
            read.forEach(this::queueDeliveries);
            return true;
        } finally {
            next.releaseIfDone();
        }
    }

    private void endRound() {
        isIdle = true;
        // Recorded only now, so that a round that could not read everything is repeated for the new placement.
        completedPlacement = roundPlacement;
        logRedirected();
    }

    /** Queues a delivery to each reachable target of a record, after correcting a hint's targets if necessary. */
    private void queueDeliveries(HandoffItem record) {
        ReplicaLookup primaries = services.primaries();
        if (record.isMissedWrite()) {
            queueMissedWrite(record);
            return;
        }
        if (primaries.owns(record.key())) {
            pending.deliverToSelf(record.key(), services.self().id());
        }
        // If all current primaries of the key were removed (it is orphaned) and this node is on its preference list,
        // reads can find the write only in a hint. So the hint keeps the removed primaries as targets, and stays
        // here until reads have switched to the next primaries. Delivering it to those is not enough: a further
        // membership change could replace them, and their successors would copy only from the removed primaries.
        boolean mustStay = primaries.isOrphaned(record.key()) && primaries.isListed(record.key());
        List<Peer> targets = new ArrayList<>(record.targets().size());
        for (String id : record.targets()) {
            Peer primary = primaries.primary(record.key(), id);
            if (primary == null
                    || (primary.isRemoved() && !mustStay)
                    || (isNewPlacement && primaries.isMoving(record.key()))) {
                // The primaries have changed, or soon will: all of them get the hint in the next round.
                pending.setTargets(
                        record.key(), mustStay ? primaries.ids(record.key()) : remainingPrimaryIds(record.key()));
                return;
            }
            if (!primary.isSelf() && !primary.isRemoved()) {
                targets.add(primary);
            }
        }
        // An old hint stops waiting for unreachable targets, and goes to the reachable primaries instead.
        List<Peer> substitutes =
                isTooOld(record.sinceMillis()) ? reachablePrimariesExcept(targets, record.key()) : List.of();
        if (!mustStay && !substitutes.isEmpty() && !targets.stream().allMatch(this::isReachable)) {
            targets.removeIf(target -> !isReachable(target));
            targets.addAll(substitutes);
            pending.setTargets(record.key(), targets.stream().map(Peer::id).toList());
            redirectedHints++;
        }
        targets.forEach(target -> queueDeliveries(record, target));
    }

    private List<String> remainingPrimaryIds(StoredKey key) {
        return services.primaries().findAll(key).stream()
                .filter(primary -> !primary.isRemoved())
                .map(Peer::id)
                .toList();
    }

    private List<Peer> reachablePrimariesExcept(List<Peer> excluded, StoredKey key) {
        return services.primaries().findAll(key).stream()
                .filter(peer -> !excluded.contains(peer) && !peer.isSelf() && isReachable(peer))
                .toList();
    }

    private void logRedirected() {
        if (redirectedHints > 0) {
            LOG.info(
                    "node {}: {} hints are older than hints.max-age; they are delivered to the other"
                            + " replicas, and the unreachable replicas get them later by anti-entropy",
                    services.self().id(),
                    redirectedHints);
            redirectedHints = 0;
        }
    }

    /** Queues a missed write. Drops it if this node or the target is no longer a primary: anti-entropy repairs it. */
    private void queueMissedWrite(HandoffItem record) {
        ReplicaLookup primaries = services.primaries();
        boolean isOwn = primaries.owns(record.key());
        for (String id : record.targets()) {
            Peer primary = isOwn ? primaries.primary(record.key(), id) : null;
            if (primary == null || primary.isRemoved()) {
                pending.forgetMissed(record.key(), id);
            } else {
                queueDeliveries(record, primary);
            }
        }
    }

    private void queueDeliveries(HandoffItem record, Peer target) {
        Page from = currentPage;
        if (from != null && isReachable(target)) {
            from.pendingDeliveries++;
            queuedDeliveries.add(new Delivery(record, target, from));
        }
    }
}
