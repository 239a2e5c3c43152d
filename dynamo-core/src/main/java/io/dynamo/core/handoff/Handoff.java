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
 * Delivers the hints and missed writes of one lane to owners that are reachable again (Dynamo §4.6). Works in rounds:
 * each round sends every record to each of its reachable targets, and deletes what they acknowledge. Idle while there
 * is nothing to deliver.
 *
 * <p>Confined to the lane.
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
    // From this age on, hints go to other owners if their target is unreachable.
    private final long ageMaxMillis;
    private final List<HandoffRequest> open = new ArrayList<>();
    private final Deque<Delivery> page = new ArrayDeque<>();
    private @Nullable Page reading;
    private final Map<String, Long> notBefore = new TreeMap<>();
    private HandoffScan scan;
    // The placement of the last complete round.
    private long placement;
    private long roundPlacement;
    private boolean isIdle = true;
    // Whether the round reads all records, whether their targets are reachable or not: the owners may have changed, or
    // hints may be too old.
    private boolean isFullRound;
    // The placement has changed since the last complete round.
    private boolean isNewPlacement;
    private long ageCheckedNanos;
    private int redirected;
    private boolean isPaused;
    private boolean isArmed;
    private boolean isClosed;

    /** The records of one read, and their memory, which is released after the last delivery. */
    static final class Page {

        private final BackgroundMemory.Room room;
        private int deliveries;

        private Page(BackgroundMemory.Room room) {
            this.room = room;
        }

        private void releaseIfDone() {
            if (deliveries == 0) {
                room.release();
            }
        }

        void delivered() {
            deliveries--;
            releaseIfDone();
        }
    }

    private record Delivery(HandoffItem item, Peer target, Page page) {}

    /** {@code window} is the number of records that this lane may have in flight on a LAN. */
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
        pending.whenNotEmpty(this::arm);
    }

    /** Starts a round at once, because a node is reachable again or has restarted. */
    public void returned(Peer target) {
        notBefore.remove(target.id());
        begin();
    }

    /**
     * Returns whether an earlier state of a key may still be sent: it is in a request, or in the page that was read.
     */
    public boolean mayHold(StoredKey key) {
        return page.stream().anyMatch(delivery -> delivery.item().key().equals(key))
                || open.stream().anyMatch(request -> request.item.key().equals(key));
    }

    /** Stops sending. Requests without an answer are repeated after the next start. */
    public void close() {
        isClosed = true;
        page.clear();
        open.forEach(HandoffRequest::onClose);
        open.clear();
    }

    /** Forgets the records that were read, as some belong to a dropped store. The next round reads the others again. */
    public void abort() {
        abandonRound();
        open.forEach(HandoffRequest::onClose);
        open.forEach(request -> request.page.delivered());
        open.clear();
    }

    RoutingTable routing() {
        return services.routing();
    }

    private void arm() {
        if (!isArmed && !isClosed) {
            isArmed = true;
            services.lane().schedule(ROUND_NANOS, this::round);
        }
    }

    private void round() {
        isArmed = false;
        if (pending.count() > 0) {
            begin();
            arm();
        }
    }

    /** Starts a round, unless one is running. */
    private void begin() {
        boolean isFullRoundDue = placement != routing().digest() || isAgeCheckDue();
        if (isIdle && !isClosed && (isFullRoundDue || isAnyTargetReachable())) {
            isIdle = false;
            isFullRound = isFullRoundDue;
            isNewPlacement = placement != routing().digest();
            ageCheckedNanos = services.runtime().nanoTime();
            scan = pending.scan();
            roundPlacement = routing().digest();
        }
        sendNext();
    }

    private boolean isAgeCheckDue() {
        return services.runtime().nanoTime() - ageCheckedNanos >= AGE_CHECK_NANOS && isTooOld(pending.oldestMillis());
    }

    private boolean isTooOld(long sinceMillis) {
        return sinceMillis != 0 && services.runtime().wallMillis() - sinceMillis > ageMaxMillis;
    }

    /**
     * Returns whether there is a reachable node with records to deliver, or there will be one because their target was
     * removed.
     */
    private boolean isAnyTargetReachable() {
        return members(this::isReachable).stream().anyMatch(target -> pending.countFor(target) > 0)
                || pending.isAnyForOthersThan(members(peer -> true));
    }

    private Set<String> members(Predicate<Peer> among) {
        Set<String> ids = new TreeSet<>();
        for (Peer peer : routing().members()) {
            if (among.test(peer)) {
                ids.add(peer.id());
            }
        }
        return ids;
    }

    private void sendNext() {
        if (!isIdle && roundPlacement != routing().digest()) {
            abandonRound();
        }
        while (!isClosed && !isPaused && open.size() < window * routing().windowFactor()) {
            Delivery next = page.peek();
            if (next == null) {
                if (isIdle || !readPage()) {
                    return;
                }
                if (page.isEmpty()) {
                    pause(0);
                }
            } else if (!isReachable(next.target()) || isUnderWay(next)) {
                page.remove();
                next.page().delivered();
            } else if (limiter.take(next.item().bytes())) {
                page.remove();
                send(next);
            } else {
                pause(limiter.turnNanos(next.item().bytes()));
            }
        }
    }

    /** The owners have changed during the round. Undelivered records wait for a round that knows the next owners. */
    private void abandonRound() {
        page.forEach(delivery -> delivery.page().delivered());
        page.clear();
        isIdle = true;
    }

    /**
     * Lets the lane's other tasks run first.
     *
     * @param nanos the pause that the rate limit demands
     */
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
        if (request.start()) {
            open.add(request);
        } else {
            delivery.page().delivered();
            backOff(delivery.target());
        }
    }

    /** After a delivery, removes the owner from the hint's targets, or removes the missed write. */
    void ended(HandoffRequest request, boolean isDelivered) {
        open.remove(request);
        request.page.delivered();
        if (!isDelivered) {
            emitRefused(request, "no answer, or a refusal");
            backOff(request.target);
        } else if (request.placement == routing().digest() && pending.handedOver(request.item, request.target.id())) {
            emitDelivered(request);
        }
        sendNext();
    }

    private void emitDelivered(HandoffRequest request) {
        StoredKey key = request.item.key();
        services.events()
                .emit(
                        HintDelivered.class,
                        (node, at) ->
                                new HintDelivered(node, at, key.store(), RecordEvents.text(key), request.target.id()));
    }

    private void emitRefused(HandoffRequest request, String reason) {
        StoredKey key = request.item.key();
        services.events()
                .emit(
                        HintRefused.class,
                        (node, at) -> new HintRefused(
                                node, at, key.store(), RecordEvents.text(key), request.target.id(), reason));
    }

    private void backOff(Peer target) {
        notBefore.put(target.id(), services.runtime().nanoTime() + BACK_OFF_NANOS);
    }

    private boolean isReachable(Peer target) {
        Long until = notBefore.get(target.id());
        return target.isUp() && (until == null || services.runtime().nanoTime() - until >= 0);
    }

    private boolean isUnderWay(Delivery delivery) {
        return open.stream()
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
        reading = next;
        try {
            Set<String> reachable = members(this::isReachable);
            Set<String> members = members(peer -> true);
            // The missed writes of a former member are read too, and dropped.
            List<HandoffItem> read =
                    scan.next(PAGE_ENTRIES, PAGE_BYTES, id -> reachable.contains(id) || !members.contains(id));
            if (read.isEmpty() && scan.isDone()) {
                endRound();
                return false;
            }
            read.forEach(item -> next.room.add(item.bytes()));
            read.forEach(this::plan);
            return true;
        } finally {
            next.releaseIfDone();
        }
    }

    private void endRound() {
        isIdle = true;
        // Not done earlier, because a round that failed to read must be repeated for the new placement.
        placement = roundPlacement;
        logRedirected();
    }

    private void plan(HandoffItem record) {
        ReplicaLookup owners = services.owners();
        if (record.isMissedWrite()) {
            planMissedWrites(record);
            return;
        }
        if (owners.owns(record.key())) {
            pending.takeOver(record.key(), services.self().id());
        }
        // Another change may replace the next owners, and their successors copy from current owners only. If none is
        // left, the hint keeps its removed targets, and so stays here until reads have switched.
        boolean mustStay = owners.isOrphaned(record.key()) && owners.isListed(record.key());
        List<Peer> targets = new ArrayList<>(record.targets().size());
        for (String id : record.targets()) {
            Peer owner = owners.owner(record.key(), id);
            if (owner == null
                    || (owner.isRemoved() && !mustStay)
                    || (isNewPlacement && owners.isMoving(record.key()))) {
                // The owners have changed, or soon will: all of them get the hint in the next round.
                pending.keepFor(record.key(), mustStay ? owners.ids(record.key()) : remaining(record.key()));
                return;
            }
            if (!owner.isSelf() && !owner.isRemoved()) {
                targets.add(owner);
            }
        }
        List<Peer> others = isTooOld(record.sinceMillis()) ? othersThan(targets, record.key()) : List.of();
        if (!mustStay && !others.isEmpty() && !targets.stream().allMatch(this::isReachable)) {
            targets.removeIf(target -> !isReachable(target));
            targets.addAll(others);
            pending.keepFor(record.key(), targets.stream().map(Peer::id).toList());
            redirected++;
        }
        targets.forEach(target -> plan(record, target));
    }

    private List<String> remaining(StoredKey key) {
        return services.owners().of(key).stream()
                .filter(owner -> !owner.isRemoved())
                .map(Peer::id)
                .toList();
    }

    /** Returns the other reachable owners of a key that are not in a list. */
    private List<Peer> othersThan(List<Peer> some, StoredKey key) {
        return services.owners().of(key).stream()
                .filter(peer -> !some.contains(peer) && !peer.isSelf() && isReachable(peer))
                .toList();
    }

    private void logRedirected() {
        if (redirected > 0) {
            LOG.info(
                    "node {}: {} hints are older than hints.max-age; they are delivered to the other"
                            + " replicas, and the unreachable replicas get them later by anti-entropy",
                    services.self().id(),
                    redirected);
            redirected = 0;
        }
    }

    /** Plans to send a missed write. If this node or the target is no longer an owner, anti-entropy repairs the key. */
    private void planMissedWrites(HandoffItem record) {
        ReplicaLookup owners = services.owners();
        boolean isOwn = owners.owns(record.key());
        for (String id : record.targets()) {
            Peer owner = isOwn ? owners.owner(record.key(), id) : null;
            if (owner == null || owner.isRemoved()) {
                pending.forgetMissed(record.key(), id);
            } else {
                plan(record, owner);
            }
        }
    }

    private void plan(HandoffItem record, Peer target) {
        Page from = reading;
        if (from != null && isReachable(target)) {
            from.deliveries++;
            page.add(new Delivery(record, target, from));
        }
    }
}
