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
 * @param name its name
 * @param codec the application's codec; the same object that the application opens the store with
 * @param reconciler the application's reconciler; the same object too
 * @param toJson shows a value
 * @param fromJson reads a value that a person typed
 * @param <V> the type of the values
 */
public record ShownStore<V>(
        String name,
        Codec<V> codec,
        Reconciler<V> reconciler,
        Function<V, String> toJson,
        Function<String, V> fromJson) {

    /** The store of the dashboard's own cluster: JSON texts, siblings left to the person. */
    public static final ShownStore<String> DATA =
            new ShownStore<>("data", Codec.utf8(), Reconciler.siblings(), Function.identity(), Function.identity());

    Store<V> of(DynamoNode node) {
        return node.store(name, codec, reconciler);
    }

    /** Shows an encoded value. One that the codec refuses is shown as its length. */
    public String text(byte[] value) {
        try {
            return toJson.apply(codec.decode(value));
        } catch (ValueException | IllegalArgumentException e) {
            return Json.write(value.length + " bytes that the codec does not read");
        }
    }
}
