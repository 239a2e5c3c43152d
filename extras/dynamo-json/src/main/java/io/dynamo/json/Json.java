package io.dynamo.json;

import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import java.util.Objects;
import tools.jackson.databind.json.JsonMapper;

/** Converts values and documents to JSON. */
public final class Json {
    private static final JsonMapper ANNOTATED = Jackson.builder().build();

    private static final ClassValue<Codec<?>> CODECS = new ClassValue<>() {
        @Override
        protected Codec<?> computeValue(Class<?> type) {
            return Codec.<Object>of(
                    value -> ANNOTATED.writeValueAsBytes(ANNOTATED.valueToTree(value)),
                    bytes -> ANNOTATED.readValue(bytes, type));
        }
    };

    private Json() {}

    /**
     * Returns a codec for an ordinary store, whose values are replaced whole. It sorts names and sets, so that equal
     * values have equal bytes. It obeys Jackson's annotations, and skips fields that the class does not have.
     *
     * @param type a record, or any other class that Jackson can read and write
     * @return the same object for the same class
     */
    @SuppressWarnings("unchecked") // it decodes this type
    public static <V> Codec<V> codec(Class<V> type) {
        return (Codec<V>) CODECS.get(Objects.requireNonNull(type, "type"));
    }

    /**
     * Shows a document as a JSON object, without the class that wrote it. A set is an array, and a sum a number. Fields
     * that no update has changed from the initial record are absent.
     *
     * @return one line, with names sorted
     */
    public static String of(Document document) {
        return Jackson.text(StoredForm.read(document, ""));
    }
}
