package io.dynamo.tests.health;

import io.dynamo.testkit.internal.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** The ways in which one node can be faulty, while the other nodes and the links between them work. */
enum SingleFault {
    CRASH,
    WIPE,
    PAUSE,
    /** The node runs for a second or less between its pauses. */
    REPEATED_PAUSES,
    ISOLATED,
    /** The node is isolated, and its links return one by one within 600 ms. */
    LINKS_RETURN_IN_TURN,
    ONE_BROKEN_LINK,
    /** None of the node's messages arrive. */
    MUTED,
    /** No message reaches the node. */
    DEAF,
    /** The network holds all messages to and from the node, and then delivers them at once. */
    CLOGGED,
    SLOW_NETWORK,
    /** The node's connection carries 0.5 to 2 Mbit/s in each direction. */
    LIMITED_BANDWIDTH,
    // This and all later faults leave the node connected.
    SLOW_DISK,
    HUNG_DISK,
    FULL_DISK,
    /** One read does not return, and blocks its lane. */
    HUNG_READ,
    /** Each drain of a lane first waits 20 to 300 ms for the disk. */
    LAGGING_LANES,
    WRONG_CLOCK,
    /** No read or write returns. */
    STALLED_DISK,
    /** Every read fails with an I/O error, while writes work. */
    READ_ERRORS,
    /** Every read and write fails. */
    DEAD_DISK;

    /** Returns whether the node still runs all the time, and reaches the others as usual. */
    boolean leavesNodeConnected() {
        return compareTo(SLOW_DISK) >= 0;
    }

    /** Starts the fault, and schedules its end. */
    void inject(VirtualCluster cluster, String node, Duration length, RandomGenerator random) {
        List<String> others =
                cluster.ids().stream().filter(id -> !id.equals(node)).toList();
        switch (this) {
            case CRASH -> cluster.crash(node);
            case WIPE -> cluster.wipe(node);
            case PAUSE -> cluster.pause(node, length);
            case REPEATED_PAUSES -> {
                for (long at = 0; at < length.toMillis(); at += random.nextInt(1_000)) {
                    Duration pause = Duration.ofMillis(Math.min(length.toMillis() - at, random.nextInt(300, 4_500)));
                    cluster.after(Duration.ofMillis(at), () -> cluster.pause(node, pause));
                    at += pause.toMillis();
                }
            }
            case ISOLATED, LINKS_RETURN_IN_TURN -> cluster.isolate(node);
            case ONE_BROKEN_LINK -> {
                cluster.disconnect(node, others.get(0));
                cluster.disconnect(others.get(0), node);
            }
            case MUTED -> others.forEach(other -> cluster.disconnect(node, other));
            case DEAF -> others.forEach(other -> cluster.disconnect(other, node));
            case CLOGGED -> {
                others.forEach(other -> cluster.clog(node, other, length));
                others.forEach(other -> cluster.clog(other, node, length));
            }
            case SLOW_NETWORK -> cluster.slow(node, random.nextInt(100, 1_000));
            case LIMITED_BANDWIDTH -> cluster.limitBandwidth(node, random.nextInt(62_500, 250_000));
            case SLOW_DISK -> cluster.slowDisk(node, random.nextInt(100, 1_000));
            case HUNG_DISK -> cluster.hangDisk(node, true);
            case FULL_DISK -> cluster.fillDisk(node, true);
            case HUNG_READ -> cluster.hangRead(node);
            case LAGGING_LANES -> cluster.lagLanes(node, Duration.ofMillis(random.nextInt(20, 300)));
            case WRONG_CLOCK -> cluster.jumpClock(node, Duration.ofHours(random.nextBoolean() ? 1 : -1));
            case STALLED_DISK -> cluster.stallDisk(node);
            case READ_ERRORS, DEAD_DISK -> {
                cluster.machine(node).disk.setUnreadable(true);
                cluster.fillDisk(node, this == DEAD_DISK);
            }
        }
        if (this != LINKS_RETURN_IN_TURN) {
            cluster.after(length, cluster::heal);
            return;
        }
        for (String other : others) {
            cluster.after(length.plusMillis(random.nextInt(600)), () -> {
                cluster.reconnect(node, other);
                cluster.reconnect(other, node);
            });
        }
    }
}
