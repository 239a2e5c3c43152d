package io.dynamo.core.versioning;

import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the documents whose expiry a fallback cannot judge (ADR 0029). An update that finds no value takes the store's
 * default lifetime. On fallbacks that is a guess, because the primaries may have a value that lives longer. So a later
 * write there leaves such a document in place when it seems to have expired, and {@link SiblingExpiry} decides after
 * the handoff.
 */
public final class GuessedExpiry {
    private GuessedExpiry() {}

    /**
     * Returns {@code remaining} with the documents that the write has found expired by a guess.
     *
     * @param stored the versions of a fallback before the write
     * @param remaining those that would otherwise stay; its context must cover {@code stored}
     */
    public static VersionSet keep(VersionSet stored, WriteCommand write, VersionSet remaining) {
        Lifetime next = write.lifetime();
        if (write.value() == null || next.isCutShort()) {
            return remaining;
        }
        List<Version> kept = new ArrayList<>(remaining.versions());
        for (Version old : stored.versions()) {
            if (old.lifetime().isGuessed()
                    && old.isExpiredAt(next.beganMillis())
                    && StoredDocuments.isDocument(old.content())
                    && kept.stream().noneMatch(one -> one.dot().equals(old.dot()))) {
                kept.add(old);
            }
        }
        return kept.size() == remaining.versions().size() ? remaining : VersionSet.of(remaining.context(), kept);
    }
}
