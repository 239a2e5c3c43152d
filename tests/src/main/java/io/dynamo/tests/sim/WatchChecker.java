package io.dynamo.tests.sim;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.Exemption;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Checks that a watcher never goes back (BACK), and ends with what a read shows (WATCH). It may go back only if no member
 * stores the newer state any more.
 */
final class WatchChecker {
    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final Plan plan;
    private final Watcher<String> watcher;
    private final String name;
    private final String store;
    private final String key;
    private List<String> shown = List.of();
    // The contexts of all calls so far.
    private CausalContext seen = CausalContext.EMPTY;

    WatchChecker(VirtualCluster cluster, InvariantChecker checker, Plan plan, Watcher<String> watcher, String name) {
        this.cluster = cluster;
        this.checker = checker;
        this.plan = plan;
        this.watcher = watcher;
        this.name = name;
        this.store = name.substring(0, name.indexOf('/'));
        this.key = name.substring(store.length() + 1);
    }

    static Reconciler<String> reconciler(String store) {
        return store.equals(VirtualCluster.LWW_STORE) ? Reconciler.lastWriteWins() : Reconciler.siblings();
    }

    private WatchChecker watchKey() {
        watcher.start(store, Codec.utf8(), reconciler(store), key, read -> {
            called(read);
            if (!read.siblings().isEmpty()) {
                checker.occurred(Feature.WATCHES);
            }
        });
        return this;
    }

    /** Starts the watchers of a plan, each on one of its keys. */
    static List<WatchChecker> start(VirtualCluster cluster, InvariantChecker checker, Plan plan) {
        List<String> keys = plan.clientKeys();
        SeededRandom random = new SeededRandom(plan.seed(), "watched");
        List<WatchChecker> all = new ArrayList<>();
        if (!keys.isEmpty()) {
            for (Watcher<String> watcher : Watcher.<String>of(plan.seed(), cluster.scheduler(), () -> open(cluster))) {
                all.add(new WatchChecker(cluster, checker, plan, watcher, keys.get(random.below(keys.size())))
                        .watchKey());
            }
        }
        return all;
    }

    static List<DynamoNode> open(VirtualCluster cluster) {
        return cluster.ids().stream()
                .map(cluster::node)
                .filter(Objects::nonNull)
                .toList();
    }

    void called(ReadResult<String> read) {
        CausalContext context = ((ContextTokens.Seen) read.context()).causal();
        checker.expiry.observe(name);
        VersionSet stored = stored();
        List<Version> current = DotLedger.visible(store, stored).versions();
        boolean hasLostValue = current.stream()
                .anyMatch(version -> shown.contains(text(version))
                        && !read.siblings().contains(text(version))
                        && seen.contains(version.dot())
                        && !context.contains(version.dot()));
        boolean hasOldValue = read.siblings().stream()
                .filter(value -> !shown.contains(value))
                .filter(value ->
                        current.stream().noneMatch(version -> text(version).equals(value)))
                .anyMatch(value -> wasSeen(value, context)
                        && !isRestoredByHint(value, current)
                        && !isRestoredSibling(value, read.siblings(), context)
                        && !wasExtendedAfterExpiry(value, context)
                        && !hasWinnerBeenRetried(value, context)
                        && !isKeptRetry(value, read.siblings(), context));
        if ((hasLostValue || hasOldValue)
                && !checker.history.exemptions.applies(
                        Exemption.READ_AFTER_DATA_LOSS,
                        read.answered().stream().anyMatch(this::hasLostData)
                                || checker.history.destroyedSince(0)
                                        >= plan.profile().shape().w())) {
            checker.violated("BACK " + name + ": " + watcher + " got " + read.siblings() + " after " + shown + " at "
                    + cluster.now().toMillis() + " ms, from " + read.answered() + "; the members store " + stored);
        }
        shown = read.siblings();
        seen = seen.join(context);
    }

    /** A write that was executed twice has two versions, and the second may be news. */
    private boolean wasSeen(String value, CausalContext context) {
        List<Version> versions = checker.ledger.versionsOf(name, TestValues.numberIn(name, value));
        return !versions.isEmpty()
                && versions.stream().map(Version::dot).filter(context::contains).allMatch(seen::contains);
    }

    /**
     * A write that was executed twice gets the timestamp of its retry, so a concurrent one may win after all (ADR
     * 0003).
     */
    private boolean hasWinnerBeenRetried(String value, CausalContext context) {
        return checker.history.exemptions.applies(
                Exemption.EXECUTED_TWICE,
                store.equals(VirtualCluster.LWW_STORE)
                        && context.covers(seen)
                        && shown.stream().anyMatch(winner -> !wasSeen(winner, context))
                        && checker.ledger.versionsOf(name, TestValues.numberIn(name, value)).stream()
                                .anyMatch(version -> checker.ledger.isCurrentIn(context, version)));
    }

    /**
     * Replicas that never had the replaced first attempt of a write keep its retry (ADR 0003). The other siblings stay,
     * unless the read also has a new write that replaces them.
     */
    private boolean isKeptRetry(String value, List<String> siblings, CausalContext context) {
        return checker.history.exemptions.applies(
                Exemption.EXECUTED_TWICE,
                !store.equals(VirtualCluster.LWW_STORE)
                        && context.covers(seen)
                        && (siblings.containsAll(shown) || !seen.covers(context))
                        && checker.ledger.isOnlyFirstAttemptReplaced(name, TestValues.numberIn(name, value), context));
    }

    /** Primaries that missed a longer-lived sibling drop a value too early. It is still current if a hint has it (ADR 0029). */
    private boolean isRestoredByHint(String value, List<Version> current) {
        List<Dot> dots = current.stream().map(Version::dot).toList();
        return current.stream().anyMatch(sibling -> sibling.value() != null)
                && checker.disks.copies(name).stream()
                        .flatMap(copy -> copy.versions().stream())
                        .anyMatch(version -> text(version).equals(value) && dots.contains(version.dot()));
    }

    /**
     * A dropped sibling that gets its value back is a newer state with the same context (ADR 0029). A write that the
     * read has not seen may have replaced it by now.
     */
    private boolean isRestoredSibling(String value, List<String> siblings, CausalContext context) {
        return !shown.isEmpty()
                && siblings.containsAll(shown)
                && context.equals(seen)
                && checker.ledger.versionsOf(name, TestValues.numberIn(name, value)).stream()
                        .filter(version -> checker.ledger.isCurrentIn(context, version))
                        .anyMatch(version -> checker.expiry.hadExpired(version, Long.MAX_VALUE));
    }

    /** An expired value is live again if a concurrent write extends it. The read must then have news. */
    private boolean wasExtendedAfterExpiry(String value, CausalContext context) {
        return checker.history.exemptions.applies(
                Exemption.EXPIRED_VALUE_UNSEEN,
                !seen.covers(context)
                        && checker.ledger.versionsOf(name, TestValues.numberIn(name, value)).stream()
                                .anyMatch(version -> checker.expiry.hadExpired(version, Long.MAX_VALUE)));
    }

    private boolean hasLostData(String id) {
        return cluster.machine(id).wipes > 0 || checker.history.isDestroyedSince(id, 0);
    }

    private VersionSet stored() {
        return cluster.ids().stream()
                .filter(id -> !cluster.isRecoveringFromDiskLoss(id))
                .map(id -> checker.disks.record(id, name))
                .reduce(VersionSet.EMPTY, VersionSet::merge);
    }

    private static String text(Version version) {
        byte[] value = version.value();
        return value == null ? "" : new String(value, StandardCharsets.UTF_8);
    }

    void close() {
        watcher.close();
    }

    /** Waits until the watcher has what a read of all primaries shows. Nobody may write meanwhile. */
    void awaitLastState() {
        List<String> expected = open(cluster)
                .get(0)
                .store(store, Codec.utf8(), reconciler(store))
                .get(key, Option.r(plan.profile().shape().n()))
                .siblings();
        if (!cluster.runUntil(() -> shown.equals(expected) && watcher.isHealthy(), checker.watchLimit())) {
            checker.violated(
                    "WATCH " + name + ": " + watcher + " ends with " + shown + ", but a read shows " + expected);
        }
    }
}
