package io.dynamo.core.coordinator;

import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.Sequencing;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@link Sequencer} of a key: the first healthy primary of this node's region (Dynamo §5). Nodes that agree
 * on who is up choose the same one, without a message.
 *
 * <p>They may disagree on whether a zone at the <em>border</em> of the region belongs to it. So only one node decides that:
 * the first primary that is clearly near. The others send their writes to it, and it may pass them on.
 */
public final class SequencerSelection {

    /** A nearby node that has answered nothing for this long is passed over, well before it counts as down. */
    static final long SILENCE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    /** The nodes of a zone measure distances that differ by less than the rest up to the border. */
    private static final long CLEARLY_NEAR_NANOS = ReadRequest.SAME_REGION_NANOS * 4 / 5;

    /** A primary that one node of a zone finds this near is clearly near for all of them. */
    private static final long NEAR_FOR_ALL_NANOS = 2 * CLEARLY_NEAR_NANOS - ReadRequest.SAME_REGION_NANOS;

    private SequencerSelection() {}

    /** Returns the sequencer; that of another region if this one has no healthy primary, and null if none has. */
    static @Nullable Peer of(Coordinator coordinator, StoredKey key) {
        return first(coordinator, PreferenceList.of(coordinator.routing(), key.store(), key.partition()));
    }

    /** Returns {@link #of} on any thread, without regard to this node's own storage. */
    public static @Nullable Peer likely(RoutingTable routing, StoredKey key, long nowNanos) {
        return first(PreferenceList.of(routing, key.store(), key.partition()), Peer::storage, nowNanos);
    }

    /** Returns the other node that is, or was, the sequencer in another phase of a membership change; normally null. */
    static @Nullable Peer otherSideOfMove(Coordinator coordinator, StoredKey key) {
        PreferenceList moving = PreferenceList.moving(coordinator.routing(), key.store(), key.partition());
        Peer other = moving == null ? null : first(coordinator, moving);
        return other == null || other.isSelf() ? null : other;
    }

    /** Returns how much longer a node may stay silent before updates go on without it. */
    static long silenceLeftNanos(Peer peer, long nowNanos) {
        return SILENCE_NANOS_MAX
                + CoordinatedRequest.withMargin(peer.distanceNanos())
                - peer.unresponsiveNanos(nowNanos);
    }

    /** Returns how an update goes on that takes no turn. Its retry does not wait again for a silent or slow primary. */
    static Sequencing withoutTurn(PreferenceList list, long nowNanos) {
        return Arrays.stream(list.peers(), 0, list.primaryCount())
                .filter(peer -> peer.isUp() && !isPrompt(peer, nowNanos))
                .findFirst()
                .map(peer -> Sequencing.after(peer.id()))
                .orElse(Sequencing.NONE);
    }

    private static boolean isPrompt(Peer peer, long nowNanos) {
        return silenceLeftNanos(peer, nowNanos) > 0
                && (peer.isSelf() || !peer.promptness().isSlow(nowNanos));
    }

    private static @Nullable Peer first(Coordinator coordinator, PreferenceList list) {
        return first(list, coordinator::storageOf, coordinator.runtime().nanoTime());
    }

    /** Returns whether this node must pass a forwarded write on to a sequencer at the border. */
    static boolean isAtBorder(Coordinator coordinator, StoredKey key) {
        PreferenceList list = PreferenceList.of(coordinator.routing(), key.store(), key.partition());
        Peer near = firstWithin(
                NEAR_FOR_ALL_NANOS,
                list,
                coordinator::storageOf,
                coordinator.runtime().nanoTime());
        return near != null && near.isSelf() && !coordinator.isSequencerOf(key);
    }

    private static @Nullable Peer first(PreferenceList list, Function<Peer, StorageState> storage, long nowNanos) {
        Peer near = firstWithin(CLEARLY_NEAR_NANOS, list, storage, nowNanos);
        return near != null && near.isSelf()
                ? firstWithin(ReadRequest.SAME_REGION_NANOS, list, storage, nowNanos)
                : near;
    }

    private static @Nullable Peer firstWithin(
            long distanceNanos, PreferenceList list, Function<Peer, StorageState> storage, long nowNanos) {
        Peer distant = null;
        for (int rank = 0; rank < list.primaryCount(); rank++) {
            Peer peer = list.peers()[rank];
            if (peer.isUp() && isPrompt(peer, nowNanos) && !storage.apply(peer).rejectsNewData()) {
                if (peer.distanceNanos() < distanceNanos) {
                    return peer;
                }
                distant = distant == null ? peer : distant;
            }
        }
        return distant;
    }
}
