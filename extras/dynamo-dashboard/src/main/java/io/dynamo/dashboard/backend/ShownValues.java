package io.dynamo.dashboard.backend;

import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import io.dynamo.dashboard.http.Json;
import io.dynamo.internal.JsonDocuments;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Converts stored values into text for the page. */
public final class ShownValues {

    private static final Optional<JsonDocuments> DOCUMENTS =
            ServiceLoader.load(JsonDocuments.class).findFirst();

    /** Finds signs of binary data: invalid UTF-8 (decoded as U+FFFD), or control characters other than whitespace. */
    private static final Pattern BINARY = Pattern.compile("[\\x{FFFD}\\p{Cntrl}&&\\S]");

    private ShownValues() {}

    /**
     * Shows text as it is, a CRDT document as JSON if {@code dynamo-json} is present, and other values by their size.
     */
    public static String any(byte[] value) {
        String text = new String(value, StandardCharsets.UTF_8);
        return BINARY.matcher(text).find()
                ? orSize(value, bytes -> DOCUMENTS.orElseThrow().show(Document.CODEC.decode(bytes)))
                : text;
    }

    /** Returns a converter that decodes a value, applies {@code shown}, and writes the result as JSON. */
    public static <V> Function<byte[], String> of(Codec<V> codec, Function<? super V, ?> shown) {
        return value -> orSize(value, bytes -> Json.write(shown.apply(codec.decode(bytes))));
    }

    /** Describes a value by its size alone. */
    public static String size(int bytes) {
        return "(" + bytes + " bytes)";
    }

    private static String orSize(byte[] value, Function<byte[], String> text) {
        try {
            return text.apply(value);
        } catch (RuntimeException notDecoded) {
            return size(value.length);
        }
    }
}
