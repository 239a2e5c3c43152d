package io.dynamo.testkit.internal;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The kinds of faults of nodes and links. Faults of single frames and batches are part of the
 * {@link SimulationProfile}.
 */
public enum FaultKind {
    /** A node loses power and its unsynced data, and restarts. */
    CRASH,
    /** All nodes lose power at the same time. */
    POWER_CUT,
    /** The nodes restart one after the other. */
    ROLLING_RESTART,
    /** A process pauses for up to a minute. */
    PAUSE,
    /** One node is cut off from all others. */
    ISOLATE,
    /** A network partition splits the cluster into two halves. */
    HALVES,
    /** A network partition into two halves, and one node that reaches both. */
    BRIDGE,
    /** Each node reaches only its neighbors on a ring, so no two nodes reach the same set. */
    MAJORITY_RING,
    /** Some links of a node work in one direction only. */
    ONE_WAY,
    /** The owners of one key are cut off from all nodes, including each other. */
    OWNERS_CUT,
    /** The links of a node delay all frames for up to five seconds, then deliver them at once. */
    CLOG,
    /** Nodes are clogged one after the other, and released in another order. */
    SWIZZLE_CLOG,
    /** All frames to and from a node take up to thirty times longer. */
    SLOW_PEER,
    /** A disk is up to a hundred times slower. */
    SLOW_DISK,
    /** A disk is full and refuses all writes. */
    FULL_DISK,
    /** A disk completes no write for up to a minute. */
    HUNG_DISK,
    /** After a crash, a disk returns an older state, and the storage engine detects it. */
    LOST_SUFFIX,
    /** A wall clock jumps by up to an hour, forward or back. */
    CLOCK_JUMP,
    /** A wall clock jumps forward and back many times. */
    CLOCK_STROBE,
    /** A node crashes and restarts with an empty disk. */
    WIPE,
    /** Some or all nodes crash, and restart on old snapshots of their disks. */
    OLD_COPY,
    /** A process freezes for up to five seconds, as in a long garbage collection. */
    STALL,
    /** A new node joins. */
    JOIN,
    /** A node hands its partitions over and leaves. */
    LEAVE,
    /** A node dies with its disk, and is removed. */
    REMOVE,
    /** A new node takes over the partitions of another one. */
    REPLACE,
    /** A node crashes and restarts at another address. */
    MOVE,
    /** The current change of members is aborted. */
    ABORT,
    /** A store gets another N and W. */
    QUORUM,
    /** A network partition splits the cluster, and both halves try to change the members. */
    SPLIT;

    /** The kinds that change the members, their addresses or N. */
    public static final Set<FaultKind> OF_MEMBERS = Collections.unmodifiableSet(EnumSet.range(JOIN, SPLIT));
}
