package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.core.peer.Peer;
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
 * Reads one page of a scan of a partition from R replicas, and merges their answers key by key. The pages of the
 * replicas may end at different keys, so the merged page ends where the shortest one does. If fewer than R replicas
 * answer, the request fails: there is no partial page.
 */
final class PageRequest extends QuorumRequest {

    static final long HEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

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
                /* recorder= */ null);
        this.request = request;
        this.plan = plan;
        this.result = result;
    }

    /**
     * Asks the primary replicas, nearest first. The {@link WriteHolders} among the fallbacks add their hints to the page,
     * but do not count towards R.
     */
    @Override
    ReplicaPlan replicaPlan(PreferenceList list) {
        List<Peer> holders = WriteHolders.of(
                list,
                quorum.required(),
                coordinator.routing().quorum(store.name()).w());
        return ReplicaPlan.primaries(list, holders)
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
        if (coordinator.isRecovering(request.partition())) {
            onRefused(call, Rejection.Reason.RECOVERING.toString());
            return;
        }
        coordinator.readPage(request, (page, failure) -> {
            if (page != null) {
                pages.add(page);
                onAccepted(call, Status.VALUE);
            } else {
                onRefused(call, String.valueOf(failure));
            }
        });
    }

    @Override
    @Nullable
    Status recordResponse(ReplicaCall call, Message.Response response) {
        if (!(response instanceof ScanResponse page) || (isWithheld(page) && request.shareBytes() == 0)) {
            return null;
        }
        pages.add(page);
        return Status.VALUE;
    }

    /** Groups the entries of all pages by key, merges each group, and returns the keys that have a live value. */
    @Override
    void succeed() {
        NavigableMap<byte[], List<ScanResponse.Entry>> copies = new TreeMap<>(Arrays::compareUnsigned);
        NavigableMap<byte[], byte[]> pageEnds = new TreeMap<>(Arrays::compareUnsigned);
        for (ScanResponse page : pages) {
            if (isWithheld(page)) {
                // An empty page that ends where it began makes the caller ask for this page again.
                result.complete(new PartitionPage(List.of(), request.after()));
                return;
            }
            for (ScanResponse.Entry entry : page.entries()) {
                copies.computeIfAbsent(LocalPage.sortKey(request, entry.key()), absent -> new ArrayList<>(3))
                        .add(entry);
            }
            if (page.more()) {
                byte[] last = page.entries().get(page.entries().size() - 1).key();
                pageEnds.put(LocalPage.sortKey(request, last), last);
            }
        }
        // Beyond the end of the shortest page, the answer of one replica is missing.
        Map.Entry<byte[], byte[]> end = pageEnds.firstEntry();
        List<String> answered = quorum.answered();
        List<PartitionPage.Entry> entries = new ArrayList<>();
        for (var keyCopies : (end == null ? copies : copies.headMap(end.getKey(), true)).values()) {
            List<VersionSet> sets =
                    keyCopies.stream().flatMap(copy -> copy.set().stream()).toList();
            // In a key listing, a replica omits the versions of a key if all of them are live values. If only some
            // replicas have omitted them, the copies cannot be merged.
            if (!sets.isEmpty() && sets.size() < keyCopies.size() && request.detail() == Detail.KEYS) {
                askForVersions();
                return;
            }
            VersionSet merged = sets.stream().reduce(VersionSet.EMPTY, VersionSet::merge);
            if (sets.isEmpty() || hasValue(merged)) {
                boolean isConverged =
                        sets.size() == pages.size() && sets.stream().allMatch(set -> set.merge(merged) == set);
                entries.add(new PartitionPage.Entry(
                        keyCopies.get(0).key(), new CoordinatedRead(merged, answered, isConverged, trace(), false)));
            }
        }
        result.complete(new PartitionPage(entries, end == null ? null : end.getValue()));
    }

    /** Returns whether the replica sent no entries because its page would exceed the request's byte budget. */
    private static boolean isWithheld(ScanResponse page) {
        return page.more() && page.entries().isEmpty();
    }

    private boolean hasValue(VersionSet set) {
        VersionSet visible = store.lastWriteOnly() ? set.lastWriteOnly() : set;
        return coordinator.clock().earliestMillis() < visible.expiresAtMillis();
    }

    /** Reads the page again: one replica has a value, another may have deleted it, and only the versions can decide. */
    private void askForVersions() {
        ScanRequest withVersions = new ScanRequest(
                request.store(),
                request.partition(),
                request.prefix(),
                request.after(),
                Detail.VERSIONS,
                request.shareBytes());
        coordinator.scan(store, withVersions, plan, result);
    }

    @Override
    void fail() {
        String operation = (request.detail() == Detail.VALUES ? "scan of " : "keys of ") + store.name()
                + " in partition " + request.partition();
        result.completeExceptionally(quorum.failure(operation, Outcome.NOT_APPLIED, null, elapsedNanos()));
    }
}
