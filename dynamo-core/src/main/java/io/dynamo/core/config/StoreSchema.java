package io.dynamo.core.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Defines the settings of stores and request profiles. */
final class StoreSchema {

    static final int REPLICAS_MAX = 50;
    static final SettingType<Integer> REPLICAS = SettingType.number(1, REPLICAS_MAX);
    static final SettingType<Integer> REPLICAS_OR_NONE = SettingType.number(0, REPLICAS_MAX);
    static final SettingType<Duration> REQUEST_TIME = SettingType.duration("1ms", "1h");
    static final SettingType<String> FAN_OUT = SettingType.choice("quorum", "all");

    static final SettingDefinition<Integer> STORE_N = SettingDefinition.computed(
            "stores.NAME.n",
            REPLICAS,
            "quorum.n",
            "N of a new store; the cluster learns it. Later only a command changes it.");
    static final SettingDefinition<Integer> STORE_R = SettingDefinition.computed(
            "stores.NAME.r", REPLICAS, "quorum.r, else a majority of the store's N", "R of this store.");
    static final SettingDefinition<Integer> STORE_W = SettingDefinition.computed(
            "stores.NAME.w", REPLICAS, "quorum.w, else a majority of the store's N", "W of this store.");
    static final SettingDefinition<Integer> STORE_PR = SettingDefinition.computed(
            "stores.NAME.pr",
            REPLICAS_OR_NONE,
            "quorum.pr",
            "Answers from primaries (owners) that a read needs; at most R.");
    static final SettingDefinition<Integer> STORE_PW = SettingDefinition.computed(
            "stores.NAME.pw",
            REPLICAS_OR_NONE,
            "quorum.pw",
            "Acknowledgements from primaries (owners) that a write needs; at most W.");
    static final SettingDefinition<Integer> STORE_DURABLE = SettingDefinition.of(
            "stores.NAME.durable",
            REPLICAS_OR_NONE,
            "0",
            "Number of the W acknowledgements that must be synced to disk; at most W.");
    static final SettingDefinition<Duration> STORE_TIMEOUT = SettingDefinition.computed(
            "stores.NAME.timeout", REQUEST_TIME, "request.timeout", "Timeout of a request to this store.");
    static final SettingDefinition<String> STORE_FAN_OUT = SettingDefinition.computed(
            "stores.NAME.fan-out", FAN_OUT, "read.fan-out", "Replicas that a read contacts, see read.fan-out.");
    static final SettingDefinition<String> STORE_MODE = SettingDefinition.computed(
            "stores.NAME.mode",
            SettingType.choice("siblings", "lww"),
            "lww if first opened with Reconciler.lastWriteWins(), else siblings",
            "Treatment of concurrent writes in a new store: siblings (keep all, merge on read) or lww (last write "
                    + "wins). The cluster learns it, and it never changes.");
    static final SettingDefinition<String> STORE_DURABILITY = SettingDefinition.computed(
            "stores.NAME.durability",
            SettingType.choice("sync", "buffered", "one-of-n"),
            "chosen by the storage engine",
            "Meaning of an acknowledgement: sync (synced to disk), buffered (passed to the operating "
                    + "system), or one-of-n (buffered, and one replica also syncs in the background).");
    static final SettingDefinition<Optional<Integer>> STORE_UNSYNCED_WRITES_MAX = SettingDefinition.of(
            "stores.NAME.unsynced-writes-max",
            SettingType.numberOrOff(1, 100_000),
            "off",
            "Maximum number of writes that a replica may acknowledge while they are only in its memory; a "
                    + "crash of the process loses them. Requires durability = buffered or one-of-n.");
    static final SettingDefinition<String> STORE_BLIND_PUT = SettingDefinition.of(
            "stores.NAME.blind-put",
            SettingType.choice("allow", "refuse"),
            "allow",
            "Whether a put without a context is accepted.");
    static final SettingDefinition<Optional<Integer>> STORE_CLOCK_TRUNCATION = SettingDefinition.of(
            "stores.NAME.clock-truncation",
            SettingType.numberOrOff(10, 1_000),
            "off",
            "Maximum number of entries of a version vector, at least 2 N. Above it, a write removes the "
                    + "oldest entries of ended incarnations (Dynamo §4.4). Overwritten and deleted values may then "
                    + "come back.");
    static final SettingDefinition<Optional<Duration>> STORE_EXPIRES_AFTER = SettingDefinition.of(
            "stores.NAME.expires-after",
            SettingType.durationOrOff("1ms", "3650d"),
            "off",
            "Default time to live for values written without their own; expired values count as deleted.");
    static final SettingDefinition<String> STORE_RECONCILER = SettingDefinition.computed(
            "stores.NAME.reconciler",
            SettingType.choice("siblings", "add-wins-cart", "union-cart"),
            "the reconciler of the application",
            "Built-in merge function for siblings. Not for mode = lww, which has none.");

    static final SettingDefinition<Integer> PROFILE_R =
            SettingDefinition.computed("profiles.NAME.r", REPLICAS, "the store's", "R.");
    static final SettingDefinition<Integer> PROFILE_W =
            SettingDefinition.computed("profiles.NAME.w", REPLICAS, "the store's", "W.");
    static final SettingDefinition<Integer> PROFILE_PR = SettingDefinition.computed(
            "profiles.NAME.pr", REPLICAS_OR_NONE, "the store's", "Answers from primaries (owners); at most R.");
    static final SettingDefinition<Integer> PROFILE_PW = SettingDefinition.computed(
            "profiles.NAME.pw",
            REPLICAS_OR_NONE,
            "the store's",
            "Acknowledgements from primaries (owners); at most W.");
    static final SettingDefinition<Integer> PROFILE_DURABLE = SettingDefinition.computed(
            "profiles.NAME.durable",
            REPLICAS_OR_NONE,
            "the store's",
            "Acknowledgements that must be synced to disk; at most W.");
    static final SettingDefinition<Duration> PROFILE_TIMEOUT =
            SettingDefinition.computed("profiles.NAME.timeout", REQUEST_TIME, "the store's", "Timeout of a request.");
    static final SettingDefinition<String> PROFILE_FAN_OUT = SettingDefinition.computed(
            "profiles.NAME.fan-out", FAN_OUT, "the store's", "Replicas that a read contacts, see read.fan-out.");

    /** In the order of the documentation. */
    static final List<SettingDefinition<?>> ALL = List.of(
            STORE_N,
            STORE_R,
            STORE_W,
            STORE_PR,
            STORE_PW,
            STORE_DURABLE,
            STORE_TIMEOUT,
            STORE_FAN_OUT,
            STORE_MODE,
            STORE_DURABILITY,
            STORE_UNSYNCED_WRITES_MAX,
            STORE_BLIND_PUT,
            STORE_CLOCK_TRUNCATION,
            STORE_EXPIRES_AFTER,
            STORE_RECONCILER,
            PROFILE_R,
            PROFILE_W,
            PROFILE_PR,
            PROFILE_PW,
            PROFILE_DURABLE,
            PROFILE_TIMEOUT,
            PROFILE_FAN_OUT);

    private StoreSchema() {}
}
