package io.dynamo.backup;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.testkit.SimulatedCluster;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SimulatedBackupTest {

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void backup_ofASimulatedCluster_failsInsteadOfHanging() {
        Dynamo node = SimulatedCluster.start(1, 2, DynamoConfig.empty().with("cluster.partitions", 4))
                .open("a");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Backup.of(node).writeTo(OutputStream.nullOutputStream()))
                .withMessageContaining("use DynamoNode.local");
    }
}
