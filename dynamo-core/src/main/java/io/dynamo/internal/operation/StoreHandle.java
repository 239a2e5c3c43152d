package io.dynamo.internal.operation;

import io.dynamo.api.Codec;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.ByteStore.Siblings;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Combines a store's {@link ByteStore} with the codec and the reconciler of its values. Thread-safe. */
public record StoreHandle<V>(
        Environment environment, ByteStore bytes, String name, Codec<V> codec, Reconciler<V> reconciler) {

    public StoreHandle<V> withCodec(Codec<V> other) {
        return new StoreHandle<>(environment, bytes, name, other, reconciler);
    }

    public <R> Operation<R> operation(Verb verb, String key, Option... options) {
        return new Operation<>(environment, bytes, name, verb, key, RequestOptions.of(verb, options));
    }

    /** Prepares the read of a key. If it has no live value, {@code ifAbsent} gets the raw read, to clean it up. */
    public Call<ReadResult<V>> read(String key, BiConsumer<String, Siblings> ifAbsent, Option... options) {
        Operation<ReadResult<V>> get = operation(Verb.GET, key, options);
        return new Call<>(
                get,
                () -> Step.await(bytes.get(key, get.options, get.timeoutNanos), read -> {
                    TypedReadResult<V> result = new TypedReadResult<>(this, key, read);
                    if (result.siblings().isEmpty()) {
                        ifAbsent.accept(key, read);
                    }
                    return new Step.Done<>(result);
                }));
    }

    public byte[] encode(V value) {
        return Objects.requireNonNull(codec.encode(value), "a codec must not return null");
    }
}
