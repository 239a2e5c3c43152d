package io.dynamo.json.internal;

import io.dynamo.api.document.Document;
import io.dynamo.internal.JsonDocuments;
import io.dynamo.json.Json;

/** Renders documents as JSON for the dashboard, which loads it as a service. Applications call {@link Json#of}. */
public final class DocumentRenderer implements JsonDocuments {
    /** Called by the service loader. */
    public DocumentRenderer() {}

    @Override
    public String show(Document document) {
        return Json.of(document);
    }
}
