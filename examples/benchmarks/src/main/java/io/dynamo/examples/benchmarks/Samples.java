package io.dynamo.examples.benchmarks;

import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.util.List;

/** Provides sample version sets: values of 1 KiB, written by three coordinators. */
final class Samples {

    static final byte[] VALUE = new byte[1024];

    private Samples() {}

    static Actor actor(int node) {
        return new Actor(0x1234_5678_9abc_def0L, node, 1);
    }

    static Version version(int node, long counter) {
        return new Version(
                new Dot(actor(node), counter),
                1_700_000_000_000L << 16,
                0,
                new WriteId(1_700_000_000_000L, counter),
                VALUE);
    }

    /** Returns a key that three nodes have written, with one live version. */
    static VersionSet quiet() {
        List<Dot> vector = List.of(new Dot(actor(1), 7), new Dot(actor(2), 5), new Dot(actor(3), 9));
        return VersionSet.of(CausalContext.of(vector, List.of()), List.of(version(3, 9)));
    }

    /** Returns the same key after one more write through the given node. */
    static VersionSet writtenBy(int node) {
        VersionSet before = quiet();
        return before.write(before.context(), version(node, before.context().highestCounter(actor(node)) + 1));
    }
}
