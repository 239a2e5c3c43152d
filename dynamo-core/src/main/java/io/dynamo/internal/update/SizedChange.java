package io.dynamo.internal.update;

import java.util.Optional;
import java.util.function.UnaryOperator;

/** The function of an update that holds a value of a known size, which counts towards the limit of queued bytes. */
public record SizedChange<V>(int bytes, UnaryOperator<Optional<V>> change) implements UnaryOperator<Optional<V>> {
    @Override
    public Optional<V> apply(Optional<V> stored) {
        return change.apply(stored);
    }
}
