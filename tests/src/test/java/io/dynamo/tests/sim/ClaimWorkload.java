package io.dynamo.tests.sim;

import static io.dynamo.tests.sim.ClaimHistory.NEVER;

import io.dynamo.api.AsyncClaims;
import io.dynamo.api.Claims;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.ValueException;
import io.dynamo.internal.operation.Failures;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.sim.ClaimHistory.Call;
import io.dynamo.tests.sim.ClaimHistory.Method;
import io.dynamo.tests.sim.ClaimHistory.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/** Claims, reads and releases keys through random nodes and clients, and records the calls in a {@link ClaimHistory}. */
final class ClaimWorkload {
    static final String STORE = "names";

    /** A call that has not ended after this time was lost with its node, or hangs. */
    static final Duration CALL_LIMIT = Duration.ofSeconds(8);

    private static final List<Option> WEAK = List.of(Option.r(1), Option.w(1), Option.pr(0), Option.pw(0));

    final List<String> violations = new ArrayList<>();

    private final VirtualCluster cluster;
    private final ClaimHistory history;
    private final SeededRandom random;
    private final AsyncClaims client;
    // Returns for each node's claims whether that node still runs.
    private final IdentityHashMap<AsyncClaims, BooleanSupplier> isUp = new IdentityHashMap<>();
    private int owners;
    private int running;

    ClaimWorkload(VirtualCluster cluster, ClaimHistory history) {
        this.cluster = cluster;
        this.history = history;
        this.random = cluster.scheduler().random("claimants");
        this.client = ClaimClient.open(cluster, "claim-client", STORE);
    }

    boolean isIdle() {
        return running == 0;
    }

    /** Starts a reader, or a new owner that makes a few calls. The claims of every second key all expire. */
    void start(int keyNumber) {
        String key = "key-" + keyNumber;
        if (random.happens(0.25)) {
            var _ = call(anyCaller(), Method.OWNER, key, "", NEVER, options());
        } else {
            long lifetime = keyNumber % 2 == 0 || random.happens(0.3) ? random.between(50, 3_000) * 1_000_000 : NEVER;
            act(Method.CLAIM, key, "owner-" + ++owners, lifetime, 1 + random.below(4));
        }
    }

    private void act(Method method, String key, String owner, long lifetime, int callsLeft) {
        running++;
        var _ = call(anyCaller(), method, key, owner, lifetime, options())
                .thenRun(() ->
                        cluster.after(Duration.ofMillis(1 + random.below(random.happens(0.5) ? 10 : 1_000)), () -> {
                            running--;
                            if (callsLeft > 1) {
                                act(
                                        random.happens(0.6) ? Method.RELEASE : Method.CLAIM,
                                        key,
                                        owner,
                                        lifetime,
                                        callsLeft - 1);
                            }
                        }));
    }

    private List<Option> options() {
        List<Option> options = new ArrayList<>(random.happens(0.5) ? WEAK : List.of());
        if (random.happens(0.2)) {
            // Such a call often gives up in the middle of its ballot.
            options.add(Option.timeout(Duration.ofMillis(2 + random.below(30))));
        }
        return options;
    }

    private AsyncClaims anyCaller() {
        return random.happens(0.3) ? client : anyNode();
    }

    /** Returns the claims of a random node, or the client's if that node is down. */
    AsyncClaims anyNode() {
        List<String> ids = cluster.ids();
        String id = ids.get(random.below(ids.size()));
        DynamoNode node = cluster.node(id);
        if (node == null) {
            return client;
        }
        AsyncClaims claims = Claims.open(node, STORE).async();
        isUp.put(claims, () -> cluster.ids().contains(id) && node.equals(cluster.node(id)));
        return claims;
    }

    /** Makes a call and records it. The result always completes normally. */
    CompletableFuture<Call> call(
            AsyncClaims claims, Method method, String key, String owner, long lifetime, List<Option> given) {
        List<Option> all = new ArrayList<>(given);
        if (method == Method.CLAIM && lifetime != NEVER) {
            all.add(Option.expiresAfter(Duration.ofNanos(lifetime)));
        }
        Option[] options = all.toArray(Option[]::new);
        long start = cluster.now().toNanos();
        BiFunction<String, Result, Call> ended = (named, result) ->
                new Call(method, named, lifetime, start, cluster.now().toNanos(), result);
        CompletionStage<Call> answered = switch (method) {
            case CLAIM ->
                cancelSometimes(claims.claim(key, owner, options), given)
                        .thenApply(isWon -> ended.apply(owner, isWon ? Result.DONE : Result.TAKEN));
            case OWNER -> claims.owner(key, options).thenApply(found -> ended.apply(found.orElse(""), Result.DONE));
            case RELEASE -> claims.release(key, owner, options).thenApply(_ -> ended.apply(owner, Result.DONE));
        };
        CompletableFuture<Call> call =
                answered.exceptionally(e -> ended.apply(owner, resultOf(e))).toCompletableFuture();
        cluster.after(CALL_LIMIT, () -> {
            Call lost = ended.apply(owner, Result.UNKNOWN);
            if (call.complete(lost) && isUp.getOrDefault(claims, () -> true).getAsBoolean()) {
                violations.add("RESULT of a call is missing long after its timeout: " + key + " " + lost);
            }
        });
        running++;
        return call.whenComplete((done, _) -> {
            running--;
            history.add(key, done);
        });
    }

    /** Gives up some of the claims that have options, at any of their steps. The final claims have none. */
    private CompletionStage<Boolean> cancelSometimes(CompletionStage<Boolean> claim, List<Option> options) {
        if (!options.isEmpty() && random.happens(0.2)) {
            cluster.after(
                    Duration.ofNanos(random.between(1, 15_000_000)),
                    () -> claim.toCompletableFuture().cancel(false));
        }
        return claim;
    }

    private Result resultOf(Throwable thrown) {
        if (Failures.unwrap(thrown) instanceof CancellationException) {
            return Result.UNKNOWN;
        }
        if (Failures.unwrap(thrown) instanceof DynamoException failure && !(failure instanceof ValueException)) {
            return failure.outcome() == Outcome.NOT_APPLIED ? Result.NOT_APPLIED : Result.UNKNOWN;
        }
        violations.add("RESULT of a call is not documented: " + thrown);
        return Result.UNKNOWN;
    }
}
