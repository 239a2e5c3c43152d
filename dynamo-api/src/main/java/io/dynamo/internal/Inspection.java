package io.dynamo.internal;

import java.util.concurrent.CompletableFuture;

/** Asks single members about their own state, for the dashboard (ADR 0052). The admin of a node or a client implements it. */
public interface Inspection {

    /**
     * Asks a member. Thread: any; does not block.
     *
     * @return the answer; fails if the member refuses, or is silent for about two seconds. May not complete if the node
     *     or client is closed meanwhile
     */
    <A> CompletableFuture<A> ask(String member, Question<A> question);
}
