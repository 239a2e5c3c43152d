package io.dynamo.tests.sim;

import io.dynamo.api.Context;
import io.dynamo.api.WriteResult;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.Members;
import io.dynamo.testkit.internal.SimulatedMachine;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testkit.internal.VirtualDisk;
import io.dynamo.tests.check.History;
import io.dynamo.tests.check.WriteEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks on the disks that each acknowledged write has as many copies as promised, and that they are synced (I8). */
final class DurabilityChecker {
    private static final Duration ONE_IS_SYNCED = Duration.ofSeconds(2);

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final PruningChecker pruning;
    private final SimulationProfile.Shape shape;
    private final History history;
    private final Disks disks;
    private final List<Acknowledged> acknowledged = new ArrayList<>();

    private record Acknowledged(WriteEvent write, CausalContext written) {}

    DurabilityChecker(VirtualCluster cluster, InvariantChecker checker, PruningChecker pruning) {
        this.cluster = cluster;
        this.checker = checker;
        this.pruning = pruning;
        this.shape = checker.profile().shape();
        this.history = checker.history;
        this.disks = checker.disks;
    }

    /** Records that a client got the acknowledgement of its write. */
    void acknowledged(WriteEvent write, WriteResult result) {
        List<String> primaries = new ArrayList<>(result.acknowledged());
        primaries.removeAll(result.hinted());
        Members.PrimarySubset owning =
                cluster.members().acknowledgingPrimaries(result.coordinator(), write.key(), shape.n(), primaries);
        write.acknowledgedBy(owning.nodes(), owning.total());
        acknowledged(write, result.context());
    }

    /** I8: at least W nodes store an acknowledged write, as replicas or as hints, as durably as promised. */
    void acknowledged(WriteEvent write, Context context) {
        acknowledged.add(new Acknowledged(write, ((ContextTokens.Seen) context).causal()));
        if (!shape.synced()) {
            // A crash may have destroyed a copy before the client got its answer.
            return;
        }
        int copies = copies(write, ((ContextTokens.Seen) context).causal(), cluster.ids(), true, true);
        if (copies + history.destroyedSince(write.beganNanos()) < shape.w()) {
            checker.violated("I8 " + write.key() + ": write #" + write.number() + " was acknowledged and is stored on "
                    + copies + " nodes, W is " + shape.w());
        }
    }

    /**
     * I8: as many copies are synced as the client requested. With {@code one-of-n}, one copy is synced soon after,
     * unless the coordinator crashes.
     */
    void synced(WriteEvent write, WriteResult result, int durable) {
        CausalContext written = ((ContextTokens.Seen) result.context()).causal();
        if (durable > 0) {
            judgeSynced(write, written, durable, "requested");
        }
        if (checker.profile().bounds().promise().oneOfN()) {
            expectOneSynced(write, written, result.coordinator());
        }
    }

    /** A coordinator syncs in place of an unresponsive replica, so its time begins again if it or its disk stalls. */
    void expectOneSynced(WriteEvent write, CausalContext written, String coordinator) {
        long sinceNanos = cluster.scheduler().nowNanos();
        cluster.after(ONE_IS_SYNCED, () -> {
            if (history.isDestroyedSince(coordinator, write.beganNanos())) {
                return;
            }
            SimulatedMachine machine = cluster.machine(coordinator);
            boolean wasPaused = machine.run != null && machine.run.runtime.pausedUntilNanos() > sinceNanos;
            if ((wasPaused || machine.disk.isHung()) && syncedCopies(write, written) == 0) {
                expectOneSynced(write, written, coordinator);
            } else {
                judgeSynced(write, written, 1, "promised after " + ONE_IS_SYNCED);
            }
        });
    }

    private int syncedCopies(WriteEvent write, CausalContext written) {
        Set<String> destroyed = disks.hadSynced(write.key(), written);
        List<String> others =
                cluster.ids().stream().filter(id -> !destroyed.contains(id)).toList();
        return destroyed.size() + copies(write, written, others, true, true);
    }

    private void judgeSynced(WriteEvent write, CausalContext written, int least, String why) {
        int copies = syncedCopies(write, written);
        if (copies < least) {
            checker.violated("I8 " + write.key() + ": write #" + write.number() + " was acknowledged and " + copies
                    + " disks have it synced; " + least + " " + why);
        }
    }

    /**
     * I8 after the faults and before any repair: W primaries store each acknowledged write, except for destroyed copies.
     */
    void checkReplicas() {
        for (Acknowledged one : acknowledged) {
            WriteEvent write = one.write();
            int copies = copies(write, one.written(), disks.primaries(write.key()), false, shape.synced());
            if (copies + history.destroyedSince(write.beganNanos()) < shape.w()) {
                checker.violated(
                        "I8 " + write.key() + ": write #" + write.number() + " was acknowledged and is stored on "
                                + copies + " of its primaries after the faults, W is " + shape.w());
            }
        }
    }

    private int copies(
            WriteEvent write, CausalContext written, List<String> candidates, boolean orAsHint, boolean synced) {
        String name = write.key();
        byte[] stored = disks.key(name).bytes();
        int copies = 0;
        for (String id : candidates) {
            byte[] record = onDisk(id, KeySpace.RECORDS, stored, synced);
            byte[] hint = orAsHint ? onDisk(id, KeySpace.HINTS, stored, synced) : null;
            boolean isThere = Disks.decode(KeySpace.RECORDS, record)
                            .context()
                            .join(checker.forgotten(id, name))
                            .covers(written)
                    || (hint != null
                            && HintChecker.parse(hint)
                                    .set()
                                    .context()
                                    .join(pruning.ofAny(name))
                                    .covers(written));

            copies += isThere ? 1 : 0;
        }
        return copies;
    }

    private byte @Nullable [] onDisk(String id, KeySpace space, byte[] key, boolean synced) {
        VirtualDisk disk = cluster.machine(id).disk;
        return synced ? disk.syncedValue(space, key) : disk.visibleValue(space, key);
    }
}
