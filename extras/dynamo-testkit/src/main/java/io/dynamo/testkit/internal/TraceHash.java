package io.dynamo.testkit.internal;

import io.dynamo.spi.internal.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Computes a SHA-256 digest of all delivered frames (messages, with time, sender and receiver) and all results that
 * clients receive. Two runs with equal digests are identical, so tests use it to check that a replay is deterministic.
 */
public final class TraceHash {

    private final MessageDigest digest = Hashes.sha256();
    private final ByteBuffer header = ByteBuffer.allocate(2 * Long.BYTES + 3 * Integer.BYTES);

    TraceHash() {}

    void recordFrame(long nanos, long sequence, int fromPort, int toPort, byte[] bytes) {
        header.clear();
        header.putLong(nanos)
                .putLong(sequence)
                .putInt(fromPort)
                .putInt(toPort)
                .putInt(bytes.length)
                .flip();
        digest.update(header);
        digest.update(bytes);
    }

    /** Adds another fact that must be equal in a replay, such as the result of a client. */
    public void recordFact(String fact) {
        digest.update(fact.getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0);
    }

    /** Returns the digest so far; more may be added afterwards. */
    public String hex() {
        return HexFormat.of().formatHex(Hashes.copy(digest).digest());
    }
}
