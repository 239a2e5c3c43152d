package io.dynamo.core.versioning;

import io.dynamo.api.WriteId;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes causal contexts and version sets for disk and wire. Canonical: equal sets have equal bytes.
 *
 * <p>Every list is preceded by its length.
 *
 * <ul>
 *   <li>A context is three lists: its actors; the version vector, as one counter for each of the first actors; and the
 *       {@linkplain CausalContext detached dots}. Dots refer to actors by index.
 *   <li>A set is the format number, its context, and its versions. Each has a dot, timestamp, expiry, write id and
 *       kind, followed by the value or the {@linkplain Version tombstone metadata}, if any.
 * </ul>
 */
public final class VersionSetCodec {

    private static final int FORMAT = 1;
    private static final int TOMBSTONE = 0;
    private static final int VALUE = 1;
    private static final int TOMBSTONE_METADATA = 2;

    private VersionSetCodec() {}

    static byte[] encode(VersionSet set) {
        byte[] bytes = new byte[size(set)];
        if (encode(set, bytes, 0) != bytes.length) {
            throw new IllegalStateException("counting and writing a set differ");
        }
        return bytes;
    }

    /** Encodes into an array with enough room, starting at an offset; returns the end offset. */
    static int encode(VersionSet set, byte[] into, int from) {
        Bytes.Writer out = new Bytes.Writer(into, from);
        write(out, set);
        return out.size();
    }

    /** Returns the number of bytes that {@link #encode(VersionSet)} produces. */
    static int size(VersionSet set) {
        Bytes.Writer count = Bytes.Writer.counting();
        write(count, set);
        return count.size();
    }

    private static void write(Bytes.Writer out, VersionSet set) {
        out.u8(FORMAT);
        ActorIndex actors = writeContext(out, set.context());
        out.varint(set.versions().size());
        for (Version version : set.versions()) {
            out.varint(actors.indexOf(version.dot().actor()))
                    .varint(version.dot().counter());
            out.varint(version.timestamp()).varint(version.expiresAtMillis());
            out.varint(version.writeId().epochMillis()).u64(version.writeId().random());
            Slice value = version.isTombstone() ? version.tombstoneMetadata() : version.content();
            if (value == null) {
                out.u8(TOMBSTONE);
            } else {
                out.u8(version.isTombstone() ? TOMBSTONE_METADATA : VALUE)
                        .varint(value.length())
                        .raw(value);
            }
        }
    }

    /**
     * Encodes what identifies a set, for comparing replicas: its context and the dots of its live versions. A dot
     * determines its value, so values are left out. Two things can differ under the same dots, and are included:
     *
     * <ul>
     *   <li>the timestamp and tombstone metadata of a retried write, because all coordinators give it the same dot;
     *   <li>which values were replaced by tombstones on expiry, but only if the set still has a value. A key lives as
     *       long as its last value, so those were replaced too early, and another replica must restore them.
     * </ul>
     */
    public static byte[] encodeCausality(VersionSet set) {
        Bytes.Writer out = new Bytes.Writer(64);
        out.u8(FORMAT);
        ActorIndex actors = writeContext(out, set.context());
        out.varint(set.versions().size());
        for (Version version : set.versions()) {
            out.varint(actors.indexOf(version.dot().actor()))
                    .varint(version.dot().counter());
            if (version.isRetry()) {
                out.varint(version.timestamp())
                        .varint(Integer.toUnsignedLong(version.hashOfRetriedTombstoneMetadata()));
            }
        }
        for (int i = 0; i < set.versions().size(); i++) {
            if (set.versions().get(i).isExpiryTombstone() && set.hasValue()) {
                out.varint(i);
            }
        }
        return out.toArray();
    }

    /**
     * Decodes a set.
     *
     * @param bytes the result of {@link VersionSet#encoded()}; kept, not copied
     * @throws IllegalArgumentException if the bytes are malformed or not canonical
     */
    public static VersionSet decode(byte[] bytes) {
        return decode(Slice.of(bytes));
    }

    /**
     * Decodes a set from a part of an array.
     *
     * @param bytes the result of {@link VersionSet#encoded()}; the array is kept, not copied
     * @throws IllegalArgumentException if the bytes are malformed or not canonical
     */
    public static VersionSet decode(Slice bytes) {
        Bytes.Reader in = new Bytes.Reader(bytes.array(), bytes.from(), bytes.from() + bytes.length());
        if (in.u8() != FORMAT) {
            throw in.malformed("not format " + FORMAT + " of a version set");
        }
        Actor[] actors = readActors(in);
        CausalContext context = readContext(in, actors);
        Version[] versions = new Version[in.count(14)]; // a version takes at least 14 bytes
        for (int i = 0; i < versions.length; i++) {
            versions[i] = readVersion(in, actors, context);
            if (i > 0 && versions[i - 1].dot().compareTo(versions[i].dot()) >= 0) {
                throw in.malformed("versions out of order");
            }
        }
        in.end();
        return VersionSet.ofEncoded(context, versions, bytes);
    }

    public static byte[] encode(CausalContext context) {
        Bytes.Writer out = new Bytes.Writer(32);
        writeContext(out, context);
        return out.toArray();
    }

    /**
     * Decodes a context.
     *
     * @param bytes the result of {@link #encode(CausalContext)}
     * @throws IllegalArgumentException if the bytes are malformed or not canonical
     */
    public static CausalContext decodeContext(byte[] bytes) {
        Bytes.Reader in = new Bytes.Reader(bytes, 0, bytes.length);
        CausalContext context = readContext(in);
        in.end();
        return context;
    }

    private static Version readVersion(Bytes.Reader in, Actor[] actors, CausalContext context) {
        Dot dot = readDot(in, actors);
        if (!context.contains(dot)) {
            throw in.malformed("a version outside its context");
        }
        long timestamp = in.varint();
        long expiresAtMillis = in.varint();
        WriteId id = new WriteId(in.varint(), in.u64());
        int kind = in.u8();
        if (kind != TOMBSTONE && kind != VALUE && kind != TOMBSTONE_METADATA) {
            throw in.malformed("kind " + kind);
        }
        Slice value = kind == TOMBSTONE ? null : in.slice(in.count(1));
        return new Version(
                dot,
                timestamp,
                expiresAtMillis,
                id,
                kind == VALUE ? value : null,
                kind == TOMBSTONE_METADATA ? value : null);
    }

    static ActorIndex writeContext(Bytes.Writer out, CausalContext context) {
        ActorIndex actors = new ActorIndex(context);
        out.varint(actors.size());
        for (int i = 0; i < actors.size(); i++) {
            Actor actor = actors.actor(i);
            out.u64(actor.incarnationHigh()).u64(actor.incarnationLow()).varint(actor.number());
        }
        out.varint(context.vectorSize());
        for (int i = 0; i < context.vectorSize(); i++) {
            out.varint(context.counterOf(i));
        }
        List<Dot> detached = context.detached();
        out.varint(detached.size());
        for (Dot dot : detached) {
            out.varint(actors.indexOf(dot.actor())).varint(dot.counter());
        }
        return actors;
    }

    static CausalContext readContext(Bytes.Reader in) {
        return readContext(in, readActors(in));
    }

    private static Actor[] readActors(Bytes.Reader in) {
        Actor[] actors = new Actor[in.count(17)]; // an actor takes at least 17 bytes
        for (int i = 0; i < actors.length; i++) {
            actors[i] = new Actor(in.u64(), in.u64(), in.varint());
        }
        return actors;
    }

    private static CausalContext readContext(Bytes.Reader in, Actor[] actors) {
        long[] counters = new long[in.count(1)];
        if (counters.length > actors.length) {
            throw in.malformed("more counters than actors");
        }
        for (int i = 0; i < counters.length; i++) {
            counters[i] = readCounter(in);
        }
        Dot[] detached = new Dot[in.count(2)];
        // Actors that are not in the vector must be numbered in the order of their first dots, without gaps.
        int actorsUsed = counters.length;
        for (int i = 0; i < detached.length; i++) {
            int actor = readActorIndex(in, actors);
            if (actor > actorsUsed) {
                throw in.malformed("actors not in order");
            }
            actorsUsed += actor == actorsUsed ? 1 : 0;
            detached[i] = new Dot(actors[actor], readCounter(in));
        }
        if (actorsUsed < actors.length) {
            throw in.malformed("an actor that no dot names");
        }
        Actor[] ofVector = counters.length == actors.length ? actors : Arrays.copyOf(actors, counters.length);
        CausalContext context = CausalContext.ofCanonical(ofVector, counters, detached);
        // Accept only the canonical form: otherwise two replicas that agree would look different.
        if (context == null) {
            throw in.malformed("a context that is not in normal form");
        }
        for (int i = counters.length; i < actors.length; i++) {
            if (context.indexOf(actors[i]) >= 0 || (i > counters.length && actors[i - 1].equals(actors[i]))) {
                throw in.malformed("an actor twice");
            }
        }
        return context;
    }

    private static Dot readDot(Bytes.Reader in, Actor[] actors) {
        Actor actor = actors[readActorIndex(in, actors)];
        return new Dot(actor, readCounter(in));
    }

    private static int readActorIndex(Bytes.Reader in, Actor[] actors) {
        long number = in.varint();
        if (number < 0 || number >= actors.length) {
            throw in.malformed("actor " + number + " of " + actors.length);
        }
        return (int) number;
    }

    private static long readCounter(Bytes.Reader in) {
        long counter = in.varint();
        if (counter < 1 || counter > Dot.COUNTER_MAX) {
            throw in.malformed("counter " + counter);
        }
        return counter;
    }
}
