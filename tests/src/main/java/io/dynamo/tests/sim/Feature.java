package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.SeededRandom;
import java.util.EnumSet;
import java.util.Set;

/** A feature that the default profile switches on or off independently of all others. */
public enum Feature {
    /** Updates of records. */
    RECORDS,
    /** Inserts, removals, moves and edits in the lists of those records. */
    LISTS,
    /** Compaction of the CRDT metadata of a record with lists, at the end of the run. */
    COMPACTION,
    /** Adds to counters. */
    COUNTERS,
    /** {@code Store.put} by key, and {@code Records.put} by an older release of the application. */
    PUT,
    /** Writes that set, extend or shorten a lifetime. */
    EXPIRY,
    /** Deletes by key. Deletes with a context occur in every run. */
    DELETES,
    /** Purging of tombstones and expired keys. */
    PURGING,
    /** Watches of single keys. */
    WATCHES,
    /** Watches of a group, into which most keys of the run move. */
    GROUP_WATCHES,
    /** {@code putAll}, {@code getAll} and scans. */
    BULK,
    /** Nodes that join, leave, move or are removed. */
    MEMBERSHIP_CHANGES,
    /** Two or three zones, some milliseconds apart. */
    ZONES,
    /** Wall clocks that jump by up to an hour. */
    CLOCK_JUMPS,
    /** Any subset of the nodes restarts on old snapshots. */
    SNAPSHOTS,
    /** Network partitions. */
    PARTITIONS,
    /** More nodes than N. */
    SPARE_NODES,
    /** Many calls at the same moment through one node, which share batches. */
    CROWDS;

    static Set<Feature> draw(long seed) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : values()) {
            if (new SeededRandom(seed, feature.name()).happens(feature.probability())) {
                features.add(feature);
            }
        }
        return features;
    }

    private double probability() {
        return switch (this) {
            case LISTS -> 0.9;
            case RECORDS, PARTITIONS, SPARE_NODES -> 0.7;
            case MEMBERSHIP_CHANGES, ZONES, CLOCK_JUMPS, SNAPSHOTS, COMPACTION -> 0.3;
            case GROUP_WATCHES -> 0.4;
            default -> 0.5;
        };
    }
}
