package io.dynamo.spring;

import io.dynamo.api.document.Document;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * The content of a session, and its place in a document.
 *
 * @param timeout how long the session lives after an access; negative for ever
 * @param user the hash of the name under which the session is indexed; empty for none
 * @param attributes the encoded values by name
 */
record SessionState(Instant created, Instant accessed, Duration timeout, String user, Map<String, String> attributes) {
    private static final String CREATED = "/created";
    private static final String ACCESSED = "/accessed";
    private static final String TIMEOUT = "/timeout";
    private static final String USER = "/user";
    private static final String ATTRIBUTES = "/attributes";

    /** Returns the state in a document; empty if the document has no creation time, and so holds no session. */
    static Optional<SessionState> in(Document document) {
        Map<String, String> attributes = new LinkedHashMap<>();
        for (String name : document.children(ATTRIBUTES)) {
            text(document, Document.path(ATTRIBUTES, name)).ifPresent(value -> attributes.put(name, value));
        }
        return text(document, CREATED)
                .map(created -> new SessionState(
                        Instant.parse(created),
                        Instant.parse(text(document, ACCESSED).orElseThrow()),
                        Duration.parse(text(document, TIMEOUT).orElseThrow()),
                        text(document, USER).orElse(""),
                        attributes));
    }

    SessionState withoutAttributes() {
        return new SessionState(created, accessed, timeout, user, Map.of());
    }

    /** Returns the state to store. Spring copies the id into saved requests and the details of a login. */
    SessionState hiding(String id) {
        return masked(id, true);
    }

    SessionState revealing(String id) {
        return masked(id, false);
    }

    private SessionState masked(String id, boolean isHiding) {
        Map<String, String> masked = new LinkedHashMap<>();
        attributes.forEach((name, value) ->
                masked.put(SessionIds.mask(name, id, isHiding), SessionIds.maskEncoded(value, id, isHiding)));
        return new SessionState(created, accessed, timeout, user, masked);
    }

    /** An entry of the index lives for two timeouts, and is renewed once in each period of one timeout. */
    boolean sharesIndexEntry(SessionState other) {
        long period = timeout.isNegative() ? Long.MAX_VALUE : Math.max(1, timeout.toSeconds());
        return user.equals(other.user)
                && timeout.equals(other.timeout)
                && accessed.getEpochSecond() / period == other.accessed.getEpochSecond() / period;
    }

    /**
     * Returns this state with the changes that one request has made, from {@code before} to {@code after}.
     *
     * @param mayWrite gets the name of a changed attribute, and whether this state has it
     */
    SessionState with(SessionState before, SessionState after, BiPredicate<String, Boolean> mayWrite) {
        Map<String, String> changed = new LinkedHashMap<>(attributes);
        changed.keySet().removeIf(name -> before.attributes.containsKey(name) && !after.attributes.containsKey(name));
        after.attributes.forEach((name, value) -> {
            if (!value.equals(before.attributes.get(name)) && mayWrite.test(name, attributes.containsKey(name))) {
                changed.put(name, value);
            }
        });
        return new SessionState(
                created,
                after.accessed.isAfter(accessed) ? after.accessed : accessed,
                after.timeout.equals(before.timeout) ? timeout : after.timeout,
                after.user.equals(before.user) ? user : after.user,
                changed);
    }

    /** Changes only the paths that differ, so that concurrent changes of the others survive. */
    Document writeTo(Document document) {
        document = set(document, CREATED, created);
        document = set(document, ACCESSED, accessed);
        document = set(document, TIMEOUT, timeout);
        document = set(document, USER, user);
        for (String name : document.children(ATTRIBUTES)) {
            if (!attributes.containsKey(name)) {
                document = document.remove(Document.path(ATTRIBUTES, name));
            }
        }
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            document = set(document, Document.path(ATTRIBUTES, attribute.getKey()), attribute.getValue());
        }
        return document;
    }

    /** The values are JSON strings. Times and Base64 need no escapes. */
    private static Document set(Document document, String path, Object value) {
        String json = "\"" + value + "\"";
        return document.get(path).equals(Optional.of(json)) ? document : document.set(path, json);
    }

    private static Optional<String> text(Document document, String path) {
        return document.get(path).map(json -> json.substring(1, json.length() - 1));
    }
}
