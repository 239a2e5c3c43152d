package io.dynamo.server;

import io.dynamo.backup.Progress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Shows progress in one line of a terminal, or in a log as a line every few seconds. Quick work shows nothing. */
final class ProgressBar implements Consumer<Progress>, AutoCloseable {
    private static final int WIDTH = 20;
    private static final int COLUMNS = 79;
    private static final Duration TERMINAL_PERIOD = Duration.ofMillis(200);
    private static final Duration LOG_PERIOD = Duration.ofSeconds(5);

    private final PrintWriter err;
    private final boolean isTerminal = isTerminal("/dev/stderr");
    private long dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) / 2;
    private boolean isLineOpen;

    ProgressBar(PrintWriter err) {
        this.err = err;
    }

    /** {@link System#console()} cannot tell one stream from another. False on a system without such files. */
    static boolean isTerminal(String stream) {
        try {
            return Path.of(stream).toRealPath().toString().matches("/dev/(pts/|tty).*");
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void accept(Progress progress) {
        if (System.nanoTime() - dueNanos < 0) {
            return;
        }
        dueNanos = System.nanoTime() + (isTerminal ? TERMINAL_PERIOD : LOG_PERIOD).toNanos();
        isLineOpen = isTerminal;
        err.printf(Locale.ROOT, isTerminal ? "\r%-" + COLUMNS + "." + COLUMNS + "s" : "%s%n", text(progress));
    }

    /** Prints a permanent line in place of the bar. */
    void println(String line) {
        close();
        err.println(line);
    }

    static String text(Progress progress) {
        String text = String.format(Locale.ROOT, "%,d keys, %s", progress.done(), progress.doing());
        if (progress.total() == 0) {
            return text;
        }
        // The total may be an estimate, so the bar never shows completion.
        int percent = (int) Math.min(99, 100 * progress.done() / progress.total());
        int filled = percent * WIDTH / 100;
        return "[" + "#".repeat(filled) + ".".repeat(WIDTH - filled) + "] " + percent + "% " + text;
    }

    @Override
    public void close() {
        if (isLineOpen) {
            err.printf(Locale.ROOT, "\r%s\r", " ".repeat(COLUMNS));
        }
    }
}
