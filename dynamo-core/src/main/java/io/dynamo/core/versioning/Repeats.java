package io.dynamo.core.versioning;

import java.util.List;

/** Identifies the versions that belong to one write that was repeated at another coordinator. */
final class Repeats {

    private Repeats() {}

    /**
     * Replaces all versions of a write once one of them is replaced. There are two if a write was repeated at another
     * coordinator: one of the first attempt, and one with the dot that all repeats share. That dot identifies a copy of
     * the first attempt, however late it arrives (ADR 0003).
     */
    static void replaceTogether(CausalContext seen, List<Version> before, List<Version> kept) {
        if (!seen.hasRepeats()) {
            return;
        }
        kept.removeIf(version -> version.isRepeat()
                && before.stream()
                        .anyMatch(old -> old.writeId().equals(version.writeId()) && !hasDot(kept, old.dot())));
        List<Version> repeats = kept.stream().filter(Version::isRepeat).toList();
        kept.removeIf(version -> !version.isRepeat()
                && seen.contains(Dot.ofRepeat(version.writeId()))
                && !hasDot(repeats, Dot.ofRepeat(version.writeId())));
    }

    static boolean hasDot(List<Version> versions, Dot dot) {
        return versions.stream().anyMatch(version -> version.dot().equals(dot));
    }
}
