package io.dynamo.client;

import io.dynamo.client.FailoverCall.Hedge;
import io.dynamo.client.FailoverCall.Operation;
import io.dynamo.client.proto.TopGrpc;
import io.dynamo.client.proto.TopRequest;
import io.dynamo.client.proto.TopResponse;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.top.BusiestKeys.Result;
import io.dynamo.internal.top.KeyCounts;
import io.dynamo.internal.top.KeyCounts.Count;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** Asks all members at once to count their calls per key, and adds up the responses. Thread-safe. */
final class TopCall {

    private final Map<String, TopResponse> responses = new ConcurrentSkipListMap<>();
    private final Map<String, Throwable> failures = new ConcurrentSkipListMap<>();

    private TopCall() {}

    static CompletableFuture<Result> start(Connection connection, List<String> stores, Duration duration) {
        TopRequest request = TopRequest.newBuilder()
                .setCluster(connection.ring.cluster())
                .addAllStores(stores)
                .setDurationMillis(Math.toIntExact(duration.toMillis()))
                .build();
        var operation = Operation.idempotent(
                "top", TopGrpc.getCountMethod(), request, duration.plus(connection.timeout()), Hedge.NEVER);
        TopCall call = new TopCall();
        CompletableFuture<?>[] asked = connection.ring.currentRing().ids().stream()
                .map(member -> connection
                        .askMember(operation, member, response -> connection.ring.digest())
                        .thenAccept(response -> call.onResponse(member, response))
                        .exceptionally(failure -> {
                            call.failures.put(member, Failures.unwrap(failure));
                            return null;
                        }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(asked)
                .thenApplyAsync(ended -> call.result(), connection.runtime().callbacks());
    }

    private void onResponse(String member, TopResponse response) {
        // A stale DNS record can lead to another member, whose calls would then be counted twice.
        if (!response.getNode().equals(member)) {
            throw new IllegalStateException("its address leads to node " + response.getNode());
        }
        responses.put(member, response);
    }

    private Result result() {
        SortedMap<String, String> missing = new TreeMap<>();
        failures.forEach((member, failure) -> {
            if (responses.isEmpty() && failure instanceof SecurityException denial) {
                throw denial;
            }
            missing.put(member, String.valueOf(failure.getMessage()));
        });
        SortedMap<String, List<String>> counted = new TreeMap<>();
        responses.forEach((member, response) -> {
            counted.put(member, response.getStoresList());
            response.getMembersList().stream()
                    .filter(other -> !responses.containsKey(other))
                    .forEach(other -> missing.putIfAbsent(other, "it has joined in the meantime"));
        });
        return new Result(
                KeyCounts.sum(responses.values().stream().map(TopCall::counts).toList()), counted, missing);
    }

    private static KeyCounts counts(TopResponse response) {
        List<Count> keys = response.getKeysList().stream()
                .map(count -> new Count(
                        new KeyCounts.Key(count.getStore(), count.getKey(), count.getHash()),
                        count.getReads(),
                        count.getWrites()))
                .toList();
        return new KeyCounts(keys, response.getTotal(), response.getMissedMax());
    }
}
