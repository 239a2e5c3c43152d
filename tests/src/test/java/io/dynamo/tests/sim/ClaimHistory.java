package io.dynamo.tests.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Records the calls of {@link io.dynamo.api.Claims} in true time, and checks them. The calls of one owner do not overlap.
 *
 * <p>From the calls, it derives when each owner <em>must</em> hold a key, and when it <em>may</em>. {@code OWNERS} is
 * violated if two owners must hold a key at once, or a call denies such an owner. {@code PHANTOM} is violated if a call
 * finds an owner that cannot hold the key, for example because it has released it.
 */
final class ClaimHistory {
    static final long NEVER = Long.MAX_VALUE / 4;

    enum Method {
        CLAIM,
        OWNER,
        RELEASE
    }

    enum Result {
        /** The call has succeeded, and a claim has returned true. */
        DONE,
        /** A claim has returned false. */
        TAKEN,
        NOT_APPLIED,
        UNKNOWN
    }

    /**
     * One finished or abandoned call. Times are in nanoseconds.
     *
     * @param owner the argument, or the result of {@link Method#OWNER}, which is empty for a free key
     */
    record Call(Method method, String owner, long lifetime, long start, long end, Result result) {
        boolean isAnswered() {
            return result == Result.DONE || result == Result.TAKEN;
        }

        /** Returns whether the call shows that its owner held the key. */
        boolean showsOwner() {
            return result == Result.DONE && method != Method.RELEASE && !owner.isEmpty();
        }

        @Override
        public String toString() {
            return start / 1_000_000 + ".." + end / 1_000_000 + " ms: " + method + " " + owner
                    + (lifetime == NEVER ? "" : " for " + lifetime / 1_000_000 + " ms") + " " + result;
        }
    }

    private final Map<String, List<Call>> callsByKey = new TreeMap<>();
    private final long graceNanos;

    /** {@code graceNanos} is the longest time for which a claim may outlive its lifetime. */
    ClaimHistory(long graceNanos) {
        this.graceNanos = graceNanos;
    }

    void add(String key, Call call) {
        callsByKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(call);
    }

    List<String> keys() {
        return List.copyOf(callsByKey.keySet());
    }

    List<String> violations() {
        List<String> violations = new ArrayList<>();
        callsByKey.forEach((key, calls) -> {
            for (Call call : calls) {
                if (call.showsOwner()) {
                    long until = mustHoldUntil(calls, call);
                    calls.stream()
                            .filter(other -> call.end <= other.end && other.end < until)
                            .filter(other -> denies(other, call) || overlaps(calls, other, call))
                            .forEach(other -> violations.add("OWNERS of " + key + ": " + other + ", after " + call));
                }
                if (isPhantom(calls, call)) {
                    violations.add("PHANTOM owner of " + key + ": " + call);
                }
            }
        });
        return violations;
    }

    String timelines() {
        StringBuilder text = new StringBuilder();
        callsByKey.forEach((key, calls) ->
                calls.forEach(call -> text.append(key).append(' ').append(call).append('\n')));
        return text.toString();
    }

    /** Returns until when the owner that a call has shown must hold the key. */
    private static long mustHoldUntil(List<Call> calls, Call shown) {
        // A read does not show which of the owner's claims it has found.
        Stream<Call> claims = shown.method == Method.CLAIM ? Stream.of(shown) : of(calls, Method.CLAIM, shown.owner);
        long expiry =
                claims.mapToLong(claim -> claim.start + claim.lifetime).min().orElse(0);
        return of(calls, Method.RELEASE, shown.owner)
                .filter(release -> release.result != Result.NOT_APPLIED)
                .filter(release -> shown.method == Method.OWNER || release.start >= shown.end)
                .mapToLong(Call::start)
                .reduce(expiry, Math::min);
    }

    /** Returns whether a call contradicts the owner that an earlier one has shown, and that still holds the key. */
    private static boolean denies(Call call, Call shown) {
        if (call.method == Method.RELEASE || !call.isAnswered()) {
            return false;
        }
        boolean isDenied = call.owner.equals(shown.owner) == (call.result == Result.TAKEN);
        return isDenied && call.start >= shown.end;
    }

    /** Returns whether a call shows another owner that still holds the key when the call ends. */
    private static boolean overlaps(List<Call> calls, Call call, Call shown) {
        return call.showsOwner() && !call.owner.equals(shown.owner) && mustHoldUntil(calls, call) > call.end;
    }

    private boolean isPhantom(List<Call> calls, Call call) {
        Stream<Call> claims = calls.stream().filter(claim -> claim.method == Method.CLAIM);
        if (call.result == Result.TAKEN) {
            return claims.noneMatch(claim -> !claim.owner.equals(call.owner) && mayHoldDuring(calls, claim, call));
        }
        return call.method == Method.OWNER
                && call.showsOwner()
                && claims.noneMatch(claim -> claim.owner.equals(call.owner) && mayHoldDuring(calls, claim, call));
    }

    private boolean mayHoldDuring(List<Call> calls, Call claim, Call during) {
        long until = calls.stream()
                .filter(call -> isOverAfter(claim, call))
                .mapToLong(Call::end)
                .reduce(claim.end + claim.lifetime + graceNanos, Math::min);
        return claim.result != Result.NOT_APPLIED && claim.start <= during.end && during.start <= until;
    }

    /** Returns whether a call shows that a claim is over, so that it must never come back. */
    private static boolean isOverAfter(Call claim, Call call) {
        if (call.owner.equals(claim.owner)) {
            return call.end >= claim.end && call.result == (call.method == Method.RELEASE ? Result.DONE : Result.TAKEN);
        }
        return call.start > claim.end && call.method != Method.RELEASE && call.result == Result.DONE;
    }

    private static Stream<Call> of(List<Call> calls, Method method, String owner) {
        return calls.stream().filter(call -> call.method == method && call.owner.equals(owner));
    }
}
