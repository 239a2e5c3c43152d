package io.dynamo.tests.sim;

import io.dynamo.api.Codec;
import io.dynamo.api.ReadResult;
import io.dynamo.api.document.Document;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.json.Json;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.CallChecker;
import io.dynamo.tests.check.CallChecker.DataLoss;
import io.dynamo.tests.check.CallEvent.Content;
import io.dynamo.tests.check.Exemption;
import io.dynamo.tests.check.Exemptions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds the checker and the watch of one key of the {@link Application}, and finds its marks in the stored versions. */
final class ApplicationKey implements CallChecker.Evidence {

    final String name;
    /** The marks of putAll, whose writes may be queued after those of later calls. */
    long bulkMarks;

    final CallChecker calls;
    final OrderChanges changes;

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final boolean isPlain;
    private final Map<Dot, Long> marks = new TreeMap<>();
    private final Map<Long, Long> slowestMillisByNotification = new TreeMap<>();
    private @Nullable Watcher<Document> watcher;
    private Content watched = Content.NONE;
    private int writes;

    ApplicationKey(VirtualCluster cluster, InvariantChecker checker, String name) {
        this.cluster = cluster;
        this.checker = checker;
        this.name = name;
        this.isPlain = name.startsWith(Application.VALUES);
        this.calls = new CallChecker(name, name.startsWith(Application.RECORDS), this, checker.history.exemptions);
        this.changes = new OrderChanges(name);
        checker.fallbacks.observe(name);
    }

    int nextNumber() {
        return writes++;
    }

    int writes() {
        return writes;
    }

    void watch(boolean losesWakeUps) {
        Watcher<Document> started = new Watcher<>(
                cluster.scheduler(), "watcher of " + name, losesWakeUps, () -> WatchChecker.open(cluster));
        started.start(
                Disks.storeOf(name),
                Document.CODEC,
                Document.RECONCILER,
                Disks.keyOf(name),
                read -> watched = notified("watch", read));
        watcher = started;
    }

    /** Checks what a watch of this key, or of its group, has passed to its listener. */
    Content notified(String watch, ReadResult<Document> read) {
        observe();
        Content content = content(read.value().orElse(Document.EMPTY));
        slowestMillisByNotification.put(cluster.scheduler().nowNanos(), checker.time.slowestMillis());
        calls.notified(watch, content, cluster.scheduler().nowNanos());
        if (name.startsWith(Application.RECORDS)) {
            // As JSON, which is how the command line and the dashboard show a record.
            read.value()
                    .map(Json::of)
                    .map(Codec.utf8()::encode)
                    .map(Json.codec(Order.class)::decode)
                    .map(Order::completed)
                    .ifPresent(changes::read);
        }
        return content;
    }

    void closeWatch() {
        if (watcher != null) {
            watcher.close();
        }
    }

    void awaitWatch(Content expected) {
        Watcher<Document> running = watcher;
        if (running != null
                && !cluster.runUntil(() -> watched.equals(expected) && running.isHealthy(), checker.watchLimit())) {
            checker.violated(
                    "WATCH " + name + ": " + running + " ends with " + watched + ", but a read shows " + expected);
        }
    }

    void observe() {
        checker.expiry.observe(name);
    }

    void judgeLive(long found, TrueTime.Interval began) {
        observe();
        checker.expiry.judgeLive(name, versionsWith(found).toList(), began);
        for (long rest = found; rest != 0; rest &= rest - 1) {
            checker.expiry.judgeExtended(
                    name, versionsWith(Long.lowestOneBit(rest)).toList(), began);
        }
    }

    void judgeLifetime(long added, long lifetimeMillis, TrueTime.Interval began) {
        checker.expiry.judgeLifetime(
                name,
                versionsWith(added)
                        .limit(1)
                        .filter(version -> coalescedWith(version, added) < added)
                        .filter(version -> (coalescedWith(version, added) & bulkMarks) == 0)
                        .toList(),
                lifetimeMillis,
                began);
    }

    /** Checks that an update without a lifetime does not expire before a sibling whose choice of expiry it has merged. */
    void judgeKeptExpiry(long added, long result) {
        versionsWith(added)
                .findFirst()
                .filter(update -> update.expiresAtMillis() != 0 && coalescedWith(update, added) == 0)
                .ifPresent(update -> versionsWith(result)
                        .filter(sibling -> (marks(sibling) & ~result) == 0
                                && checker.ledger.successorsOf(sibling).indexOf(update) == 0)
                        .filter(sibling -> checker.expiry.endMillis(sibling) > update.expiresAtMillis()
                                && checker.ledger.dotsOf(sibling.writeId()).size() == 1)
                        .forEach(sibling -> checker.violated("I1 " + name + ": the update " + update
                                + " has shortened the lifetime of " + sibling)));
    }

    /** Returns the marks that other calls have added in the same write. The last of their lifetimes applies to it. */
    private long coalescedWith(Version version, long added) {
        return checker.ledger.versions(name).stream()
                .takeWhile(earlier -> earlier != version)
                .mapToLong(this::marks)
                .reduce(marks(version) & ~added, (rest, old) -> rest & ~old);
    }

    long onAllPrimaries() {
        return checker.disks.primaries(name).stream()
                .mapToLong(id -> marks(checker.disks.record(id, name)))
                .reduce(-1, (a, b) -> a & b);
    }

    @Override
    public boolean hadExpired(long some, long nanos) {
        return versionsWith(some).anyMatch(version -> checker.expiry.hadExpired(version, nanos));
    }

    @Override
    public boolean hadExpiredWithout(long some, long removed, long nanos) {
        return versionsWith(some)
                .filter(version -> (marks(version) & removed) == 0)
                .filter(version -> versionsWith(removed).anyMatch(other -> outlives(other, version)))
                .anyMatch(version -> checker.expiry.hadExpired(version, nanos));
    }

    @Override
    public boolean mayBeExtended(long mark, long nanos) {
        Exemptions exemptions = checker.history.exemptions;
        return versionsWith(mark)
                .filter(version -> checker.expiry.hadExpired(version, nanos))
                .anyMatch(version -> exemptions.applies(
                                Exemption.EXPIRED_VALUE_UNSEEN,
                                versionsWith(-1).anyMatch(other -> checker.expiry.mayExtend(other, version)))
                        || exemptions.applies(Exemption.NO_MAJORITY_OF_CLOCKS, checker.time.wasInDoubtSince(0)));
    }

    @Override
    public boolean wasLiveOnSomeClock(long mark, long news, long notifiedNanos) {
        long readMillis = Objects.requireNonNull(slowestMillisByNotification.get(notifiedNanos))
                - ExpiryChecker.REQUEST_NANOS / 1_000_000;
        return versionsWith(mark).anyMatch(version -> (marks(version) & news) == 0 && !version.isExpiredAt(readMillis));
    }

    private boolean outlives(Version later, Version earlier) {
        long endMillis = checker.expiry.endMillis(earlier);
        return endMillis != Long.MAX_VALUE && !later.isExpiredAt(endMillis);
    }

    @Override
    public long skewNanosMax() {
        return checker.history.skewNanosMax;
    }

    @Override
    public boolean wasExecutedTwice(long mark) {
        return isPlain && versionsWith(mark).count() > 1;
    }

    @Override
    public List<DataLoss> lossesSince(long nanos) {
        boolean isBeyondW = checker.history.destroyedSince(nanos)
                >= checker.profile().shape().w();
        return checker.disks
                .lossesSince(nanos)
                .map(loss -> new DataLoss(
                        loss.nanos(),
                        marks(loss.left(name)),
                        removedBy(loss.left(name)),
                        isBeyondW,
                        loss.isAcceptedSnapshot() ? marks(loss.left(name)) | purgedButOnSnapshots() : 0))
                .toList();
    }

    /** A purge that was already decided may remove the last tombstone just after the restore. */
    private long purgedButOnSnapshots() {
        CausalContext purged = checker.forgotten(name);
        return checker.ledger.versions(name).stream()
                .filter(version -> checker.disks.isOnAcceptedSnapshot(version) && purged.contains(version.dot()))
                .mapToLong(this::marks)
                .reduce(0, (a, b) -> a | b);
    }

    private long removedBy(VersionSet set) {
        CausalContext known = set.context().join(checker.forgotten(name));
        return ~marks(set)
                & checker.ledger.versions(name).stream()
                        .filter(version -> known.contains(version.dot()))
                        .mapToLong(this::marks)
                        .reduce(0, (a, b) -> a | b);
    }

    private Stream<Version> versionsWith(long some) {
        return checker.ledger.versions(name).stream().filter(version -> (marks(version) & some) != 0);
    }

    private long marks(VersionSet set) {
        return set.versions().stream().mapToLong(this::marks).reduce(0, (a, b) -> a | b);
    }

    private long marks(Version version) {
        return version.isTombstone()
                ? 0
                : marks.computeIfAbsent(
                        version.dot(),
                        dot -> content(Objects.requireNonNull(version.value())).marks());
    }

    private Content content(byte[] value) {
        return isPlain
                ? Content.of(Stream.of(Integer.valueOf(Codec.utf8().decode(value))), 0, 0)
                : content(Document.CODEC.decode(value));
    }

    private static Content content(Document document) {
        return Content.of(
                document.children("/items").stream().map(Integer::valueOf),
                document.sum("/count"),
                document.get("/balance").map(Long::parseLong).orElse(0L) + document.sum("/balance"));
    }
}
