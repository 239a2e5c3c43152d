package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.FaultKind;
import java.util.Locale;

/** One planned step of a simulation. All its random details are drawn from its number. */
sealed interface Step {

    /** Returns the number of the step, which does not change when other steps are removed. */
    int number();

    /** Returns the step in words. */
    String describe();

    /** The kinds of operations. */
    enum Verb {
        GET,
        /** Writes without a context. */
        BLIND_PUT,
        /** Writes with the last context that this client has, however old. */
        PUT,
        /** Deletes with the same context as a put. */
        DELETE,
        /** Reads the key, and writes with the returned context. */
        UPDATE
    }

    /** An operation of a client. It begins at its time, or as soon as the client's previous operation is done. */
    record Operation(int number, int client, Verb verb, String store, String key, long atNanos) implements Step {

        Operation with(Verb other) {
            return new Operation(number, client, other, store, key, atNanos);
        }

        @Override
        public String describe() {
            return "step " + number + ": client-" + client + " at " + atNanos / 1_000_000 + " ms, "
                    + verb.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + store + "/" + key;
        }
    }

    /** A fault with its start time and duration. */
    record Fault(int number, FaultKind kind, long atNanos, long lastsNanos) implements Step {
        @Override
        public String describe() {
            return "step " + number + ": fault at " + atNanos / 1_000_000 + " ms, "
                    + kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " for "
                    + lastsNanos / 1_000_000 + " ms";
        }
    }
}
