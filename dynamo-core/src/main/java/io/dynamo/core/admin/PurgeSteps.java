package io.dynamo.core.admin;

import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.tombstone.PurgeLane;
import io.dynamo.core.tombstone.TombstoneSearch;
import io.dynamo.internal.operation.Failures;
import io.dynamo.proto.AdminRequest.Purge;
import io.dynamo.proto.AdminResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;

/**
 * Runs this member's part of {@code dynamo purge}. The command lets all members finish a step before it starts the next:
 *
 * <ol>
 *   <li>{@code HANDOFF}: this node has no hints, and no records of a partition that it has handed over.
 *   <li>{@code COMPARE}: it has all versions of the other primaries. So it has dropped a deleted value even if it missed
 *       the delete, and a later write has replaced the tombstone.
 *   <li>{@code TOMBSTONES}: the regular purge (ADR 0028) has removed the deleted records.
 *   <li>{@code FILES}: the storage engine has rewritten its files.
 * </ol>
 *
 * <p>A step checks one partition after the other. It pauses at a partition that is not ready, until the next poll, so
 * an abandoned command leaves no timer behind. Thread-safe: the state is confined to the node's first lane.
 */
final class PurgeSteps {
    private static final int RUNS_MAX = 16;

    private final NodeCore core;
    private final Executor lane;
    // A run that was evicted, or lost in a restart, starts over at its next poll.
    private final SequencedMap<Purge, Run> runs = new LinkedHashMap<>();

    PurgeSteps(NodeCore core) {
        this.core = core;
        this.lane = task -> core.firstLane().lane().execute(task);
    }

    CompletableFuture<AdminResponse.Purge> poll(Purge request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Run run = runs.computeIfAbsent(request, this::newRun);
                    runs.putLast(request, run);
                    if (runs.size() > RUNS_MAX) {
                        runs.pollFirstEntry();
                    }
                    run.resume();
                    return AdminResponse.Purge.newBuilder()
                            .setDone(run.isDone())
                            .setFailure(run.failure)
                            .build();
                },
                lane);
    }

    private Run newRun(Purge request) {
        int partitions = core.services().partitions();
        // The coordinator of a delete may have had a faster clock.
        long deletedByMillis = core.runtime().wallMillis()
                + core.settings().requests().clockSkewMax().toMillis();
        return switch (request.getStep()) {
            case HANDOFF -> new Run(partitions, this::isHandedOff);
            case COMPARE -> new Run(partitions, this::compare);
            case TOMBSTONES -> new Run(partitions, partition -> isPurged(partition, deletedByMillis));
            case FILES -> new Run(1, _ -> eraseFiles());
            case STEP_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalArgumentException(
                        "step = " + request.getStepValue() + "; use the same version for the command and the node");
        };
    }

    private CompletableFuture<Boolean> isHandedOff(int partition) {
        if (PurgeLane.everyNanos(core.settings().antiEntropy()) == 0) {
            throw new IllegalStateException(
                    "it purges no tombstones: turn on tombstones.purge-interval and anti-entropy.interval");
        }
        return core.read(
                partition,
                _ -> isEmpty(KeySpace.HINTS, partition)
                        && (primaries(partition).stream().anyMatch(Peer::isSelf)
                                || isEmpty(KeySpace.RECORDS, partition)));
    }

    private boolean isEmpty(KeySpace space, int partition) {
        try (StorageEngine.Scan scan = core.services()
                .engine()
                .scan(space, StoredKey.partitionRange(partition), StoredKey.endOfPartition(partition))) {
            return !scan.hasNext();
        }
    }

    private List<Peer> primaries(int partition) {
        return Arrays.stream(core.routing().preferenceList(partition))
                .limit(core.routing().replicasMax())
                .toList();
    }

    /** Counts the exchanges of a stable membership. The command starts over if the membership changes. */
    private CompletableFuture<Boolean> compare(int partition) {
        List<Peer> primaries = primaries(partition);
        if (primaries.size() == 1 || primaries.stream().noneMatch(Peer::isSelf)) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> isComplete = new CompletableFuture<>();
        List<Boolean> results = new ArrayList<>();
        core.compareNow(partition, result -> {
            results.add(result.hasAllPeerVersions());
            if (results.size() == primaries.size() - 1) {
                isComplete.complete(!results.contains(false));
            }
        });
        return isComplete;
    }

    private CompletableFuture<Boolean> isPurged(int partition, long deletedByMillis) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        search(partition, new TombstoneSearch(partition, deletedByMillis), result);
        return result;
    }

    private void search(int partition, TombstoneSearch search, CompletableFuture<Boolean> isPurged) {
        var _ = core.read(partition, data -> search.next(data.tombstones(), data.expiring()))
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        isPurged.completeExceptionally(failure);
                    } else if (result == TombstoneSearch.Result.MORE_PAGES) {
                        core.runtime()
                                .schedule(0, () -> search(partition, search, isPurged)); // lets requests run in between
                    } else {
                        isPurged.complete(result == TombstoneSearch.Result.NONE_LEFT);
                    }
                });
    }

    private CompletableFuture<Boolean> eraseFiles() {
        CompletableFuture<Boolean> erased = new CompletableFuture<>();
        core.services().engine().eraseDeleted(failure -> {
            if (failure == null) {
                erased.complete(true);
            } else {
                erased.completeExceptionally(failure);
            }
        });
        return erased;
    }

    /** One run of a step, which passes a number of checks in order. */
    private final class Run {
        private final int checks;
        private final IntFunction<CompletableFuture<Boolean>> check;
        private int passed;
        private boolean isChecking;
        private String failure = "";

        Run(int checks, IntFunction<CompletableFuture<Boolean>> check) {
            this.checks = checks;
            this.check = check;
        }

        boolean isDone() {
            return passed == checks;
        }

        void resume() {
            if (isChecking || isDone() || !failure.isEmpty()) {
                return;
            }
            isChecking = true;
            var _ = Failures.attempt(() -> check.apply(passed))
                    .whenComplete((isPassed, thrown) -> core.runtime()
                            .schedule(
                                    0,
                                    () -> lane.execute(() -> {
                                        isChecking = false;
                                        if (thrown != null) {
                                            failure = String.valueOf(
                                                    Failures.unwrap(thrown).getMessage());
                                        } else if (isPassed) {
                                            passed++;
                                            resume();
                                        }
                                    })));
        }
    }
}
