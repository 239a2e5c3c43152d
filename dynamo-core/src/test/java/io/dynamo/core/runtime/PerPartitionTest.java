package io.dynamo.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PerPartitionTest {

    @Test
    void table_againstAMap_agrees() {
        for (int step : new int[] {1, 16, 256}) {
            Random random = new Random(step);
            PerPartition<Integer> table = new PerPartition<>();
            Map<Integer, Integer> model = new HashMap<>();
            for (int i = 0; i < 10_000; i++) {
                int partition = random.nextInt(65_536 / step) * step;
                if (random.nextInt(4) == 0) {
                    table.remove(partition);
                    model.remove(partition);
                } else {
                    table.put(partition, i);
                    model.put(partition, i);
                }
                int other = random.nextInt(65_536);
                assertThat(table.get(other)).isEqualTo(model.get(other));
                assertThat(table.get(partition)).isEqualTo(model.get(partition));
            }
            model.forEach((partition, value) -> assertThat(table.get(partition)).isEqualTo(value));
        }
    }

    @Test
    void emptyTable_hasNoEntries() {
        PerPartition<String> table = new PerPartition<>();
        table.remove(0);
        assertThat(table.get(0)).isNull();
    }
}
