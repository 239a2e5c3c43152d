package io.dynamo.core.versioning;

import java.util.List;

/** Identifies the versions that belong to one write that was retried at another coordinator. */
final class Retries {

    private Retries() {}

    /**
     * Replaces all versions of a write once one of them is replaced. There are two if a write was retried at another
     * coordinator: one of the first attempt, and one with the dot that all retries share. That dot identifies a copy of
     * the first attempt, however late it arrives (ADR 0003).
     */
    static void replaceTogether(CausalContext seen, List<Version> before, List<Version> kept) {
        if (!seen.hasRetries()) {
            return;
        }
        kept.removeIf(version -> version.isRetry()
                && before.stream()
                        .anyMatch(old -> old.writeId().equals(version.writeId()) && !hasDot(kept, old.dot())));
        List<Version> retries = kept.stream().filter(Version::isRetry).toList();
        kept.removeIf(version -> !version.isRetry()
                && seen.contains(Dot.ofRetry(version.writeId()))
                && !hasDot(retries, Dot.ofRetry(version.writeId())));
    }

    static boolean hasDot(List<Version> versions, Dot dot) {
        return versions.stream().anyMatch(version -> version.dot().equals(dot));
    }
}
