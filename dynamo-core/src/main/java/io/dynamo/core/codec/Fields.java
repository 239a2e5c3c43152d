package io.dynamo.core.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.VersionSetCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * Converts the field types that several messages share to and from protobuf, without copying bytes where possible.
 * Version sets and contexts use their canonical encoding, except that an empty one is encoded as no bytes.
 */
final class Fields {

    private Fields() {}

    static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    static ByteString wrap(Slice bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.from(), bytes.length());
    }

    static ByteString wrap(VersionSet set) {
        return set.isEmpty() ? ByteString.EMPTY : wrap(set.encoding());
    }

    static VersionSet decodeSet(ByteString bytes) {
        return bytes.isEmpty() ? VersionSet.EMPTY : VersionSetCodec.decode(ZeroCopyBytes.of(bytes));
    }

    static ByteString wrap(CausalContext context) {
        return context.isEmpty() ? ByteString.EMPTY : wrap(VersionSetCodec.encode(context));
    }

    static CausalContext decodeContext(ByteString bytes) {
        return bytes.isEmpty() ? CausalContext.EMPTY : VersionSetCodec.decodeContext(bytes.toByteArray());
    }

    static ByteString wrap(Digest digest) {
        return wrap(digest.bytes());
    }

    static Digest decodeDigest(ByteString bytes) {
        return Digest.parse(bytes.toByteArray());
    }

    /** Returns the enum constant at an index, or {@code unknown} for a constant that only a newer version has. */
    static <E> E byNumber(List<E> values, int number, E unknown) {
        return number >= 0 && number < values.size() ? values.get(number) : unknown;
    }

    static <A, B> List<B> map(List<A> values, Function<A, B> convert) {
        List<B> converted = new ArrayList<>(values.size());
        for (A value : values) {
            converted.add(convert.apply(value));
        }
        return Collections.unmodifiableList(converted);
    }
}
