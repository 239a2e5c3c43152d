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
 *       kind, followed by its {@link Lifetime}, its precedence, and the value or the {@linkplain Version tombstone
 *       metadata}, if the kind says so. A set without lifetimes and precedences has format 1, and one without a
 *       {@linkplain Lifetime#isBinding binding} lifetime has format 2.
 * </ul>
 */
public final class VersionSetCodec {

    private static final int FORMAT = 3;
    private static final int FORMAT_WITHOUT_BINDING = 2;
    private static final int FORMAT_WITHOUT_FLAGS = 1;
    private static final int TOMBSTONE = 0;
    private static final int VALUE = 1;
    private static final int TOMBSTONE_METADATA = 2;
    private static final int HAS_LIFETIME = 4;
    private static final int HAS_PRECEDENCE = 8;
    private static final Dot[] NO_DOTS = {};

    private VersionSetCodec() {}

    static byte[] encode(VersionSet set) {
        return encode(set, /* freeBytes= */ 0);
    }

    /** Encodes into a new array, after some free bytes. */
    static byte[] encode(VersionSet set, int freeBytes) {
        byte[] bytes = new byte[freeBytes + size(set)];
        Bytes.Writer out = new Bytes.Writer(bytes, freeBytes);
        write(out, set);
        if (out.size() != bytes.length) {
            throw new IllegalStateException("counting and writing a set differ");
        }
        return bytes;
    }

    /** Returns the number of bytes that {@link #encode(VersionSet)} produces. */
    static int size(VersionSet set) {
        Bytes.Writer count = Bytes.Writer.counting();
        write(count, set);
        return count.size();
    }

    private static int formatOf(VersionSet set) {
        int format = FORMAT_WITHOUT_FLAGS;
        for (int i = 0; i < set.versions().size(); i++) {
            Version version = set.versions().get(i);
            if (version.lifetime().isBinding()) {
                return FORMAT;
            }
            format = flagsOf(version) != 0 ? FORMAT_WITHOUT_BINDING : format;
        }
        return format;
    }

    private static int flagsOf(Version version) {
        return (version.lifetime().equals(Lifetime.UNKNOWN) ? 0 : HAS_LIFETIME)
                | (version.precedence() == version.timestamp() ? 0 : HAS_PRECEDENCE);
    }

    private static void write(Bytes.Writer out, VersionSet set) {
        out.u8(formatOf(set));
        Actor[] actors = writeContext(out, set.context());
        out.varint(set.versions().size());
        for (int i = 0; i < set.versions().size(); i++) {
            Version version = set.versions().get(i);
            writeDot(out, version.dot(), set.context(), actors);
            out.varint(version.timestamp()).varint(version.expiresAtMillis());
            out.varint(version.writeId().epochMillis()).u64(version.writeId().random());
            Slice value = version.isTombstone() ? version.tombstoneMetadata() : version.content();
            int kind = value == null ? TOMBSTONE : version.isTombstone() ? TOMBSTONE_METADATA : VALUE;
            int flags = flagsOf(version);
            out.u8(kind | flags);
            if ((flags & HAS_LIFETIME) != 0) {
                version.lifetime().write(out, HybridClock.millis(version.timestamp()));
            }
            if ((flags & HAS_PRECEDENCE) != 0) {
                out.zigzag(version.timestamp() - version.precedence());
            }
            if (value != null) {
                out.varint(value.length()).raw(value);
            }
        }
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
        int format = in.u8();
        if (format < FORMAT_WITHOUT_FLAGS || format > FORMAT) {
            throw in.malformed("not format " + FORMAT_WITHOUT_FLAGS + " to " + FORMAT + " of a version set");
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
        VersionSet set = VersionSet.ofEncoded(context, versions, bytes);
        if (format != formatOf(set)) {
            throw in.malformed("versions that do not match format " + format);
        }
        return set;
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
        int flags = in.u8();
        int kind = flags & ~(HAS_LIFETIME | HAS_PRECEDENCE);
        if (kind != TOMBSTONE && kind != VALUE && kind != TOMBSTONE_METADATA) {
            throw in.malformed("kind " + kind);
        }
        boolean hasLifetime = (flags & HAS_LIFETIME) != 0;
        boolean hasPrecedence = (flags & HAS_PRECEDENCE) != 0;
        Lifetime lifetime = hasLifetime ? Lifetime.read(in, HybridClock.millis(timestamp)) : Lifetime.UNKNOWN;
        long precedence = hasPrecedence ? timestamp - in.zigzag() : timestamp;
        if ((hasLifetime && lifetime.equals(Lifetime.UNKNOWN)) || (hasPrecedence && precedence == timestamp)) {
            throw in.malformed("a version that is not in normal form");
        }
        Slice value = kind == TOMBSTONE ? null : in.slice(in.count(1));
        return new Version(
                dot,
                timestamp,
                expiresAtMillis,
                id,
                kind == VALUE ? value : null,
                kind == TOMBSTONE_METADATA ? value : null,
                lifetime,
                precedence);
    }

    /** Returns the actors in the order in which dots refer to them. */
    static Actor[] writeContext(Bytes.Writer out, CausalContext context) {
        Actor[] actors = context.numberedActors();
        out.varint(actors.length);
        for (Actor actor : actors) {
            out.u64(actor.incarnationHigh()).u64(actor.incarnationLow()).varint(actor.number());
        }
        out.varint(context.vectorSize());
        for (int i = 0; i < context.vectorSize(); i++) {
            out.varint(context.counterOf(i));
        }
        List<Dot> detached = context.detached();
        out.varint(detached.size());
        for (int i = 0; i < detached.size(); i++) {
            writeDot(out, detached.get(i), context, actors);
        }
        return actors;
    }

    static void writeDot(Bytes.Writer out, Dot dot, CausalContext context, Actor[] actors) {
        int inVector = context.indexOf(dot.actor());
        out.varint(
                inVector >= 0
                        ? inVector
                        : Arrays.binarySearch(actors, context.vectorSize(), actors.length, dot.actor()));
        out.varint(dot.counter());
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
        int detachedCount = in.count(2);
        Dot[] detached = detachedCount == 0 ? NO_DOTS : new Dot[detachedCount];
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
