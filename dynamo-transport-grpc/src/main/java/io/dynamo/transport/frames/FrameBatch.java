package io.dynamo.transport.frames;

import com.google.common.collect.Lists;
import io.dynamo.spi.Frame;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects {@linkplain Frame frames} that were queued at the same time, and so travel in one gRPC message. A sender
 * never waits for a batch to fill.
 *
 * <p>Thread: filled by one thread, then passed on.
 */
public final class FrameBatch {

    /**
     * The maximum number of frames that a receiver accepts in one message. Without a limit, a small message of empty
     * frames could cause millions of calls.
     */
    public static final int FRAMES_MAX = 1_024;

    /** The maximum overhead of a frame in bytes: the tag, and its length as a varint. */
    public static final int HEADER_BYTES_MAX = 6;

    /** With gRPC's five-byte header, a full batch fills one HTTP/2 DATA frame (16 KiB), and needs no reassembly. */
    private static final int BYTES_MAX = (16 << 10) - 5;

    final List<Frame> frames = new ArrayList<>(4);
    private int encodedBytes;
    private @Nullable String problem;

    /** Creates a batch that stands for a message that could not be decoded. */
    static FrameBatch malformed(String problem) {
        FrameBatch batch = new FrameBatch();
        batch.problem = problem;
        return batch;
    }

    /** Returns why the message could not be decoded, or null if it could. */
    public @Nullable String problem() {
        return problem;
    }

    /** Returns whether a frame should still go into this batch. An empty one takes any frame. */
    public boolean hasRoomFor(Frame frame) {
        return frames.isEmpty()
                || (frames.size() < FRAMES_MAX && encodedBytes + encodedBytes(frame.size()) <= BYTES_MAX);
    }

    public void add(byte[] frame) {
        add(Frame.of(frame));
    }

    public void add(Frame frame) {
        frames.add(frame);
        encodedBytes += encodedBytes(frame.size());
    }

    public List<byte[]> frames() {
        return Lists.transform(frames, Frame::bytes);
    }

    /** Returns the length of the encoded message. */
    public int encodedBytes() {
        return encodedBytes;
    }

    /** Returns the number of bytes that a frame adds to a message: tag, length as a varint, content. */
    static int encodedBytes(int frameBytes) {
        // A varint holds 7 bits per byte, so divide the number of significant bits by 7, rounding up.
        int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(frameBytes | 1) + 6) / 7;
        return 1 + lengthBytes + frameBytes;
    }
}
