package io.dynamo.core.runtime;

import io.dynamo.internal.operation.OperationLimit;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.StressOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The counter of {@link OperationLimit} is linearizable. */
@Tag("nightly")
class AdmissionConcurrencyTest {

    private static final int ITERATIONS = Integer.getInteger("lincheck.iterations", 10);
    private static final int INVOCATIONS = Integer.getInteger("lincheck.invocations", 300);

    /** The concurrent operations; leaving without having entered only lowers the count. */
    public static final class Door {
        private final OperationLimit limit = new OperationLimit(2, "limits.in-flight", () -> {});

        @Operation
        public boolean enter() {
            return limit.enter();
        }

        @Operation
        public void leave() {
            limit.leave();
        }

        @Operation
        public int underWay() {
            return limit.inFlight();
        }
    }

    @Test
    void admission_modelChecked_isLinearizable() {
        new ModelCheckingOptions()
                .iterations(ITERATIONS)
                .invocationsPerIteration(INVOCATIONS)
                .threads(3)
                .actorsPerThread(2)
                .check(Door.class);
    }

    @Test
    void admission_stressed_isLinearizable() {
        new StressOptions()
                .iterations(ITERATIONS)
                .invocationsPerIteration(INVOCATIONS)
                .threads(3)
                .actorsPerThread(2)
                .check(Door.class);
    }
}
