package io.dynamo.json;

import io.dynamo.api.document.Document;
import io.dynamo.spi.JsonDocuments;

/** Applies the changes of clients in other languages. Applications do not call it: a transport finds it as a service. */
public final class JsonPatches implements JsonDocuments {
    /** Called by the service loader. */
    public JsonPatches() {}

    @Override
    public String show(Document document) {
        return Json.of(document);
    }

    @Override
    public Patch patch(Document document, int valueBytesMax) {
        return new JsonPatch(document, valueBytesMax);
    }
}
