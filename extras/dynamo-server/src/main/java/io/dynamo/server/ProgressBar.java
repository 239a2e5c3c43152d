package io.dynamo.server;

import io.dynamo.backup.Progress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Shows progress as a bar on a terminal, or else as a log line every few seconds. It starts after half a second. */
final class ProgressBar implements Consumer<Progress>, AutoCloseable {
    private static final int BAR_WIDTH = 20;
    private static final int COLUMNS = 79;
    private static final Duration TERMINAL_PERIOD = Duration.ofMillis(200);
    private static final Duration LOG_PERIOD = Duration.ofSeconds(5);

    private final PrintWriter err;
    private final boolean isTerminal = isTerminal("/dev/stderr");
    private long nextUpdateNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) / 2;
    private boolean isBarShown;

    ProgressBar(PrintWriter err) {
        this.err = err;
    }

    /**
     * Returns whether a file such as {@code /dev/stderr} is a terminal; false if it does not exist.
     * {@link System#console()} cannot answer this for a single stream.
     */
    static boolean isTerminal(String stream) {
        try {
            return Path.of(stream).toRealPath().toString().matches("/dev/(pts/|tty).*");
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void accept(Progress progress) {
        if (System.nanoTime() - nextUpdateNanos < 0) {
            return;
        }
        nextUpdateNanos = System.nanoTime() + (isTerminal ? TERMINAL_PERIOD : LOG_PERIOD).toNanos();
        isBarShown = isTerminal;
        // On a terminal, overwrite the current line, padded or truncated to COLUMNS characters.
        err.printf(Locale.ROOT, isTerminal ? "\r%-" + COLUMNS + "." + COLUMNS + "s" : "%s%n", text(progress));
    }

    /** Prints a permanent line in place of the bar. */
    void println(String line) {
        close();
        err.println(Escapes.line(line));
    }

    static String keysText(long keys) {
        return String.format(Locale.ROOT, keys == 1 ? "%d key" : "%,d keys", keys);
    }

    static String text(Progress progress) {
        String text = keysText(progress.done()) + ", " + Escapes.line(progress.step());
        if (progress.total() == 0) {
            return text; // the total is unknown
        }
        // The total may be an estimate, so the bar never shows completion.
        int percent = (int) Math.min(99, 100 * progress.done() / progress.total());
        int filled = percent * BAR_WIDTH / 100;
        return "[" + "#".repeat(filled) + ".".repeat(BAR_WIDTH - filled) + "] " + percent + "% " + text;
    }

    @Override
    public void close() {
        if (isBarShown) {
            err.printf(Locale.ROOT, "\r%s\r", " ".repeat(COLUMNS));
        }
    }
}
