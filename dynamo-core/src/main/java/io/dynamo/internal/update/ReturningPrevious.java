package io.dynamo.internal.update;

import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Wraps the function of an update that returns the value before its change, even from a retry. The store's values must
 * be immutable.
 */
public record ReturningPrevious<V>(UnaryOperator<Optional<V>> change) implements UnaryOperator<Optional<V>> {

    @Override
    public Optional<V> apply(Optional<V> stored) {
        return change.apply(stored);
    }
}
