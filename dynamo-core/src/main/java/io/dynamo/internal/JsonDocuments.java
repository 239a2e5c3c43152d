package io.dynamo.internal;

import io.dynamo.api.document.Document;

/**
 * Renders documents as JSON, so that the dashboard can show records. The module {@code dynamo-json} provides the
 * implementation through {@link java.util.ServiceLoader}, which keeps it optional. Implementations are thread-safe.
 */
public interface JsonDocuments {

    /** {@return the document as a JSON object} */
    String show(Document document);
}
