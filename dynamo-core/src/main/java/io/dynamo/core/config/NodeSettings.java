package io.dynamo.core.config;

import io.dynamo.api.WriteId;
import io.dynamo.core.ring.Placement;
import io.dynamo.spi.Address;
import io.dynamo.spi.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The validated settings of a node.
 *
 * @param nodeId the id of this node, one of the members
 * @param storeDefaults the settings of stores that the configuration does not name
 * @param stores the settings by store name
 * @param lookup finds the settings of further stores
 * @param acceptsSnapshot whether the node may start on an outdated data directory, such as an old disk snapshot,
 *     although deleted keys may then come back
 */
public record NodeSettings(
        String nodeId,
        Cluster cluster,
        Limits limits,
        Requests requests,
        Detector detector,
        AntiEntropy antiEntropy,
        StoreSettings storeDefaults,
        Map<String, StoreSettings> stores,
        StoreLookup lookup,
        boolean acceptsSnapshot) {

    /** The default id of a node without seeds. */
    public static final String SINGLE_NODE_ID = "a";

    /**
     * The cluster.
     *
     * @param name the name; nodes of other clusters are refused
     * @param secret what a node must know to join
     * @param partitions Q, the number of partitions; fixed for the life of the cluster
     * @param self this node
     * @param readyTimeout how long opening a node waits for a quorum of members
     * @param seeds the nodes that this one contacts to join or bootstrap a cluster
     */
    public record Cluster(
            String name, String secret, int partitions, Member self, Duration readyTimeout, List<Address> seeds) {

        /** Returns the secret of a cluster without a configured one. It can be derived from the name of the cluster. */
        static String derivedSecret(String name) {
            return "cluster " + name;
        }

        /** Returns all addresses to which the names of the seeds resolve. */
        public List<Address> seeds(Transport transport) {
            return seeds.stream()
                    .flatMap(seed -> transport.resolve(seed).stream())
                    .distinct()
                    .toList();
        }

        /** Returns whether the secret was configured. */
        public boolean hasOwnSecret() {
            return !secret.equals(derivedSecret(name));
        }
    }

    /**
     * A member of the cluster.
     *
     * @param weight its share of the partitions, relative to the others
     * @param zone its zone; the replicas of a key are spread over zones
     */
    public record Member(String id, Address address, int weight, String zone) {}

    /**
     * The limits of sizes and queues.
     *
     * @param keyBytesMax the longest key in UTF-8
     * @param valueBytesMax the longest encoded value
     * @param recordBytesMax the maximum size of a record, which is a key with all its siblings
     * @param siblingsWarn the number of siblings above which a warning is logged
     * @param siblingsMax the maximum number of siblings; a write that would add another is refused
     * @param inFlightMax the maximum number of concurrent operations on a node
     * @param laneQueueMax the queue length at which a {@linkplain io.dynamo.core.runtime.Lane lane} refuses requests
     *     from other nodes
     * @param cacheBytesMax the memory for cached records
     * @param backgroundLatencyMax the 99th percentile of request latency above which background work slows down
     * @param backgroundBytesMax the memory for records that wait in background work
     */
    public record Limits(
            int keyBytesMax,
            int valueBytesMax,
            int recordBytesMax,
            int siblingsWarn,
            int siblingsMax,
            int inFlightMax,
            int laneQueueMax,
            long cacheBytesMax,
            Hints hints,
            Duration backgroundLatencyMax,
            long backgroundBytesMax) {}

    /**
     * The limits of hints (Dynamo §4.6).
     *
     * @param bytesMax the maximum number of bytes of keys and records
     * @param bytesPerSecond the maximum number of bytes delivered per second, to all replicas together
     * @param ageMax the age at which a hint is given to the other replicas of its key instead; empty for never
     */
    public record Hints(long bytesMax, long bytesPerSecond, Optional<Duration> ageMax) {}

    /**
     * The settings of requests.
     *
     * @param idTtl how long a {@link WriteId} is remembered; older ones are refused
     * @param sessionLifetime how long a session is guaranteed to read its own writes, from its newest write
     * @param clockSkewMax how far a timestamp may be ahead of the wall clock
     * @param hedgeMin the shortest wait for a slow replica before a read also asks another one
     * @param hedgeMax the longest such wait
     * @param repairSample the share of reads that contact all N replicas for read repair, 0 to 1
     * @param messageLifetime the age above which a request from another node is dropped on arrival
     */
    public record Requests(
            Duration idTtl,
            Duration sessionLifetime,
            Duration clockSkewMax,
            Duration hedgeMin,
            Duration hedgeMax,
            double repairSample,
            Duration messageLifetime) {}

    /**
     * The settings of the failure detector.
     *
     * @param suspectAfter how long a member may leave requests and probes unanswered before it is suspected
     * @param probeBackoffMax the longest interval between probes of a suspected member
     */
    public record Detector(Duration suspectAfter, Duration probeBackoffMax) {}

    /**
     * The settings of anti-entropy (Dynamo §4.7) and of purging tombstones.
     *
     * @param every the pause between two comparisons of the same replicas; empty for never
     * @param exchangesMax the maximum number of comparisons that a node runs at the same time
     * @param bytesPerSecond the rate limit for building Merkle trees, and for the comparisons that this node starts
     * @param purgeEvery the interval between searches for old tombstones; empty for never
     * @param purgeEntries how many entries from earlier runs of nodes a version vector may collect before they are
     *     removed; empty for never
     */
    public record AntiEntropy(
            Optional<Duration> every,
            int exchangesMax,
            long bytesPerSecond,
            Optional<Duration> purgeEvery,
            Optional<Integer> purgeEntries) {}

    /**
     * The settings of a store on this node. Other nodes may have other ones.
     *
     * @param n the configured N, to which the configured R and W apply; {@link Quorums} has the N in use
     * @param definition the mode (siblings or last write wins) and N, as far as the configuration states them
     * @param durability the meaning of an acknowledgement; empty for the default of the storage engine
     * @param writeBuffer the maximum number of writes that a replica may acknowledge while they are only in memory;
     *     empty for none
     * @param blindPut whether a put without a context is accepted
     * @param clockTruncation the maximum number of entries of a version vector, above which the oldest are removed;
     *     empty to keep all
     * @param expiresAfter the default time to live; empty for none
     * @param reconciler the name of a built-in reconciler; empty if the application provides its own
     * @param defaults the options of requests without their own
     * @param explicitR the R that is configured for this store itself; empty if it is inherited
     * @param explicitW the W that is configured for this store itself; empty if it is inherited
     */
    public record StoreSettings(
            int n,
            StoreDefinition definition,
            Optional<StoreDurability> durability,
            Optional<Integer> writeBuffer,
            boolean blindPut,
            Optional<Integer> clockTruncation,
            Optional<Duration> expiresAfter,
            Optional<String> reconciler,
            RequestDefaults defaults,
            Optional<Integer> explicitR,
            Optional<Integer> explicitW) {}

    /** The meaning of an acknowledgement. */
    public enum StoreDurability {
        /** Synced to disk. */
        SYNC,
        /** Passed to the operating system. */
        BUFFERED,
        /** Passed to the operating system; one of the N replicas also syncs, but no request waits for it. */
        ONE_OF_N
    }

    /**
     * The values for a request that sets no options.
     *
     * @param r the answers that a read needs
     * @param w the acknowledgements that a write needs
     * @param pr the answers that must come from {@linkplain io.dynamo.api primaries}
     * @param pw the acknowledgements that must come from primaries
     * @param durable the acknowledgements that must be synced to disk
     * @param askAll whether reads contact all N replicas at once
     */
    public record RequestDefaults(int r, int w, int pr, int pw, int durable, Duration timeout, boolean askAll) {
        /** The value of {@code pr} if no setting gives one. It then depends on the call. */
        public static final int PR_BY_CALL = -1;
    }

    /** Returns the same settings with another address, weight or zone of this node, and other seeds. */
    public NodeSettings with(Member self, List<Address> seeds) {
        Cluster other = new Cluster(
                cluster.name(), cluster.secret(), cluster.partitions(), self, cluster.readyTimeout(), seeds);
        return new NodeSettings(
                nodeId, other, limits, requests, detector, antiEntropy, storeDefaults, stores, lookup, acceptsSnapshot);
    }

    /** Returns this node as a member. */
    public Member self() {
        return cluster.self();
    }

    /** Returns the largest N of a store in a placement. */
    public int replicasMax(Placement placement) {
        return new Quorums(this, placement).replicasMax();
    }

    /** Returns the settings of a store, or the defaults if it has none of its own. */
    public StoreSettings store(String name) {
        StoreSettings listed = stores.get(name);
        return listed != null ? listed : lookup.find(name).orElse(storeDefaults);
    }

    /** Returns the settings by store name, including those that have been looked up so far. */
    @Override
    public Map<String, StoreSettings> stores() {
        return lookup.addFound(stores);
    }

    /** Looks up the settings of a store that is being opened, and throws if they are invalid or cannot be read. */
    public void requireStore(String name) {
        if (!stores.containsKey(name)) {
            lookup.require(name);
        }
    }

    /** Returns the N of each store for which the configuration states one. */
    public Map<String, Integer> replicasByStore() {
        Map<String, Integer> replicas = new TreeMap<>();
        stores.forEach((name, store) -> {
            if (store.definition().hasOwnN()) {
                replicas.put(name, store.n());
            }
        });
        return replicas;
    }
}
