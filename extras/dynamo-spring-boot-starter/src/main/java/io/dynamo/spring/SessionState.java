package io.dynamo.spring;

import io.dynamo.api.Option;
import io.dynamo.api.document.Document;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * The content of an HTTP session, with its conversion to and from a {@link Document}.
 *
 * @param timeout how long the session lives after an access; zero or negative if it never expires
 * @param user the hash of the user name, under which an index lists the session; empty if nobody is logged in
 * @param attributes the encoded values by name
 */
record SessionState(Instant created, Instant accessed, Duration timeout, String user, Map<String, String> attributes) {
    /** The attribute in which Spring Security keeps the login. */
    static final String SECURITY_CONTEXT = "SPRING_SECURITY_CONTEXT";

    /** The attribute in which {@link BackChannelLogout} keeps the identifiers of a login. Applications do not see it. */
    static final String PROVIDER_LOGIN = "io.dynamo.spring.providerLogin";

    private static final Duration CLOCK_SKEW_MARGIN = Duration.ofMinutes(1);

    /** The longest lifetime that stores allow. Applications express "forever" as {@code Integer.MAX_VALUE} seconds. */
    private static final int LIFETIME_DAYS_MAX = 3_600;

    private static final String CREATED = "/created";
    private static final String ACCESSED = "/accessed";
    private static final String TIMEOUT = "/timeout";
    private static final String USER = "/user";
    private static final String ATTRIBUTES = "/attributes";

    /** Returns the state in a document; empty if the document has no creation time, and so holds no session. */
    static Optional<SessionState> readFrom(Document document) {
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

    static boolean isEndless(Duration timeout) {
        return timeout.isNegative() || timeout.isZero();
    }

    /** Returns the option that keeps a document for at least a timeout, or a multiple of one. */
    static Option expiry(Duration life) {
        return isEndless(life) || life.toDays() > LIFETIME_DAYS_MAX
                ? Option.neverExpires()
                : Option.expiresAfter(life.plus(CLOCK_SKEW_MARGIN));
    }

    Instant expiresAt() {
        return isEndless(timeout) ? Instant.MAX : accessed.plus(timeout);
    }

    SessionState withoutAttributes() {
        return new SessionState(created, accessed, timeout, user, Map.of());
    }

    /** Replaces the session id, which Spring copies into some attributes, with a mask, so that it is never stored. */
    SessionState withIdMasked(String id) {
        return masked(id, /* isHiding= */ true);
    }

    SessionState withIdUnmasked(String id) {
        return masked(id, /* isHiding= */ false);
    }

    private SessionState masked(String id, boolean isHiding) {
        Map<String, String> masked = new LinkedHashMap<>();
        attributes.forEach((name, value) ->
                masked.put(SessionIds.mask(name, id, isHiding), SessionIds.maskEncoded(value, id, isHiding)));
        return new SessionState(created, accessed, timeout, user, masked);
    }

    /**
     * Returns whether the entry in the user's session index that was written for {@code other} also covers this state.
     * Time is divided into periods of one timeout, and the first access in each period renews the entry. The entry
     * lives for two timeouts, so it outlasts a session that is last accessed at the end of that period.
     */
    boolean sharesIndexEntry(SessionState other) {
        long period = isEndless(timeout) ? Long.MAX_VALUE : Math.max(1, timeout.toSeconds());
        return user.equals(other.user)
                && Objects.equals(attributes.get(SECURITY_CONTEXT), other.attributes.get(SECURITY_CONTEXT))
                && Objects.equals(attributes.get(PROVIDER_LOGIN), other.attributes.get(PROVIDER_LOGIN))
                && timeout.equals(other.timeout)
                && accessed.getEpochSecond() / period == other.accessed.getEpochSecond() / period;
    }

    /**
     * Returns this state with the changes that one request has made, from {@code before} to {@code after}.
     *
     * @param mayWrite decides whether to apply a changed attribute, given its name and whether this state has it
     */
    SessionState withChanges(SessionState before, SessionState after, BiPredicate<String, Boolean> mayWrite) {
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

    /** Sets a path to a JSON string, unless it has that value already. Times and Base64 need no escaping. */
    static Document set(Document document, String path, Object value) {
        String json = "\"" + value + "\"";
        return document.get(path).equals(Optional.of(json)) ? document : document.set(path, json);
    }

    static Optional<String> text(Document document, String path) {
        return document.get(path).map(json -> json.substring(1, json.length() - 1));
    }
}
