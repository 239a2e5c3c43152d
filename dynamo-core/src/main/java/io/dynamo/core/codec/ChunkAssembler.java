package io.dynamo.core.codec;

import io.dynamo.core.wire.Chunk;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.Message;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles messages from chunks, which may be lost, duplicated or reordered. A message is complete when all chunks
 * are present and its checksum is right. Memory is allocated only for chunks that have arrived, not for the announced
 * length.
 *
 * <p>At a limit, the sender that uses the most memory loses its oldest message. So a sender that never completes its
 * messages harms only itself.
 *
 * <p>Thread: one lane; any thread may read the counters.
 */
public final class ChunkAssembler {

    /** The estimated overhead of a stored chunk. */
    private static final int PIECE_BYTES_EXTRA = 64;

    private final Limits limits;
    private final Map<String, Sender> senders = new TreeMap<>();
    private final LongAdder overLimit = new LongAdder();
    private final LongAdder expired = new LongAdder();
    private final LongAdder damaged = new LongAdder();
    private long bytes;
    private long messages;

    /**
     * The limits of incomplete messages.
     *
     * @param bytesMax the bytes of all stored chunks, with their overhead
     * @param messagesMax the number of messages
     * @param ageNanosMax the time after the first chunk at which a message is dropped
     */
    public record Limits(long bytesMax, int messagesMax, long ageNanosMax) {}

    /**
     * Counts of dropped incomplete messages.
     *
     * @param overLimit dropped to make room, or too long for the limit
     * @param expired dropped because chunks were missing for too long; includes late duplicates of complete messages
     * @param damaged dropped because chunks contradicted each other or the message was malformed
     */
    public record Dropped(long overLimit, long expired, long damaged) {}

    /** Identifies a message: its chunks have the same values. */
    private record Name(long transfer, int count, int total, long session, long placement) {}

    private static final class Transfer {
        final long startNanos;
        // The lowest heartbeat number of its chunks: a message is as old as its oldest chunk.
        long heard = Long.MAX_VALUE;
        final Map<Integer, byte[]> pieces = new TreeMap<>();
        long bytes;

        Transfer(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private static final class Sender {
        // Sorted by the arrival of the first chunk.
        final Map<Name, Transfer> transfers = new LinkedHashMap<>();
        long bytes;
    }

    /**
     * Creates an empty assembler.
     *
     * @param limits the limits of incomplete messages
     */
    public ChunkAssembler(Limits limits) {
        this.limits = limits;
    }

    /**
     * Returns the memory that a stored chunk needs.
     *
     * @param chunk the chunk
     * @return bytes
     */
    public static long cost(Chunk chunk) {
        return chunk.piece().length + (long) PIECE_BYTES_EXTRA;
    }

    /**
     * Adds a chunk.
     *
     * @param envelope the envelope that the chunk arrived in
     * @param chunk the chunk
     * @param nowNanos the time
     * @return the complete message in an envelope like that of its chunks; null while chunks are missing
     */
    public @Nullable Envelope take(Envelope envelope, Chunk chunk, long nowNanos) {
        expire(nowNanos);
        if (chunk.total() + (long) PIECE_BYTES_EXTRA * chunk.count() > limits.bytesMax()) {
            // Count the message once, not for each chunk.
            overLimit.add(chunk.index() == 0 ? 1 : 0);
            return null;
        }
        Name name = new Name(chunk.transfer(), chunk.count(), chunk.total(), envelope.session(), envelope.placement());
        Sender sender = senders.computeIfAbsent(envelope.from(), from -> new Sender());
        Transfer transfer = sender.transfers.computeIfAbsent(name, first -> {
            messages++;
            return new Transfer(nowNanos);
        });
        transfer.heard = Math.min(transfer.heard, envelope.heard());
        byte[] before = transfer.pieces.putIfAbsent(chunk.index(), chunk.piece());
        if (before != null) {
            if (!Arrays.equals(before, chunk.piece())) {
                remove(envelope.from(), sender, name);
                damaged.increment();
            }
            return null;
        }
        transfer.bytes += cost(chunk);
        sender.bytes += cost(chunk);
        bytes += cost(chunk);
        if (transfer.pieces.size() == chunk.count()) {
            remove(envelope.from(), sender, name);
            return open(envelope, chunk, transfer);
        }
        makeRoom();
        return null;
    }

    private @Nullable Envelope open(Envelope envelope, Chunk last, Transfer transfer) {
        byte[] whole = new byte[last.total()];
        int at = 0;
        for (byte[] piece : transfer.pieces.values()) {
            System.arraycopy(piece, 0, whole, at, piece.length);
            at += piece.length;
        }
        if (ChunkedMessage.nameOf(whole) == last.transfer()) {
            try {
                Message message = MessageCodec.decodeUntimed(whole, last.timeoutMicros());
                if (!(message instanceof Chunk)) {
                    return new Envelope(
                            envelope.from(), envelope.session(), envelope.placement(), transfer.heard, message);
                }
            } catch (IllegalArgumentException e) {
                // Counted below, like a chunk that contains a chunk.
            }
        }
        damaged.increment();
        return null;
    }

    /**
     * Drops messages whose chunks were missing for too long.
     *
     * @param nowNanos the time
     */
    public void expire(long nowNanos) {
        for (Iterator<Sender> all = senders.values().iterator(); all.hasNext(); ) {
            Sender sender = all.next();
            Iterator<Transfer> oldest = sender.transfers.values().iterator();
            while (oldest.hasNext()) {
                Transfer transfer = oldest.next();
                if (nowNanos - transfer.startNanos <= limits.ageNanosMax()) {
                    break;
                }
                oldest.remove();
                forget(sender, transfer);
                expired.increment();
            }
            if (sender.transfers.isEmpty()) {
                all.remove();
            }
        }
    }

    private void makeRoom() {
        while (bytes > limits.bytesMax()) {
            dropOldestOf(mostOf(sender -> sender.bytes));
        }
        while (messages > limits.messagesMax()) {
            dropOldestOf(mostOf(sender -> sender.transfers.size()));
        }
    }

    private String mostOf(ToLongFunction<Sender> measure) {
        String most = "";
        long value = -1;
        for (Map.Entry<String, Sender> sender : senders.entrySet()) {
            long its = measure.applyAsLong(sender.getValue());
            if (its > value) {
                most = sender.getKey();
                value = its;
            }
        }
        return most;
    }

    private void dropOldestOf(String id) {
        Sender sender = senders.get(id);
        if (sender == null) {
            throw new IllegalStateException("over a limit although no chunk is stored");
        }
        remove(id, sender, sender.transfers.keySet().iterator().next());
        overLimit.increment();
    }

    private void remove(String id, Sender sender, Name name) {
        Transfer transfer = sender.transfers.remove(name);
        if (transfer != null) {
            forget(sender, transfer);
        }
        if (sender.transfers.isEmpty()) {
            senders.remove(id);
        }
    }

    private void forget(Sender sender, Transfer transfer) {
        messages--;
        sender.bytes -= transfer.bytes;
        bytes -= transfer.bytes;
    }

    /**
     * Tells whether no message is incomplete.
     *
     * @return true if no chunk is stored
     */
    public boolean isEmpty() {
        return messages == 0;
    }

    /**
     * Returns the memory in use.
     *
     * @return bytes, including the overhead of chunks
     */
    public long bytes() {
        return bytes;
    }

    /**
     * Returns the number of messages dropped so far.
     *
     * @return a snapshot; not atomic over its fields
     */
    public Dropped dropped() {
        return new Dropped(overLimit.sum(), expired.sum(), damaged.sum());
    }
}
