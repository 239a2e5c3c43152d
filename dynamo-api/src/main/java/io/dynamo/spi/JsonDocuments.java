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
     * @param millis the time since the Unix epoch, which orders concurrent appends to a list
     */
    Patch patch(Document document, int valueBytesMax, long millis);

    /** Collects the changes of one request. A path names an element of a list by its id. Not thread-safe. */
    interface Patch {
        /**
         * Replaces the content at a path. The members of an object are merged individually, whereas an array is a
         * single value, unless the path has a list.
         */
        void set(String path, String json);

        /** Removes the content at a path. */
        void remove(String path);

        /** Adds an element to the set or the end of the list at a path. A missing path becomes a set. */
        void addElement(String path, String json);

        /** Removes the elements with this value or id from the set or list at a path. */
        void removeElement(String path, String json);

        /**
         * Creates a list at a path, or converts the array or set that is there.
         *
         * @param idField the member that identifies an element; empty if its value does
         */
        void ensureList(String path, String idField);

        /** Adds to the integer at a path, which is 0 if it is missing. */
        void increment(String path, long amount);

        /** {@return the changed document} */
        Document document();

        /** {@return the changed document as a JSON object} Throws if that is too long for a client. */
        String show();
    }
}
