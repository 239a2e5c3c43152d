package io.dynamo.spi;

import io.dynamo.api.document.Document;

/**
 * Renders and modifies documents as JSON, for a transport that serves clients in other languages. The module
 * {@code dynamo-json} provides it to {@link java.util.ServiceLoader}, so that no other module needs a JSON library.
 *
 * <p>Implementations are thread-safe. Methods throw {@link IllegalArgumentException} if a path or a text is malformed,
 * or a change is incompatible with the value at its path.
 */
public interface JsonDocuments {

    /** {@return the document as a JSON object} */
    String show(Document document);

    /**
     * Starts a patch. Its total cost is linear in the size of the changes and the document.
     *
     * @param valueBytesMax {@code limits.value}, which also bounds the paths and values that the changes write
     */
    Patch patch(Document document, int valueBytesMax);

    /** Collects the changes of one request. Not thread-safe. */
    interface Patch {
        /**
         * Replaces the content at a path. The members of an object are merged individually, whereas an array is a
         * single value.
         */
        void set(String path, String json);

        /** Removes the content at a path. */
        void remove(String path);

        /** Adds an element to the set at a path, which is created if it is missing. */
        void addElement(String path, String json);

        /** Removes an element from the set at a path, if it is there. */
        void removeElement(String path, String json);

        /** Adds to the integer at a path, which is 0 if it is missing. */
        void increment(String path, long amount);

        /** {@return the changed document} */
        Document document();

        /** {@return the changed document as a JSON object} Throws if that is too long for a client. */
        String show();
    }
}
