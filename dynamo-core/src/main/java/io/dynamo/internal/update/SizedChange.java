package io.dynamo.internal.update;

import java.util.Optional;
import java.util.function.UnaryOperator;

/** Wraps an update's function with the size of the value that it captures, which counts towards the byte limit. */
public record SizedChange<V>(int bytes, UnaryOperator<Optional<V>> change) implements UnaryOperator<Optional<V>> {
    @Override
    public Optional<V> apply(Optional<V> stored) {
        return change.apply(stored);
    }
}
