package io.dynamo.testkit.internal;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The kinds of faults of nodes and network links. The {@link SimulationProfile} sets the rates of smaller faults, such
 * as a lost message or a failed disk write.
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
    /** A network partition separates one node from all others. */
    ISOLATE,
    /** A network partition splits the cluster into two halves. */
    HALVES,
    /** A network partition splits the cluster into two halves, but one node still reaches both. */
    BRIDGE,
    /** Each node reaches only its neighbors on a ring, so no two nodes reach the same set. */
    MAJORITY_RING,
    /** Some links of a node work in one direction only. */
    ONE_WAY,
    /** The N replicas of one key are disconnected from all nodes, including each other. */
    PRIMARIES_CUT,
    /** The links of a node delay all messages for up to five seconds, then deliver them at once. */
    CLOG,
    /** Nodes get a {@link #CLOG} one after the other, and are released in a different order. */
    SWIZZLE_CLOG,
    /** All messages to and from a node take up to thirty times longer. */
    SLOW_PEER,
    /** A disk is up to a hundred times slower. */
    SLOW_DISK,
    /** A disk is full and refuses all writes. */
    FULL_DISK,
    /** A disk completes no write for up to a minute. */
    HUNG_DISK,
    /** After a crash, a disk has lost its latest synced writes, and the storage engine detects this rollback. */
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
    /** The current membership change is aborted. */
    ABORT,
    /** The N and W of a store change. */
    QUORUM,
    /** A network partition splits the cluster, and both halves attempt a membership change. */
    SPLIT;

    /** The kinds that change the membership, the address of a member, or N. */
    public static final Set<FaultKind> OF_MEMBERS = Collections.unmodifiableSet(EnumSet.range(JOIN, SPLIT));
}
