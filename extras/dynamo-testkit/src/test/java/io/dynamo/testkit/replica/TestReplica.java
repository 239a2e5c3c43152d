package io.dynamo.testkit.replica;

import io.dynamo.core.datadir.IncarnationStore;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.replica.ReplicaContext;
import io.dynamo.core.runtime.Lane;
import io.dynamo.testkit.scripted.TestEngine;
import io.dynamo.testkit.scripted.TestRuntime;
import io.dynamo.testkit.scripted.TestTime;

/** Creates the replica of one lane without a node. */
final class TestReplica {

    private TestReplica() {}

    static Replica on(TestEngine engine) {
        TestRuntime runtime = new TestRuntime(new TestTime(), 1, 0);
        IncarnationStore incarnations = new IncarnationStore(runtime, engine, new byte[16]);
        incarnations.start(failure -> {});
        Replica replica = new ReplicaContext(
                        runtime, engine, incarnations, new ReplicaContext.Limits(1 << 20, true, 60_000))
                .replica();
        replica.confineTo(new Lane(runtime, replica::commitStaged, failure -> {}));
        return replica;
    }
}
