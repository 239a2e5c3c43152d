package io.dynamo.testsupport;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * Captures the output of tests and their nodes. When a test fails, it prints the end of that output and the stack
 * trace. A JUnit extension; it is active with
 * {@code -Djunit.jupiter.extensions.autodetection.enabled=true -Ddynamo.test.quiet=true}.
 */
public final class OutputOnFailure implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    // One for the JVM, and never undone: loggers keep the stream that they saw first.
    private static final PrintStream CONSOLE = System.out;
    private static final Tail TAIL = new Tail();
    private static final PrintStream HELD = new PrintStream(TAIL, true, StandardCharsets.UTF_8);

    /** Creates the extension; for JUnit. */
    public OutputOnFailure() {}

    @Override
    public void beforeAll(ExtensionContext context) {
        if (context.getConfigurationParameter("dynamo.test.quiet", Boolean::parseBoolean)
                .orElse(false)) {
            System.setOut(HELD);
            System.setErr(HELD);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        String output = TAIL.take();
        Throwable thrown = context.getExecutionException().orElse(null);
        if (thrown != null && !(thrown instanceof TestAbortedException)) {
            CONSOLE.println("Output of " + context.getRequiredTestClass().getSimpleName() + ", "
                    + context.getDisplayName() + ":\n" + output);
            thrown.printStackTrace(CONSOLE);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        afterEach(context);
    }

    /** Keeps the last bytes that were written. */
    private static final class Tail extends OutputStream {
        private final byte[] ring = new byte[32 << 10];
        private long written;

        @Override
        public synchronized void write(int b) {
            ring[(int) (written++ % ring.length)] = (byte) b;
        }

        synchronized String take() {
            byte[] kept = new byte[(int) Math.min(written, ring.length)];
            for (int i = 0; i < kept.length; i++) {
                kept[i] = ring[(int) ((written - kept.length + i) % ring.length)];
            }
            written = 0;
            return new String(kept, StandardCharsets.UTF_8);
        }
    }
}
