package io.dynamo.core.config;

import static io.dynamo.core.config.StoreSchema.FAN_OUT;
import static io.dynamo.core.config.StoreSchema.REPLICAS;
import static io.dynamo.core.config.StoreSchema.REPLICAS_OR_NONE;
import static io.dynamo.core.config.StoreSchema.REQUEST_TIME;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Defines the settings of a node, and lists all except those of plug-ins. Checks, defaults and documentation are derived from it. */
final class Schema {

    static final String STORES = "stores";
    static final String PROFILES = "profiles";
    static final String SEEDS = "cluster.seeds";

    static final SettingDefinition<String> NODE_ID = SettingDefinition.computed(
            "node.id",
            SettingType.name(),
            "a; with seeds the name of the machine",
            "Id of this node. It stays the same across restarts.");

    static final SettingDefinition<String> CLUSTER_NAME = SettingDefinition.of(
            "cluster.name", SettingType.name(), "dynamo", "Name of the cluster. Nodes of other clusters are refused.");
    static final SettingDefinition<String> CLUSTER_SECRET = SettingDefinition.computed(
            "cluster.secret",
            SettingType.text(1024),
            "derived from the cluster's name; detects mistakes, not attacks",
            "What a node must know to join. The same on all nodes. With TLS, no node can join without it.");
    static final SettingDefinition<Integer> PARTITIONS = SettingDefinition.of(
            "cluster.partitions",
            SettingType.number(1, 65_536),
            "256",
            "Q, the number of equal partitions of the ring, at least one per member. Fixed for the life of "
                    + "the cluster.");
    static final SettingDefinition<Duration> READY_TIMEOUT = SettingDefinition.of(
            "cluster.ready-timeout",
            SettingType.duration("1ms", "1h"),
            "10s",
            "How long a node waits at startup until it can reach enough members for R and W, and another "
                    + "member has accepted it.");
    static final SettingDefinition<String> SEED = SettingDefinition.computed(
            "cluster.seeds.INDEX",
            SettingType.text(300),
            "none",
            "HOST:PORT of a node. Give all nodes the same seeds, such as the first three. A new node joins their"
                    + " cluster; if none of the seeds has one, they found it together.");
    static final SettingDefinition<Integer> NODE_WEIGHT = SettingDefinition.computed(
            "node.weight",
            SettingType.number(1, 1_000),
            "1",
            "Share of the partitions, relative to the other members.");
    static final SettingDefinition<String> NODE_ZONE = SettingDefinition.computed(
            "node.zone",
            SettingType.textOrEmpty(64),
            "",
            "Zone (data center or rack) of this node. The replicas of a key are spread over zones.");
    static final SettingDefinition<String> NODE_ADDRESS = SettingDefinition.computed(
            "node.address",
            SettingType.text(300),
            "the host and port of the transport",
            "HOST:PORT at which other nodes and clients reach this one, if the network maps its port.");

    static final SettingDefinition<Integer> N = SettingDefinition.of(
            "quorum.n",
            REPLICAS,
            "3",
            "N, the number of replicas of each key. While the cluster has fewer members, each member has a replica, and R"
                    + " and W are at most their number.");
    static final SettingDefinition<Integer> R = SettingDefinition.computed(
            "quorum.r", REPLICAS, "a majority of N", "R, the number of replicas that must answer a read; at most N.");
    static final SettingDefinition<Integer> W = SettingDefinition.computed(
            "quorum.w",
            REPLICAS,
            "a majority of N",
            "W, the number of replicas that must acknowledge a write; at most N.");
    static final SettingDefinition<Integer> PR = SettingDefinition.of(
            "quorum.pr",
            REPLICAS_OR_NONE,
            "0",
            "Number of the R answers that must come from primaries (owners), not fallbacks; at most R.");
    static final SettingDefinition<Integer> PW = SettingDefinition.of(
            "quorum.pw",
            REPLICAS_OR_NONE,
            "0",
            "Number of the W acknowledgements that must come from primaries (owners), not fallbacks; at most W.");

    static final SettingDefinition<Duration> REQUEST_TIMEOUT = SettingDefinition.of(
            "request.timeout",
            REQUEST_TIME,
            "1s",
            "Timeout of a request. If too few replicas can be reached, it fails at once.");
    static final SettingDefinition<Duration> WRITE_ID_RETENTION = SettingDefinition.of(
            "write-id.retention",
            SettingType.duration("1s", "1d"),
            "10s",
            "How long a node remembers write ids, so that it does not apply a repeated write twice. At least "
                    + "the longest timeout of any request.");
    static final SettingDefinition<Duration> SESSION_LIFETIME = SettingDefinition.of(
            "session.lifetime",
            SettingType.duration("1m", "30d"),
            "1m",
            "How long a session guarantees to read its own writes, counted from its newest write. Tombstones are kept for at least this time.");
    static final SettingDefinition<Duration> MESSAGE_LIFETIME = SettingDefinition.of(
            "message.lifetime",
            SettingType.duration("5s", "1d"),
            "20s",
            "Maximum age of a message between nodes; older ones are dropped. Tombstones are kept for at "
                    + "least this time. The same on all nodes.");
    static final SettingDefinition<Duration> CLOCK_SKEW_MAX = SettingDefinition.of(
            "clock.skew-max",
            SettingType.duration("1ms", "1d"),
            "30s",
            "How much the wall clocks of members may differ. A timestamp further ahead comes from a wrong clock, and"
                    + " wins over no later write; a write id further ahead is refused.");

    static final SettingDefinition<Duration> SUSPECT_AFTER = SettingDefinition.of(
            "failure-detector.suspect-after",
            SettingType.duration("200ms", "1m"),
            "800ms",
            "How long a member may leave requests and probes unanswered before it is suspected. Suspected "
                    + "members are contacted last.");
    static final SettingDefinition<Duration> PROBE_BACKOFF_MAX = SettingDefinition.of(
            "failure-detector.probe-backoff-max",
            SettingType.duration("1s", "10m"),
            "30s",
            "Longest interval between probes of a suspected member. The first is one second, and each "
                    + "further one is twice as long.");

    static final SettingDefinition<String> READ_FAN_OUT = SettingDefinition.of(
            "read.fan-out",
            FAN_OUT,
            "quorum",
            "Replicas that a read contacts: quorum (R, and more if one is slow) or all (N at once, as in the "
                    + "paper).");
    static final SettingDefinition<Duration> HEDGE_MIN = SettingDefinition.of(
            "read.hedge.min",
            SettingType.duration("0ms", "1h"),
            "2ms",
            "Shortest wait for a slow replica before a read contacts one more; rounded up to whole " + "milliseconds.");
    static final SettingDefinition<Duration> HEDGE_MAX = SettingDefinition.of(
            "read.hedge.max",
            SettingType.duration("1ms", "1h"),
            "200ms",
            "Longest wait for a slow replica before a read contacts one more; at least read.hedge.min.");
    static final SettingDefinition<Double> REPAIR_SAMPLE = SettingDefinition.of(
            "read.repair-sample",
            SettingType.share(),
            "0.1",
            "Share of reads that contact all N replicas for read repair.");

    static final SettingDefinition<Long> LIMIT_KEY =
            SettingDefinition.of("limits.key", SettingType.bytes("1B", "32KiB"), "1KiB", "Longest key, in UTF-8.");
    static final SettingDefinition<Long> LIMIT_VALUE =
            SettingDefinition.of("limits.value", SettingType.bytes("1B", "64MiB"), "1MiB", "Longest encoded value.");
    static final SettingDefinition<Long> LIMIT_RECORD = SettingDefinition.of(
            "limits.record",
            SettingType.bytes("1KiB", "256MiB"),
            "4MiB",
            "Longest record, which is a key with all its siblings. Above it, only writes that shrink the "
                    + "record are accepted. At least limits.value.");
    static final SettingDefinition<Integer> SIBLINGS_WARN = SettingDefinition.of(
            "limits.siblings-warn",
            SettingType.number(1, 10_000),
            "25",
            "Number of siblings of a key above which a warning is logged.");
    static final SettingDefinition<Integer> SIBLINGS_MAX = SettingDefinition.of(
            "limits.siblings-max",
            SettingType.number(1, 10_000),
            "100",
            "Maximum number of siblings of a key; a write that would add another is refused. At least "
                    + "limits.siblings-warn.");
    static final SettingDefinition<Long> LIMIT_CONTEXT =
            SettingDefinition.of("limits.context", SettingType.bytes("64B", "4KiB"), "4KiB", "Longest context token.");
    static final SettingDefinition<Integer> IN_FLIGHT = SettingDefinition.of(
            "limits.in-flight",
            SettingType.number(1, 10_000_000),
            "10000",
            "Maximum number of concurrent operations on a node, including writes forwarded by other nodes. "
                    + "Further ones fail with OverloadedException.");
    static final SettingDefinition<Integer> LANE_QUEUE = SettingDefinition.of(
            "limits.lane-queue",
            SettingType.number(16, 1_000_000),
            "4096",
            "Maximum number of queued tasks of a lane before it refuses requests of other nodes. Refused "
                    + "reads go to another replica; refused writes are repeated later. Responses are dropped only "
                    + "above this number plus limits.in-flight.");
    static final SettingDefinition<Long> CACHE_BYTES = SettingDefinition.computed(
            "cache.bytes",
            SettingType.bytes("0B", "1024GiB"),
            "a quarter of the heap, shared by the nodes of a LocalCluster",
            "Memory for the cache of records; 0 disables it. The memory engine needs none.");

    static final SettingDefinition<Long> HINTS_BYTES = SettingDefinition.computed(
            "hints.bytes",
            SettingType.bytes("0B", "1024GiB"),
            "1GiB, or 64MiB with storage.engine = memory",
            "Maximum storage for hints, including their keys. When it is full, the node stores no new hints "
                    + "and keeps the old ones. With 0 the node is never a fallback.");
    static final SettingDefinition<Optional<Duration>> HINTS_AGE = SettingDefinition.of(
            "hints.max-age",
            SettingType.durationOrOff("1m", "3650d"),
            "7d",
            "How long a node stores a hint for an unreachable replica. After that it gives the record to the "
                    + "other replicas, and anti-entropy brings it to the missing one. Ignored with "
                    + "anti-entropy.interval = off.");
    static final SettingDefinition<Long> HINTS_RATE = SettingDefinition.of(
            "hints.rate",
            SettingType.bytes("1KiB", "1024GiB"),
            "8MiB",
            "Maximum number of bytes of hints that a node delivers per second, to all replicas together.");

    static final SettingDefinition<Optional<Duration>> ANTI_ENTROPY_INTERVAL = SettingDefinition.of(
            "anti-entropy.interval",
            SettingType.durationOrOff("1s", "1d"),
            "60s",
            "Pause between two Merkle-tree comparisons of a partition by the same two replicas. Turn it off "
                    + "only if another mechanism repairs missed writes.");
    static final SettingDefinition<Integer> ANTI_ENTROPY_OBJECTS = SettingDefinition.of(
            "anti-entropy.objects",
            SettingType.number(1, 10_000),
            "16",
            "Maximum number of records that one comparison transfers at the same time.");
    static final SettingDefinition<Integer> ANTI_ENTROPY_EXCHANGES = SettingDefinition.of(
            "anti-entropy.exchanges",
            SettingType.number(1, 256),
            "16",
            "Maximum number of comparisons that a node runs at the same time.");

    static final SettingDefinition<Long> ANTI_ENTROPY_RATE = SettingDefinition.of(
            "anti-entropy.rate",
            SettingType.bytes("1KiB", "1024GiB"),
            "16MiB",
            "Maximum number of bytes per second that a node indexes, and transfers in its own comparisons and copies.");
    static final SettingDefinition<Duration> BACKGROUND_P99_MAX = SettingDefinition.of(
            "background.p99-max",
            SettingType.duration("1ms", "1m"),
            "50ms",
            "Target for the 99th percentile of request latency. Above it, or at 1.5 times the latency "
                    + "without background work, hinted handoff and anti-entropy slow down, at most to 1/256 of their "
                    + "rates.");
    static final SettingDefinition<Long> BACKGROUND_BYTES = SettingDefinition.of(
            "background.bytes",
            SettingType.bytes("1KiB", "1024GiB"),
            "8MiB",
            "Maximum memory for records that wait in hinted handoff, anti-entropy and recovery. A larger record "
                    + "is handled alone.");
    static final SettingDefinition<Optional<Duration>> PURGE_INTERVAL = SettingDefinition.of(
            "tombstones.purge-interval",
            SettingType.durationOrOff("1s", "1d"),
            "5s",
            "Interval between searches for tombstones that can be purged. A tombstone is purged when all its "
                    + "replicas have it and no member has an older version, so a member that is down delays purging. "
                    + "Requires anti-entropy. If it is off, expired values keep their room, too.");
    static final SettingDefinition<Optional<Integer>> PRUNE_THRESHOLD = SettingDefinition.of(
            "version-vector.prune-threshold",
            SettingType.numberOrOff(1, 1_000),
            "8",
            "Number of entries of ended incarnations at which a version vector is pruned. An entry is "
                    + "removed only when no member needs it. Requires tombstones.purge-interval.");

    static final SettingDefinition<String> STORAGE_ENGINE = SettingDefinition.of(
            "storage.engine",
            SettingType.name(),
            "memory",
            "Storage engine. Its own settings are under storage.ENGINE.");
    static final SettingDefinition<String> TRANSPORT_TYPE = SettingDefinition.computed(
            "transport.type",
            SettingType.name(),
            "in-process; with seeds grpc",
            "Transport. Its own settings are under transport.TYPE.");

    /** In the order of the documentation. */
    private static final List<SettingDefinition<?>> OF_NODE = List.of(
            NODE_ID,
            NODE_WEIGHT,
            NODE_ZONE,
            NODE_ADDRESS,
            CLUSTER_NAME,
            CLUSTER_SECRET,
            PARTITIONS,
            READY_TIMEOUT,
            SEED,
            N,
            R,
            W,
            PR,
            PW,
            REQUEST_TIMEOUT,
            WRITE_ID_RETENTION,
            SESSION_LIFETIME,
            MESSAGE_LIFETIME,
            CLOCK_SKEW_MAX,
            SUSPECT_AFTER,
            PROBE_BACKOFF_MAX,
            READ_FAN_OUT,
            HEDGE_MIN,
            HEDGE_MAX,
            REPAIR_SAMPLE,
            LIMIT_KEY,
            LIMIT_VALUE,
            LIMIT_RECORD,
            SIBLINGS_WARN,
            SIBLINGS_MAX,
            LIMIT_CONTEXT,
            IN_FLIGHT,
            LANE_QUEUE,
            CACHE_BYTES,
            HINTS_BYTES,
            HINTS_AGE,
            HINTS_RATE,
            ANTI_ENTROPY_INTERVAL,
            ANTI_ENTROPY_OBJECTS,
            ANTI_ENTROPY_EXCHANGES,
            ANTI_ENTROPY_RATE,
            BACKGROUND_P99_MAX,
            BACKGROUND_BYTES,
            PURGE_INTERVAL,
            PRUNE_THRESHOLD,
            STORAGE_ENGINE,
            TRANSPORT_TYPE);

    static final List<SettingDefinition<?>> ALL =
            Stream.concat(OF_NODE.stream(), StoreSchema.ALL.stream()).toList();

    private Schema() {}
}
