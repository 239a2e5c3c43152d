package io.dynamo.core.codec;

import io.dynamo.core.wire.Chunk;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.Frame;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** Splits a message that is longer than a frame into chunks. */
public final class ChunkedMessage {

    /** The longest header of a chunk's frame, without the sender's id. */
    private static final int HEADER_BYTES_MAX = 92;

    private final Envelope envelope;
    private final byte[] whole;
    private final long transfer;
    private final int count;

    /**
     * Splits a message.
     *
     * @param envelope the message and its envelope data, which each chunk repeats
     * @param frameBytesMax the longest frame
     */
    public ChunkedMessage(Envelope envelope, int frameBytesMax) {
        this.envelope = envelope;
        this.whole = MessageCodec.encodeUntimed(envelope.message());
        this.transfer = nameOf(whole);
        int room = frameBytesMax - HEADER_BYTES_MAX - envelope.from().getBytes(StandardCharsets.UTF_8).length;
        this.count = room < 1 ? 0 : (whole.length - 1) / room + 1;
    }

    /**
     * Returns the number of chunks.
     *
     * @return 0 if frames are too short for even one byte of the message
     */
    public int count() {
        return count;
    }

    /**
     * Returns one chunk.
     *
     * @param index the number of the chunk, from 0
     * @return a frame within the length limit
     */
    public Frame frame(int index) {
        int from = (int) Chunk.offsetOf(index, count, whole.length);
        int to = (int) Math.min(whole.length, Chunk.offsetOf(index + 1, count, whole.length));
        long timeoutMicros = envelope.message() instanceof Message.Request request ? request.timeoutMicros() : 0;
        Chunk chunk =
                new Chunk(transfer, index, count, whole.length, timeoutMicros, Arrays.copyOfRange(whole, from, to));
        return new MessageFrame(
                new Envelope(envelope.from(), envelope.session(), envelope.placement(), envelope.heard(), chunk));
    }

    /** Returns two checksums in one number. It identifies the message and verifies it after reassembly. */
    static long nameOf(byte[] whole) {
        return checksum(new CRC32C(), whole) << Integer.SIZE | checksum(new CRC32(), whole);
    }

    private static long checksum(Checksum kind, byte[] bytes) {
        kind.update(bytes);
        return kind.getValue();
    }
}
