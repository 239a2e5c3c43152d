package io.dynamo.spi.internal;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/**
 * Provides the hash functions and the checksum that nodes, clients and storage engines share. Thread-safe.
 */
public final class Hashes {
    // Prototypes that are cloned for each use, because looking up an algorithm takes as long as hashing a key.
    private static final MessageDigest MD5 = find("MD5");
    private static final MessageDigest SHA_256 = find("SHA-256");

    private Hashes() {}

    /** {@return a new MD5 digest} It is ten times the size of a key, so reuse it for the keys of a batch. */
    public static MessageDigest md5() {
        return copy(MD5);
    }

    /** {@return a new SHA-256 digest} */
    public static MessageDigest sha256() {
        return copy(SHA_256);
    }

    /** {@return an independent copy of a digest in its current state} */
    public static MessageDigest copy(MessageDigest digest) {
        try {
            return (MessageDigest) digest.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the security provider cannot copy a digest: " + digest, e);
        }
    }

    /** {@return the unsigned CRC32C of a range of bytes} The index {@code to} is exclusive. */
    public static long crc32c(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return crc.getValue();
    }

    private static MessageDigest find(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has " + algorithm, e);
        }
    }
}
