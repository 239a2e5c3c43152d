package io.dynamo.core.merkle;

import io.dynamo.core.versioning.CausalityEncoder;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.internal.Hashes;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;

/** Computes the {@linkplain Digest#of digests} of records, and reuses its buffers for all of them. Not thread-safe. */
public final class RecordHasher {
    private static final int HEADER_BYTES = 1 + Integer.BYTES;
    private static final int SHA_256_BYTES = 32;

    private final MessageDigest sha = Hashes.sha256();
    private final CausalityEncoder encoder = new CausalityEncoder();
    // Holds the header, and then the hash.
    private final ByteBuffer buffer = ByteBuffer.allocate(SHA_256_BYTES);

    /** Returns the first half of the SHA-256 hash of {@code [format][key length, 4 bytes][key][causality]}. */
    public Digest digest(byte[] key, VersionSet set) {
        if (set.isEmpty()) {
            return Digest.NONE;
        }
        byte[] bytes = buffer.put(0, Digest.FORMAT).putInt(1, key.length).array();
        sha.reset();
        sha.update(bytes, 0, HEADER_BYTES);
        sha.update(key);
        Slice causality = encoder.encode(set);
        sha.update(causality.array(), causality.from(), causality.length());
        try {
            sha.digest(bytes, 0, SHA_256_BYTES);
        } catch (DigestException e) {
            throw new IllegalStateException("a SHA-256 hash has " + SHA_256_BYTES + " bytes", e);
        }
        return new Digest(buffer.getLong(0), buffer.getLong(Long.BYTES));
    }
}
