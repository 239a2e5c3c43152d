package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.lang.management.ManagementFactory;
import java.util.function.Consumer;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the copies of a large value on the heap: the bytes that three nodes and a client allocate, divided by its size. */
@Tag("deep")
class LargeValueIT {

    private static final int VALUE_BYTES = 200 << 10;
    private static final int KEYS = 10;
    private static final int ROUNDS = 10;

    @Test
    void largeValue_isNotCopiedAtEachLayer() throws JMException {
        try (Clusters nodes = Clusters.open(3, "request.timeout", "10s");
                DynamoClient client = DynamoClient.connect(nodes.seed("a"))) {
            Store<byte[]> store = client.store("values", Codec.bytes(), Reconciler.lastWriteWins());
            byte[] value = new byte[VALUE_BYTES];

            // The codec, the coordinator's request, and a frame and a record at each of three nodes.
            assertThat(copies(key -> store.put(key, value, Context.none(), Option.w(3))))
                    .isBetween(3.0, 9.0);
            // The client's frame, and the application's array.
            assertThat(copies(key -> store.get(key).value().orElseThrow())).isBetween(1.0, 3.0);
        }
    }

    /** Returns the best round, since loading classes and background work allocate too. */
    private static double copies(Consumer<String> operation) throws JMException {
        long least = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            long before = allocatedBytes();
            for (int key = 0; key < KEYS; key++) {
                operation.accept("k" + key);
            }
            least = Math.min(least, allocatedBytes() - before);
        }
        return (double) least / KEYS / VALUE_BYTES;
    }

    private static long allocatedBytes() throws JMException {
        return (Long) ManagementFactory.getPlatformMBeanServer()
                .getAttribute(new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
    }
}
