package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest.Detail;
import io.dynamo.core.wire.ReplicaProtocol.ScanResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a scan of a partition from R replicas and merges their answers. If fewer than R answer, it fails:
 * there is no partial page.
 */
final class PageRequest extends QuorumRequest {

    private static final long HEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ScanRequest request;
    private final ReadPlan plan;
    private final CompletableFuture<PartitionPage> result;
    private final List<ScanResponse> pages = new ArrayList<>(3);

    PageRequest(
            Coordinator coordinator,
            StorePolicy store,
            ScanRequest request,
            ReadPlan plan,
            CompletableFuture<PartitionPage> result) {
        super(
                coordinator,
                store,
                coordinator.quorum(Quorum.Kind.SCAN, store, request.partition(), plan.r(), plan.pr()),
                plan.timeoutNanos(),
                null);
        this.request = request;
        this.plan = plan;
        this.result = result;
    }

    /** Asks owners only, nearest first. Keys that only fallbacks store are listed after their hints were handed off. */
    @Override
    ReplicaPlan replicaPlan(PreferenceList list) {
        return ReplicaPlan.owners(list)
                .sorted(Comparator.comparingLong(peer -> peer.isUp() ? peer.distanceNanos() : Long.MAX_VALUE));
    }

    @Override
    long hedgeNanos() {
        return HEDGE_NANOS + awaitedDistanceNanos();
    }

    @Override
    Message.Request message(ReplicaCall call) {
        return request;
    }

    @Override
    void askSelf(ReplicaCall call) {
        if (coordinator.isRecovering(store.name(), request.partition())) {
            refused(call, Rejection.Reason.RECOVERING.toString());
            return;
        }
        coordinator.readPage(request, (page, failure) -> {
            if (page != null) {
                pages.add(page);
                accepted(call, Status.VALUE);
            } else {
                refused(call, String.valueOf(failure));
            }
        });
    }

    @Override
    @Nullable
    Status take(ReplicaCall call, Message.Response response) {
        if (!(response instanceof ScanResponse page) || (isWithheld(page) && request.shareBytes() == 0)) {
            return null;
        }
        pages.add(page);
        return Status.VALUE;
    }

    @Override
    void succeed() {
        NavigableMap<byte[], List<ScanResponse.Entry>> copies = new TreeMap<>(Arrays::compareUnsigned);
        NavigableMap<byte[], byte[]> ends = new TreeMap<>(Arrays::compareUnsigned);
        for (ScanResponse page : pages) {
            if (isWithheld(page)) {
                result.complete(new PartitionPage(List.of(), request.after()));
                return;
            }
            for (ScanResponse.Entry entry : page.entries()) {
                copies.computeIfAbsent(LocalPage.place(request, entry.key()), place -> new ArrayList<>(3))
                        .add(entry);
            }
            if (page.more()) {
                byte[] last = page.entries().get(page.entries().size() - 1).key();
                ends.put(LocalPage.place(request, last), last);
            }
        }
        // Beyond the end of the shortest page, the answer of one replica is missing.
        Map.Entry<byte[], byte[]> end = ends.firstEntry();
        List<String> answered = quorum.answered();
        List<PartitionPage.Entry> entries = new ArrayList<>();
        for (List<ScanResponse.Entry> ofKey : (end == null ? copies : copies.headMap(end.getKey(), true)).values()) {
            List<VersionSet> sets =
                    ofKey.stream().flatMap(copy -> copy.set().stream()).toList();
            if (!sets.isEmpty() && sets.size() < ofKey.size() && request.detail() == Detail.KEYS) {
                askForVersions();
                return;
            }
            VersionSet merged = sets.stream().reduce(VersionSet.EMPTY, VersionSet::merge);
            if (sets.isEmpty() || hasValue(merged)) {
                boolean isConverged =
                        sets.size() == pages.size() && sets.stream().allMatch(set -> set.merge(merged) == set);
                entries.add(new PartitionPage.Entry(
                        ofKey.get(0).key(), new CoordinatedRead(merged, answered, isConverged, trace(), false)));
            }
        }
        result.complete(new PartitionPage(entries, end == null ? null : end.getValue()));
    }

    private static boolean isWithheld(ScanResponse page) {
        return page.more() && page.entries().isEmpty();
    }

    private boolean hasValue(VersionSet set) {
        VersionSet visible = store.lastWriteOnly() ? set.lastWriteOnly() : set;
        return coordinator.clock().earliestMillis() < visible.expiresAtMillis();
    }

    /** Reads the page again: one replica has a value, another may have deleted it, and only the versions can decide. */
    private void askForVersions() {
        ScanRequest again = new ScanRequest(
                request.store(),
                request.partition(),
                request.prefix(),
                request.after(),
                Detail.VERSIONS,
                request.shareBytes());
        coordinator.scan(store, again, plan, result);
    }

    @Override
    void fail() {
        String operation = (request.detail() == Detail.VALUES ? "scan of " : "keys of ") + store.name()
                + " in partition " + request.partition();
        result.completeExceptionally(quorum.failure(operation, Outcome.NOT_APPLIED, null, elapsedNanos()));
    }
}
