package io.dynamo.spring;

import io.dynamo.api.document.Document;

/**
 * Decides which sessions of a store belong to this application. Others are invisible to it, by id and by user.
 *
 * <p>A session names the application that has saved it last, and says whether that one shares its sessions. All instances
 * of an application therefore accept it while a rollout turns sharing on or off. A session without an owner goes to the
 * first application that saves it.
 *
 * @param application the hash of the application's name
 * @param isSharing whether the application has named its store
 */
record SessionOwner(String application, boolean isSharing) {
    private static final String OWNER = "/owner";
    private static final String SHARED = "/shared";

    static SessionOwner alone(String name) {
        return new SessionOwner(SessionIds.hash(name), /* isSharing= */ false);
    }

    static SessionOwner sharing(String name) {
        return new SessionOwner(SessionIds.hash(name), /* isSharing= */ true);
    }

    boolean owns(Document session) {
        return SessionState.text(session, OWNER).orElse(application).equals(application)
                || (isSharing && isShared(session));
    }

    Document claim(Document session) {
        Document owned = SessionState.set(session, OWNER, application);
        return isSharing == isShared(session) ? owned : isSharing ? owned.set(SHARED, "true") : owned.remove(SHARED);
    }

    private static boolean isShared(Document session) {
        return session.get(SHARED).isPresent();
    }
}
