package io.dynamo.storage.rocksdb;

import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.StressOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests under concurrency that {@link NativeCallGuard} lets no call run while or after a native handle is closed. */
@Tag("nightly")
class GuardConcurrencyTest {

    private static final int ITERATIONS = Integer.getInteger("lincheck.iterations", 10);
    private static final int INVOCATIONS = Integer.getInteger("lincheck.invocations", 300);

    /** A handle that records whether it was used after it was closed. */
    public static final class Handle {
        private final NativeCallGuard nativeCallGuard = new NativeCallGuard();
        private boolean isTornDown;

        @Operation
        public String call() {
            if (!nativeCallGuard.enter()) {
                return "refused";
            }
            try {
                return isTornDown ? "crashed" : "done";
            } finally {
                nativeCallGuard.exit();
            }
        }

        @Operation(runOnce = true)
        public void close() {
            nativeCallGuard.close();
            isTornDown = true;
        }
    }

    @Test
    void guard_modelChecked_allowsNoCallAfterClose() {
        new ModelCheckingOptions()
                .iterations(ITERATIONS)
                .invocationsPerIteration(INVOCATIONS)
                .threads(3)
                .actorsPerThread(2)
                .check(Handle.class);
    }

    @Test
    void guard_stressed_allowsNoCallAfterClose() {
        new StressOptions()
                .iterations(ITERATIONS)
                .invocationsPerIteration(INVOCATIONS)
                .threads(3)
                .actorsPerThread(2)
                .check(Handle.class);
    }
}
