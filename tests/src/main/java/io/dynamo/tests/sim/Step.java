package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.FaultKind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** One planned step of a simulation. All its random details are drawn from its number. */
sealed interface Step {

    /** Returns the number of the step, which does not change when other steps are removed. */
    int number();

    /** Returns the step in words. */
    String describe();

    /** Returns the same step on other keys. */
    default Step withKeys(UnaryOperator<String> rename) {
        return this;
    }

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

        Operation at(long otherNanos) {
            return new Operation(number, client, verb, store, key, otherNanos);
        }

        @Override
        public Step withKeys(UnaryOperator<String> rename) {
            return new Operation(number, client, verb, store, rename.apply(key), atNanos);
        }

        Operation with(Verb other) {
            return new Operation(number, client, other, store, key, atNanos);
        }

        @Override
        public String describe() {
            return "step " + number + ": client-" + client + " at " + atNanos / 1_000_000 + " ms, "
                    + verb.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + store + "/" + key;
        }
    }

    /** The methods that the application calls. */
    enum Method {
        GET,
        UPDATE,
        UPDATE_IF_PRESENT,
        PUT,
        DELETE,
        PUT_ALL,
        GET_ALL,
        SCAN;

        boolean storesValue() {
            return this == UPDATE || this == UPDATE_IF_PRESENT || this == PUT || this == PUT_ALL;
        }

        Optional<Feature> feature() {
            return switch (this) {
                case PUT -> Optional.of(Feature.PUT);
                case DELETE -> Optional.of(Feature.DELETES);
                case PUT_ALL, GET_ALL, SCAN -> Optional.of(Feature.BULK);
                default -> Optional.empty();
            };
        }
    }

    /**
     * A call of the application. It waits for no other call. A lifetime of 0 leaves the expiry to the method.
     *
     * @param crowd the calls of a store with the same number go through the same node; 0 for none
     */
    record Call(
            int number, Method method, String store, List<String> keys, long lifetimeMillis, long atNanos, int crowd)
            implements Step {
        Call(int number, Method method, String store, List<String> keys, long lifetimeMillis, long atNanos) {
            this(number, method, store, keys, lifetimeMillis, atNanos, /* crowd= */ 0);
        }

        @Override
        public Step withKeys(UnaryOperator<String> rename) {
            return new Call(number, method, store, keys.stream().map(rename).toList(), lifetimeMillis, atNanos, crowd);
        }

        /** Returns a number that selects the options, which the calls of a crowd have in common. */
        int variant() {
            return crowd == 0 ? number : crowd;
        }

        String action() {
            return method.name().toLowerCase(Locale.ROOT).replace('_', ' ')
                    + (lifetimeMillis == 0 ? "" : " for " + lifetimeMillis + " ms");
        }

        @Override
        public String describe() {
            return "step " + number + ": the application at " + atNanos / 1_000_000 + " ms, " + store + "/" + keys + " "
                    + action();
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
