package io.dynamo.core.config;

import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings.RequestDefaults;
import io.dynamo.core.config.NodeSettings.StoreDurability;
import io.dynamo.core.config.NodeSettings.StoreSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads quorums, stores and profiles, and refuses impossible numbers. */
final class StoresReader {

    /** A number of replicas and the setting that it comes from. */
    private record Count(String name, int value) {}

    private final RawSettings raw;

    StoresReader(RawSettings raw) {
        this.raw = raw;
    }

    StoreSettings storeDefaults() {
        Count n = sharedN();
        return new StoreSettings(
                n.value(),
                StoreDefinition.NONE,
                Optional.empty(),
                Optional.empty(),
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                defaults("", n));
    }

    Map<String, StoreSettings> stores() {
        Map<String, StoreSettings> stores = new LinkedHashMap<>();
        raw.below(Schema.STORES).forEach(name -> stores.put(name, store(name)));
        return Collections.unmodifiableMap(stores);
    }

    /**
     * Reads the profiles. Each must fit at least one store; whether it fits the store of a request is checked by the
     * request.
     */
    Map<String, RequestDefaults> profiles() {
        Count largest = sharedN();
        for (String store : raw.below(Schema.STORES)) {
            Count n = storeN(store);
            largest = n.value() > largest.value() ? n : largest;
        }
        Map<String, RequestDefaults> profiles = new LinkedHashMap<>();
        for (String name : raw.below(Schema.PROFILES)) {
            profiles.put(name, profile(name, largest));
        }
        return Collections.unmodifiableMap(profiles);
    }

    private StoreSettings store(String name) {
        Count n = storeN(name);
        StoreMode mode = StoreMode.valueOf(
                raw.find(StoreSchema.STORE_MODE, name).orElse("undecided").toUpperCase(Locale.ROOT));
        Optional<String> reconciler = raw.find(StoreSchema.STORE_RECONCILER, name);
        if (mode == StoreMode.LWW && reconciler.isPresent()) {
            raw.refuse(
                    StoreSchema.STORE_RECONCILER.at(name),
                    "no setting, because " + raw.show(StoreSchema.STORE_MODE.at(name)));
        }
        Optional<StoreDurability> durability = raw.find(StoreSchema.STORE_DURABILITY, name)
                .map(text ->
                        StoreDurability.valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_')));
        return new StoreSettings(
                n.value(),
                new StoreDefinition(mode, raw.find(StoreSchema.STORE_N, name).orElse(StoreDefinition.UNDECIDED_N)),
                durability,
                writeBuffer(name, durability),
                raw.read(StoreSchema.STORE_BLIND_PUT, name).equals("allow"),
                clockTruncation(name, n),
                raw.read(StoreSchema.STORE_EXPIRES_AFTER, name),
                reconciler,
                defaults(name, n));
    }

    /** Requires an explicit durability, because the default of the engine may be {@code sync}. */
    private Optional<Integer> writeBuffer(String name, Optional<StoreDurability> durability) {
        Optional<Integer> objectsMax = raw.read(StoreSchema.STORE_UNSYNCED_WRITES_MAX, name);
        if (objectsMax.isPresent() && durability.orElse(StoreDurability.SYNC) == StoreDurability.SYNC) {
            raw.refuse(
                    StoreSchema.STORE_UNSYNCED_WRITES_MAX.at(name),
                    "off, because " + raw.show(StoreSchema.STORE_DURABILITY.at(name))
                            + " and not buffered or one-of-n");
        }
        return objectsMax;
    }

    /**
     * Requires room for 2 N entries. Each of the N replicas needs one entry; with less room, an entry could be removed
     * as soon as its incarnation has ended.
     */
    private Optional<Integer> clockTruncation(String name, Count n) {
        Optional<Integer> entriesMax = raw.read(StoreSchema.STORE_CLOCK_TRUNCATION, name);
        if (entriesMax.isPresent() && entriesMax.get() < 2 * n.value()) {
            raw.refuse(
                    StoreSchema.STORE_CLOCK_TRUNCATION.at(name),
                    "off, or at least " + 2 * n.value() + ", twice " + raw.show(n.name(), n.value()));
        }
        return entriesMax;
    }

    /** Returns complete defaults. An empty name stands for stores that the configuration does not name. */
    private RequestDefaults defaults(String store, Count n) {
        int majority = n.value() / 2 + 1;
        Count r = count(store, StoreSchema.STORE_R, Schema.R, majority);
        Count w = count(store, StoreSchema.STORE_W, Schema.W, majority);
        Count pr = count(store, StoreSchema.STORE_PR, Schema.PR, 0);
        Count pw = count(store, StoreSchema.STORE_PW, Schema.PW, 0);
        Count durable = new Count(StoreSchema.STORE_DURABLE.at(store), raw.read(StoreSchema.STORE_DURABLE, store));
        atMost(r, n);
        atMost(w, n);
        atMost(pr, r);
        atMost(pw, w);
        atMost(durable, w);
        return new RequestDefaults(
                Optional.of(r.value()),
                Optional.of(w.value()),
                Optional.of(pr.value()),
                Optional.of(pw.value()),
                Optional.of(durable.value()),
                timeout(StoreSchema.STORE_TIMEOUT, store).or(() -> Optional.of(raw.read(Schema.REQUEST_TIMEOUT))),
                raw.find(StoreSchema.STORE_FAN_OUT, store)
                        .or(() -> Optional.of(raw.read(Schema.READ_FAN_OUT)))
                        .map("all"::equals));
    }

    private RequestDefaults profile(String name, Count largestN) {
        Optional<Integer> r = profileCount(StoreSchema.PROFILE_R, name, largestN);
        Optional<Integer> w = profileCount(StoreSchema.PROFILE_W, name, largestN);
        Optional<Integer> pr = profileCount(StoreSchema.PROFILE_PR, name, largestN);
        Optional<Integer> pw = profileCount(StoreSchema.PROFILE_PW, name, largestN);
        Optional<Integer> durable = profileCount(StoreSchema.PROFILE_DURABLE, name, largestN);
        atMost(StoreSchema.PROFILE_PR.at(name), pr, StoreSchema.PROFILE_R.at(name), r);
        atMost(StoreSchema.PROFILE_PW.at(name), pw, StoreSchema.PROFILE_W.at(name), w);
        atMost(StoreSchema.PROFILE_DURABLE.at(name), durable, StoreSchema.PROFILE_W.at(name), w);
        return new RequestDefaults(
                r,
                w,
                pr,
                pw,
                durable,
                timeout(StoreSchema.PROFILE_TIMEOUT, name),
                raw.find(StoreSchema.PROFILE_FAN_OUT, name).map("all"::equals));
    }

    /** Limits a timeout to the retention of write ids. A longer request could not be repeated safely. */
    private Optional<Duration> timeout(SettingDefinition<Duration> setting, String chosen) {
        Optional<Duration> timeout = raw.find(setting, chosen);
        if (timeout.isPresent() && timeout.get().compareTo(raw.read(Schema.WRITE_ID_RETENTION)) > 0) {
            raw.refuse(
                    setting.at(chosen),
                    "at most " + raw.show(Schema.WRITE_ID_RETENTION.name(), Schema.WRITE_ID_RETENTION.defaultValue()));
        }
        return timeout;
    }

    private Optional<Integer> profileCount(SettingDefinition<Integer> setting, String name, Count largestN) {
        Optional<Integer> count = raw.find(setting, name);
        count.ifPresent(value -> atMost(new Count(setting.at(name), value), largestN));
        return count;
    }

    private Count sharedN() {
        return new Count(Schema.N.name(), raw.read(Schema.N));
    }

    private Count storeN(String store) {
        return raw.find(StoreSchema.STORE_N, store)
                .map(n -> new Count(StoreSchema.STORE_N.at(store), n))
                .orElseGet(this::sharedN);
    }

    /** Returns the store's own number, else the shared one, else the default. */
    private Count count(
            String store, SettingDefinition<Integer> own, SettingDefinition<Integer> shared, int defaultValue) {
        Optional<Integer> mine = store.isEmpty() ? Optional.empty() : raw.find(own, store);
        return mine.map(value -> new Count(own.at(store), value))
                .orElseGet(() -> new Count(shared.name(), raw.find(shared).orElse(defaultValue)));
    }

    private void atMost(String name, Optional<Integer> value, String limitName, Optional<Integer> limit) {
        if (value.isPresent() && limit.isPresent()) {
            atMost(new Count(name, value.get()), new Count(limitName, limit.get()));
        }
    }

    private void atMost(Count count, Count limit) {
        if (count.value() > limit.value()) {
            raw.problem(raw.show(count.name(), count.value()) + "; allowed: at most "
                    + raw.show(limit.name(), limit.value()));
        }
    }
}
