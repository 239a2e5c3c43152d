package io.dynamo.testkit.internal;

import io.dynamo.spi.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Computes a SHA-256 digest of all delivered frames (time, sequence, sender, receiver, bytes) and all results of
 * clients.
 */
public final class TraceHash {

    private final MessageDigest digest = Hashes.sha256();
    private final ByteBuffer head = ByteBuffer.allocate(2 * Long.BYTES + 3 * Integer.BYTES);

    TraceHash() {}

    void delivered(long nanos, long sequence, int fromPort, int toPort, byte[] bytes) {
        head.clear();
        head.putLong(nanos)
                .putLong(sequence)
                .putInt(fromPort)
                .putInt(toPort)
                .putInt(bytes.length)
                .flip();
        digest.update(head);
        digest.update(bytes);
    }

    /** Adds another fact that must be equal in a replay, such as the result of a client. */
    public void noted(String what) {
        digest.update(what.getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0);
    }

    /** Returns the digest so far; more may be added afterwards. */
    public String hex() {
        return HexFormat.of().formatHex(Hashes.copy(digest).digest());
    }
}
