package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Shows the tests of the public package how classes are mapped, and in which form their parts are stored. */
public final class MappingAccess {
    public static final String SET = StoredForm.SET;
    public static final String ELEMENT = StoredForm.ELEMENT;

    private MappingAccess() {}

    /** Throws if the class cannot be mapped. */
    public static void check(Class<? extends Record> type) {
        Shapes.of(type);
    }

    public static JsonNode parse(String text) {
        return StoredForm.parse(text);
    }

    public static String undeclaredText(JsonNode value) {
        return StoredForm.undeclaredText(value);
    }

    public static boolean isList(Document document, String path) {
        return StoredList.isList(StoredNode.of(document, path));
    }

    public static boolean isSet(Document document, String path) {
        return StoredForm.isSet(StoredNode.of(document, path));
    }

    public static @Nullable String idOfList(Document document, String path) {
        return StoredNode.of(document, path).list().id();
    }
}
