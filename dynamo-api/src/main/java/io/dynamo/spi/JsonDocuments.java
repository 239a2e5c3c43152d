package io.dynamo.spi;

import io.dynamo.api.document.Document;

/**
 * Shows and changes documents as JSON, for a transport that serves clients in other languages. The module
 * {@code dynamo-json} provides it to {@link java.util.ServiceLoader}, so that no other module needs a JSON library.
 *
 * <p>Thread: any. Errors: {@link IllegalArgumentException} if a path or a text is malformed, or a change does not fit
 * what the document has at its path.
 */
public interface JsonDocuments {

    /** {@return the document as a JSON object} */
    String show(Document document);

    /** Replaces what is at a path. The members of an object merge one by one; an array is one value. */
    Document set(Document document, String path, String json);

    /** Adds an element to the set at a path, which is created if it is missing. */
    Document addElement(Document document, String path, String json);

    /** Removes an element from the set at a path, if it is there. */
    Document removeElement(Document document, String path, String json);

    /** Adds to the whole number at a path, which is 0 if it is missing. */
    Document increment(Document document, String path, long amount);
}
