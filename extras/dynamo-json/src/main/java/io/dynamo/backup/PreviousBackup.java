package io.dynamo.backup;

import io.dynamo.api.DynamoException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps the file that a backup would replace, if it may be the only copy of keys that the cluster has lost. */
final class PreviousBackup {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private PreviousBackup() {}

    /** Refuses to put a backup with a prefix in the place of a file that covers more keys, or may do so. */
    static void checkReplaceable(Path file, String prefix) throws IOException {
        if (prefix.isEmpty() || !Files.exists(file) || Files.size(file) == 0) {
            return;
        }
        String covered = BackupReader.prefixOf(file);
        if (!covered.startsWith(prefix)) {
            throw new IllegalArgumentException(DynamoException.escape(file + " is a backup of "
                    + (covered.isEmpty() ? "all keys" : "the prefix " + covered) + ", which one of the prefix " + prefix
                    + " must not replace: choose another file"));
        }
    }

    /**
     * Renames the file if a store has lost more than a quarter of its keys since, and returns the new path.
     *
     * @param currentKeys the number of keys of each store in the new backup
     */
    static Optional<Path> keepIfNeeded(Path file, Map<String, Long> currentKeys, Instant now) throws IOException {
        if (!Files.exists(file) || !mayHaveLostKeys(file, currentKeys, now)) {
            return Optional.empty();
        }
        String time = TIME.format(Files.getLastModifiedTime(file).toInstant());
        Path kept = file.resolveSibling("kept-" + time + "-" + file.getFileName());
        for (int i = 2; Files.exists(kept); i++) {
            kept = file.resolveSibling("kept-" + time + "-" + i + "-" + file.getFileName());
        }
        return Optional.of(Files.move(file, kept));
    }

    private static boolean mayHaveLostKeys(Path file, Map<String, Long> currentKeys, Instant now) throws IOException {
        if (!Files.isReadable(file)) {
            return true;
        }
        Map<String, Long> keys = new TreeMap<>();
        try (InputStream content = Files.newInputStream(file);
                BackupReader reader =
                        new BackupReader(file, content, /* skipsVerification= */ true, /* bytesMax= */ 0)) {
            try {
                for (SavedKey saved = reader.next(); saved != null; saved = reader.next()) {
                    if (!saved.asOf(now).values().isEmpty()
                            && 3 * keys.merge(saved.store(), 1L, Long::sum)
                                    > 4 * currentKeys.getOrDefault(saved.store(), 0L)) {
                        return true;
                    }
                }
                return false;
            } catch (IOException e) {
                Pace.stopIfInterrupted();
                return reader.isGzip(); // a newer release or a larger heap may be able to read it
            }
        }
    }
}
