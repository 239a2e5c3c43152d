package io.dynamo.transport.grpc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects frames that travel in one gRPC message, because they were queued at the same time. A single frame is sent
 * without delay.
 *
 * <p>Thread: filled by one thread, then passed on.
 */
final class FrameBatch {

    /**
     * The maximum number of frames that a receiver accepts in one message. Without a limit, a small message of empty
     * frames could cause millions of calls.
     */
    static final int FRAMES_MAX = 1_024;

    private final List<byte[]> frames = new ArrayList<>(4);
    private int encodedBytes;
    private @Nullable String problem;

    /** Creates a batch that stands for a message that could not be decoded. */
    static FrameBatch malformed(String problem) {
        FrameBatch batch = new FrameBatch();
        batch.problem = problem;
        return batch;
    }

    /** Returns why the message could not be decoded, or null if it could. */
    @Nullable
    String problem() {
        return problem;
    }

    void add(byte[] frame) {
        frames.add(frame);
        encodedBytes += encodedBytes(frame.length);
    }

    List<byte[]> frames() {
        return frames;
    }

    /** Returns the length of the encoded message. */
    int encodedBytes() {
        return encodedBytes;
    }

    /** Returns the number of bytes that a frame adds to a message: tag, length as a varint, content. */
    static int encodedBytes(int frameBytes) {
        int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(frameBytes | 1) + 6) / 7;
        return 1 + lengthBytes + frameBytes;
    }
}
