package io.dynamo.core.peer;

import io.dynamo.core.runtime.Lane;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the pending requests of a {@link Lane} by their ids. An id consists of
 * {@code [sequence, 40 bits][array slot, 16 bits][lane, 8 bits]}. A reused slot gets a new sequence, so that a late
 * response does not match another request.
 */
final class PendingRequestTable {

    static final int LANES_MAX = 256;
    private static final int LANE_BITS = 8;
    private static final int SLOT_BITS = 16;
    private static final int SLOTS_MAX = 1 << SLOT_BITS;

    private final int lane;
    private @Nullable PendingRequest[] slots = new PendingRequest[16];
    private int[] freeSlots = new int[16];
    private int freeCount;
    private int allocatedSlots;
    private long sequence;

    PendingRequestTable(int lane, long firstSequence) {
        this.lane = lane;
        this.sequence = firstSequence;
    }

    /** Returns the lane that a request id belongs to. */
    static int laneOf(long id) {
        return (int) (id & LANES_MAX - 1);
    }

    /**
     * Returns whether all slots are used. The limit on client operations does not prevent this, because a read that has
     * already returned keeps its slot while it waits for late answers.
     */
    boolean isFull() {
        return allocatedSlots - freeCount >= SLOTS_MAX;
    }

    void add(PendingRequest request) {
        int slot = freeCount > 0 ? freeSlots[--freeCount] : nextSlot();
        slots[slot] = request;
        request.id = nextId() | (long) slot << LANE_BITS;
    }

    /** Returns an id that no request has. */
    long nextId() {
        return ++sequence << (SLOT_BITS + LANE_BITS) | lane;
    }

    @Nullable
    PendingRequest find(long id) {
        int slot = slotOf(id);
        PendingRequest request = slot < allocatedSlots ? slots[slot] : null;
        return request != null && request.id == id ? request : null;
    }

    void remove(PendingRequest request) {
        int slot = slotOf(request.id);
        if (slots[slot] != request) {
            return;
        }
        slots[slot] = null;
        if (freeCount == freeSlots.length) {
            freeSlots = Arrays.copyOf(freeSlots, freeSlots.length * 2);
        }
        freeSlots[freeCount++] = slot;
    }

    void forEach(Consumer<PendingRequest> action) {
        for (int slot = 0; slot < allocatedSlots; slot++) {
            PendingRequest request = slots[slot];
            if (request != null) {
                action.accept(request);
            }
        }
    }

    int size() {
        return allocatedSlots - freeCount;
    }

    private int nextSlot() {
        if (allocatedSlots == slots.length) {
            slots = Arrays.copyOf(slots, allocatedSlots * 2);
        }
        return allocatedSlots++;
    }

    private static int slotOf(long id) {
        return (int) (id >>> LANE_BITS) & SLOTS_MAX - 1;
    }
}
