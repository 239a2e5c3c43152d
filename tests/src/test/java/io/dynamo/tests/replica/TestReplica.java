package io.dynamo.tests.replica;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.replica.OwnedKeys;
import io.dynamo.core.replica.RecordCache;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.tests.scripted.TestEngine;
import io.dynamo.tests.scripted.TestRuntime;
import io.dynamo.tests.scripted.TestTime;
import java.util.List;

/** Creates the replica of one lane without a node. */
public final class TestReplica {

    private TestReplica() {}

    public static Replica on(TestEngine engine) {
        TestRuntime runtime = new TestRuntime(new TestTime(), 1, 0);
        NodeServices node = NodeServices.of(
                SettingsReader.read(DynamoConfig.empty()).require(List.of()),
                runtime,
                engine,
                IncarnationStore.open(runtime, engine, "a", new byte[16]).join());
        Replica replica = new Replica(
                node, OwnedKeys.ALL, RecordCache.forLanes(engine, 1 << 20, true).get(), actor -> "");
        replica.confineTo(new Lane(runtime, replica::commitStaged, failure -> {}));
        return replica;
    }
}
