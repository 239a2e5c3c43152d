package io.dynamo.internal.operation;

import io.dynamo.api.Codec;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.spi.internal.ByteStore;
import java.util.Objects;

/** Combines a store's {@link ByteStore} with the codec and the reconciler of its values. Thread-safe. */
public record StoreHandle<V>(
        Environment environment,
        ByteStore bytes,
        Batching batching,
        String name,
        Codec<V> codec,
        Reconciler<V> reconciler) {

    public StoreHandle(
            Environment environment, ByteStore bytes, String name, Codec<V> codec, Reconciler<V> reconciler) {
        this(environment, bytes, new Batching(environment, bytes, name), name, codec, reconciler);
    }

    public StoreHandle<V> withCodec(Codec<V> other) {
        return new StoreHandle<>(environment, bytes, batching, name, other, reconciler);
    }

    public <R> Operation<R> operation(Verb verb, String key, Option... options) {
        return new Operation<>(this, verb, key, RequestOptions.of(verb, options));
    }

    /** Prepares the read of a key. */
    public Call<ReadResult<V>> read(String key, Option... options) {
        Operation<ReadResult<V>> get = operation(Verb.GET, key, options);
        return new Call<>(
                get,
                () -> Step.await(
                        get.read(), read -> new Step.Done<>(new TypedReadResult<>(this, key, read).decodeNow())));
    }

    /** Encodes a value. One that is clearly too large is refused first; the node checks the exact size. */
    public byte[] encode(String key, V value) {
        int bytesMax = bytes.valueBytesMax();
        if (exceeds(value, bytesMax)) {
            throw tooLarge(name + "/" + key, bytesMax);
        }
        return Objects.requireNonNull(codec.encode(value), "a codec must not return null");
    }

    private boolean exceeds(V value, int bytesMax) {
        if (codec instanceof MeasuringCodec<V> measuring) {
            return measuring.exceeds(value, bytesMax);
        }
        // These codecs only copy the value. If that is cheap, the node's refusal is better, as it names the size.
        if (value instanceof String text) {
            return text.length() > 2L * bytesMax && codec == Codec.utf8();
        }
        return value instanceof byte[] array && array.length > 2L * bytesMax && codec == Codec.bytes();
    }

    /** Returns the refusal of a value that was measured only up to the limit. */
    public static LimitExceededException tooLarge(String storeAndKey, int bytesMax) {
        return new LimitExceededException(
                "the value of " + storeAndKey + " is too large to store; limits.value is " + bytesMax + " bytes");
    }
}
