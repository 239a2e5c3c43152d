package io.dynamo.core.versioning;

import java.util.List;

/**
 * Treats the two versions of a retried write as one. A write that was retried at another coordinator may have one
 * version from its first attempt, and one with the dot (version id) that all its retries share ({@link Dot#ofRetry}).
 * When either is overwritten, the other must go too, or it would survive as a sibling (ADR 0003).
 */
final class Retries {

    private Retries() {}

    /**
     * Removes from {@code kept}, the survivors of a write or merge, each version whose other attempt was overwritten.
     * {@code before} holds the versions before that write or merge, and {@code seen} is the context after it.
     */
    static void removeOverwrittenAttempts(CausalContext seen, List<Version> before, List<Version> kept) {
        if (!seen.hasRetries()) {
            return;
        }
        // Remove a retry if its first attempt has just been overwritten. All retries share one dot, which is still in
        // kept, so a version with the same write id whose dot is gone can only be the first attempt.
        kept.removeIf(version -> version.isRetry()
                && before.stream()
                        .anyMatch(old -> old.writeId().equals(version.writeId()) && !hasDot(kept, old.dot())));
        List<Version> retries = kept.stream().filter(Version::isRetry).toList();
        // Remove a first attempt, however late it arrives, if its retry was seen and is no longer live.
        kept.removeIf(version -> !version.isRetry()
                && seen.contains(Dot.ofRetry(version.writeId()))
                && !hasDot(retries, Dot.ofRetry(version.writeId())));
    }

    static boolean hasDot(List<Version> versions, Dot dot) {
        return versions.stream().anyMatch(version -> version.dot().equals(dot));
    }
}
