package io.dynamo.core.coordinator;

import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.core.replica.StorePolicy;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysRequest;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of the keys of a partition from R replicas and merges their answers. If fewer than R answer, it fails:
 * there is no partial page.
 */
final class PageRequest extends QuorumRequest {

    static final int KEYS_PER_PAGE = 256;

    private final byte[] after;
    private final CompletableFuture<PartitionKeys> result;
    private final List<ListKeysResponse> pages = new ArrayList<>(3);

    PageRequest(
            Coordinator home,
            StorePolicy store,
            int partition,
            byte[] after,
            ReadPlan plan,
            CompletableFuture<PartitionKeys> result) {
        super(home, store, partition, new Needs(plan.r(), plan.pr()), plan.timeoutNanos(), null);
        this.after = after;
        this.result = result;
    }

    /** Asks owners only. Keys that only fallbacks store are listed after their hints were handed off. */
    @Override
    ReplicaPlan replicaPlan(PreferenceList list) {
        return ReplicaPlan.owners(list);
    }

    @Override
    Message.Request message(ReplicaCall call) {
        return new ListKeysRequest(store.name(), partition, after, KEYS_PER_PAGE);
    }

    @Override
    void askSelf(ReplicaCall call) {
        if (home.isRecovering(store.name(), partition)) {
            refused(call, Rejection.Reason.RECOVERING.toString());
            return;
        }
        home.listKeys(store.name(), partition, after, KEYS_PER_PAGE, (page, failure) -> {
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
        if (!(response instanceof ListKeysResponse page)) {
            return null;
        }
        pages.add(page);
        return Status.VALUE;
    }

    @Override
    boolean counts(ReplicaCall call) {
        return call.isOk() && call.isOwner;
    }

    @Override
    void succeed() {
        byte[] horizon = null;
        for (ListKeysResponse page : pages) {
            if (page.more()) {
                byte[] last = page.entries().get(page.entries().size() - 1).key();
                horizon = horizon == null || Arrays.compareUnsigned(last, horizon) < 0 ? last : horizon;
            }
        }
        Map<byte[], VersionSet> known = new TreeMap<>(Arrays::compareUnsigned);
        for (ListKeysResponse page : pages) {
            for (ListKeysResponse.Entry entry : page.entries()) {
                if (horizon == null || Arrays.compareUnsigned(entry.key(), horizon) <= 0) {
                    known.merge(entry.key(), entry.set(), VersionSet::merge);
                }
            }
        }
        long wallMillis = home.runtime().wallMillis();
        List<byte[]> keys = new ArrayList<>(known.size());
        known.forEach((key, set) -> {
            VersionSet visible = store.lastWriteOnly() ? set.lastWriteOnly() : set;
            if (visible.asOf(wallMillis).distinctWrites().stream().anyMatch(version -> !version.isTombstone())) {
                keys.add(key);
            }
        });
        result.complete(new PartitionKeys(keys, horizon == null ? after : horizon, horizon != null));
    }

    @Override
    void fail() {
        result.completeExceptionally(Shortfall.failure(
                this, "keys of " + store.name() + " in partition " + partition, Outcome.NOT_APPLIED, null));
    }

    @Override
    void finished() {}

    @Override
    long hedgeNanos() {
        return TimeUnit.MILLISECONDS.toNanos(100);
    }

    @Override
    long stragglerNanos() {
        return 0;
    }
}
