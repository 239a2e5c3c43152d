package io.dynamo.json;

import io.dynamo.api.document.Document;
import io.dynamo.spi.JsonDocuments;

/**
 * Applies JSON changes on behalf of clients in other languages. Transports load this class as a service; applications
 * do not call it.
 */
public final class JsonPatches implements JsonDocuments {
    /** Called by the service loader. */
    public JsonPatches() {}

    @Override
    public String show(Document document) {
        return Json.of(document);
    }

    @Override
    public Patch patch(Document document, int valueBytesMax, long millis) {
        return new JsonPatch(document, valueBytesMax, millis);
    }
}
