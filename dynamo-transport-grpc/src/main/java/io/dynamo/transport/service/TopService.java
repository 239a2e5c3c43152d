package io.dynamo.transport.service;

import io.dynamo.api.OverloadedException;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.TopGrpc;
import io.dynamo.client.proto.TopRequest;
import io.dynamo.client.proto.TopResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.store.Stores;
import io.dynamo.internal.top.BusiestKeys;
import io.dynamo.internal.top.KeyCounter;
import io.dynamo.internal.top.KeyCounts;
import io.dynamo.spi.ClientService;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Implements the gRPC service {@code dynamo.internal.v1.Top}, which counts the calls per key for a limited time. It
 * bypasses {@link Admission}, because it is needed most on an overloaded node. Thread: called on event loops; never
 * blocks.
 */
final class TopService extends TopGrpc.TopImplBase {

    /** Each observer adds work to every request. */
    static final int OBSERVERS_MAX = 4;

    private final RemoteServices services;
    private final ScheduledExecutorService timer;
    private final Semaphore slots = new Semaphore(OBSERVERS_MAX);

    TopService(RemoteServices services, ScheduledExecutorService timer) {
        this.services = services;
        this.timer = timer;
    }

    @Override
    public void count(TopRequest request, StreamObserver<TopResponse> answer) {
        try {
            ClientService node = services.node(request.getCluster());
            request.getStoresList().forEach(Stores::checkName);
            CompletableFuture<KeyCounts> counts = observe(node, Set.copyOf(request.getStoresList()), millis(request));
            Context.current().addListener(ended -> counts.cancel(false), Runnable::run);
            var unused = counts.thenApply(result -> response(node, request, result))
                    .whenComplete((response, failure) -> {
                        if (!counts.isCancelled()) {
                            RemoteServices.reply(answer, response, failure);
                        }
                    });
        } catch (RuntimeException e) {
            answer.onError(ErrorMapper.ofRead(e));
        }
    }

    private static long millis(TopRequest request) {
        long millis = Integer.toUnsignedLong(request.getDurationMillis());
        long min = BusiestKeys.DURATION_MIN.toMillis();
        long max = BusiestKeys.DURATION_MAX.toMillis();
        if (millis < min || millis > max) {
            throw new IllegalArgumentException("duration_millis = " + millis + "; allowed: " + min + " to " + max);
        }
        return millis;
    }

    /** Counts until the time is over or the result is cancelled. The slot is free again before the result arrives. */
    private CompletableFuture<KeyCounts> observe(ClientService node, Set<String> stores, long millis) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        Future<?> alarm = timer.schedule(() -> over.complete(true), millis, TimeUnit.MILLISECONDS);
        if (!slots.tryAcquire()) {
            alarm.cancel(false);
            throw new OverloadedException(
                    "the node already counts keys for " + OBSERVERS_MAX + " callers: retry later",
                    Duration.ofSeconds(1));
        }
        KeyCounter counter = new KeyCounter(stores);
        Runnable stop = node.observeKeys(counter);
        var stopped = over.whenComplete((done, cancelled) -> {
            stop.run();
            alarm.cancel(false);
            slots.release();
        });
        return Failures.cancelling(over, stopped.thenApply(done -> counter.counts()));
    }

    private static TopResponse response(ClientService node, TopRequest request, KeyCounts counts) {
        TopResponse.Builder response = TopResponse.newBuilder()
                .setNode(node.health().node())
                .addAllStores(request.getStoresList())
                .setTotal(counts.total())
                .setMissedMax(counts.missedMax());
        node.ring().members().forEach(member -> response.addMembers(member.id()));
        for (KeyCounts.Count count : counts.keys()) {
            response.addKeys(TopResponse.Count.newBuilder()
                    .setStore(count.key().store())
                    .setKey(count.key().text())
                    .setHash(count.key().hash())
                    .setReads(count.reads())
                    .setWrites(count.writes()));
        }
        return response.build();
    }
}
