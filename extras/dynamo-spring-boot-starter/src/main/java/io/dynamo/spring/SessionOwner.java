package io.dynamo.spring;

import io.dynamo.api.document.Document;

/**
 * Decides which sessions of a store belong to this application. Others are invisible to it, by id and by user.
 *
 * <p>A session names its owner: the hash of an application's name, or all applications that have chosen the store
 * explicitly. A session without an owner goes to the first application that saves it.
 */
final class SessionOwner {
    private static final String PATH = "/owner";
    private static final String SHARED = "shared";

    private final String application;
    private final String written;

    private SessionOwner(String name, boolean isShared) {
        application = SessionIds.hash(name);
        written = isShared ? SHARED : application;
    }

    static SessionOwner alone(String application) {
        return new SessionOwner(application, /* isShared= */ false);
    }

    /** Returns an owner that also keeps the sessions which it has created before it began to share. */
    static SessionOwner sharing(String application) {
        return new SessionOwner(application, /* isShared= */ true);
    }

    boolean owns(Document session) {
        String owner = SessionState.text(session, PATH).orElse(written);
        return owner.equals(written) || owner.equals(application);
    }

    Document claim(Document session) {
        return SessionState.set(session, PATH, written);
    }
}
