package io.dynamo.json;

import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import io.dynamo.internal.Dependency;
import io.dynamo.json.internal.jackson.JsonCodec;
import io.dynamo.json.internal.mapping.StoredForm;
import java.util.Objects;

/** Converts values and documents to JSON. */
public final class Json {
    private Json() {}

    /**
     * Returns a JSON codec for an ordinary store, in which each write replaces the whole value. The codec sorts
     * property names and set elements, so that equal values encode to equal bytes. It honours Jackson 3's annotations
     * and ignores unknown properties, but {@code JsonInclude} leaves out only nulls. Nothing is merged, so {@link Sum} and {@link Id} apply only in {@link Records}.
     *
     * <p>It stores the fields of a class, including private and final ones, unless they are {@code transient}. It calls
     * a getter or setter only if a Jackson annotation asks for it. Encoding throws {@link IllegalArgumentException} for
     * a value that would be read back differently. Examples are a subclass of a type that is not sealed, a set with a
     * comparator, a {@code Timestamp} with nanoseconds, and a record in a field whose type is {@code Object} or an
     * unbound type variable. Decoding fails for a number that its field would alter, such as 200 in a {@code byte}.
     *
     * @param type a record, a sealed type, or any other class that Jackson can read and write
     * @return the same object for the same class
     * @throws IllegalArgumentException if two subtypes have the same stored name,
     *     if an annotation of Jackson 2's databind lacks its twin of Jackson 3, or if {@link StoredAs} or {@link Whole}
     *     is on a field that is not a record component
     */
    @SuppressWarnings("unchecked") // it decodes this type
    public static <V> Codec<V> codec(Class<V> type) {
        Dependency.JACKSON.check(Json.class);
        return (Codec<V>) JsonCodec.of(Objects.requireNonNull(type, "type"));
    }

    /**
     * Renders a document as a JSON object, without needing the class that wrote it. Lists and sets become arrays, and
     * sums become numbers.
     *
     * @return one line, with names sorted
     */
    public static String of(Document document) {
        Dependency.JACKSON.check(Json.class);
        return StoredForm.json(document);
    }
}
