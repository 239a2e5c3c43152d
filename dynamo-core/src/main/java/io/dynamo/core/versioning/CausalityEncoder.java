package io.dynamo.core.versioning;

/**
 * Encodes what identifies a set, for comparing replicas: its context and the dots of its live versions. A dot
 * determines its value, so values are left out. Two things can differ under the same dots, and are included:
 *
 * <ul>
 *   <li>the timestamp and metadata of a retried write, because all coordinators give it the same dot;
 *   <li>which values were replaced by tombstones on expiry, but only if the set still has a value. Those may have been
 *       replaced too early, and another replica must then restore them.
 * </ul>
 *
 * <p>It reuses one buffer for all sets. Not thread-safe.
 */
public final class CausalityEncoder {
    private static final int FORMAT = 1;

    private final Bytes.Writer out = new Bytes.Writer(96);

    /** Returns the encoding of a set, which is valid until the next call. */
    public Slice encode(VersionSet set) {
        out.clear();
        write(set);
        return out.toSlice();
    }

    private void write(VersionSet set) {
        out.u8(FORMAT);
        Actor[] actors = VersionSetCodec.writeContext(out, set.context());
        out.varint(set.versions().size());
        for (int i = 0; i < set.versions().size(); i++) {
            Version version = set.versions().get(i);
            VersionSetCodec.writeDot(out, version.dot(), set.context(), actors);
            if (version.isRetry()) {
                out.varint(version.timestamp()).varint(Integer.toUnsignedLong(version.hashOfRetriedMetadata()));
            }
        }
        for (int i = 0; i < set.versions().size(); i++) {
            if (set.versions().get(i).isExpiryTombstone() && set.hasValue()) {
                out.varint(i);
            }
        }
    }
}
