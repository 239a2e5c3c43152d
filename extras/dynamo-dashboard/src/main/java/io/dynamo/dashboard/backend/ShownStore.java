package io.dynamo.dashboard.backend;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.dashboard.http.Json;
import java.util.function.Function;

/**
 * The store that a dashboard shows.
 *
 * @param codec the same object that the application opens the store with
 * @param reconciler the same object that the application opens the store with
 * @param fromJson parses a value that a user has typed
 */
public record ShownStore<V>(
        String name,
        Codec<V> codec,
        Reconciler<V> reconciler,
        Function<V, String> toJson,
        Function<String, V> fromJson) {

    /** The store of the dashboard's own cluster: JSON texts, whose siblings the user merges. */
    public static final ShownStore<String> DATA =
            new ShownStore<>("data", Codec.utf8(), Reconciler.siblings(), Function.identity(), Function.identity());

    Store<V> of(DynamoNode node) {
        return node.store(name, codec, reconciler);
    }

    /** Converts an encoded value to JSON. A value that cannot be decoded is shown by its length. */
    public String text(byte[] value) {
        try {
            return toJson.apply(codec.decode(value));
        } catch (ValueException | IllegalArgumentException e) {
            return Json.write(value.length + " bytes that the codec cannot decode");
        }
    }
}
