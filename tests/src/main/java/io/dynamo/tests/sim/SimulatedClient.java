package io.dynamo.tests.sim;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.ReplicaAnswer.Status;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.Exemption;
import io.dynamo.tests.check.ReadEvent;
import io.dynamo.tests.check.WriteEvent;
import io.dynamo.tests.check.WriteEvent.Outcome;
import io.dynamo.tests.sim.Step.Operation;
import io.dynamo.tests.sim.Step.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that executes its operations one after the other, each on a random node, and records them in the history.
 */
final class SimulatedClient {

    private static final int TRIES_MAX = 4;
    private static final double SESSIONS = 0.3;
    private static final double DURABLE = 0.2;
    private static final long SHORTEST_LIFE_MILLIS = 20;
    // The ratio of the longest time to live to the shortest.
    private static final double LIVES = 1_000;
    private static final long RETRY_NANOS_MAX = 300_000_000L;
    private static final Codec<String> CODEC = Codec.utf8();
    private static final Reconciler<String> SIBLINGS = Reconciler.siblings();

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final String name;
    private final List<Operation> operations;
    private final ResponseDeadlines deadlines;
    private final Map<String, Known> knowledge = new TreeMap<>();
    private long startNanos;
    private int next;
    private boolean isStopped;

    /** The client's last context of a key, and the values that it covers. */
    private record Known(Context context, TreeSet<Integer> values) {
        static final Known NOTHING = new Known(Context.none(), new TreeSet<>());
    }

    SimulatedClient(VirtualCluster cluster, InvariantChecker checker, String name, List<Operation> operations) {
        this.cluster = cluster;
        this.checker = checker;
        this.name = name;
        this.operations = operations;
        this.deadlines = new ResponseDeadlines(cluster, checker);
    }

    boolean isDone() {
        return next == operations.size();
    }

    void start() {
        startNanos = cluster.scheduler().nowNanos();
        awaitNext();
    }

    /** Begins no further operation. */
    void stop() {
        isStopped = true;
    }

    private void awaitNext() {
        if (!isDone()) {
            long due = startNanos
                    + operations.get(next).atNanos()
                    - cluster.scheduler().nowNanos();
            deadlines.later(Math.max(0, due), this::begin);
        }
    }

    private void begin() {
        if (isStopped || cluster.scheduler().nowNanos() > Plan.LIMIT_NANOS) {
            next = operations.size();
            return;
        }
        Operation operation = operations.get(next);
        SeededRandom random = cluster.scheduler().random("operation/" + operation.number());
        String id = randomNode(random);
        if (id == null) {
            deadlines.later(20_000_000, this::begin);
            return;
        }
        new Turn(operation, random, id).begin();
    }

    private void done() {
        next++;
        awaitNext();
    }

    private @Nullable String randomNode(SeededRandom random) {
        List<String> up = new ArrayList<>();
        for (String id : cluster.ids()) {
            if (cluster.node(id) != null) {
                up.add(id);
            }
        }
        return up.isEmpty() ? null : up.get(random.below(up.size()));
    }

    private void note(String what) {
        cluster.network().trace().recordFact(name + " " + cluster.scheduler().nowNanos() + " " + what);
    }

    /** One operation with all its attempts. */
    private final class Turn {
        private final Operation operation;
        private final String key;
        private final SeededRandom random;
        private final String first;
        private final TrueTime.Interval began = checker.time.now();

        Turn(Operation operation, SeededRandom random, String first) {
            this.operation = operation;
            this.key = operation.store() + "/" + operation.key();
            this.random = random;
            this.first = first;
        }

        void begin() {
            Known known = knowledge.getOrDefault(key, Known.NOTHING);
            switch (operation.verb()) {
                case GET -> get(SimulatedClient.this::done);
                case BLIND_PUT -> write(Known.NOTHING);
                case PUT, DELETE -> write(known);
                case UPDATE -> get(this::writeWhatWasRead);
                default -> throw new IllegalStateException("no such verb: " + operation.verb());
            }
        }

        private void writeWhatWasRead() {
            Known fresh = knowledge.get(key);
            if (fresh == null || cluster.node(first) == null) {
                done();
            } else {
                write(fresh);
            }
        }

        private AsyncStore<String> store(String id) {
            DynamoNode node = cluster.node(id);
            if (node == null) {
                throw new IllegalStateException("node " + id + " is down");
            }
            Reconciler<String> reconciler =
                    operation.store().equals(VirtualCluster.LWW_STORE) ? Reconciler.lastWriteWins() : SIBLINGS;
            return node.store(operation.store(), CODEC, reconciler).async();
        }

        private void get(Runnable then) {
            Known known = knowledge.getOrDefault(key, Known.NOTHING);
            boolean isSession =
                    cluster.scheduler().random("session/" + operation.number()).happens(SESSIONS);
            SortedSet<Integer> session = isSession ? known.values() : new TreeSet<>();
            List<Option> options = new ArrayList<>();
            if (isSession) {
                options.add(Option.session(known.context()));
            }
            if (random.happens(0.2)) {
                options.add(Option.askAll());
            }
            long beganNanos = cluster.scheduler().nowNanos();
            BooleanSupplier reachesAllNodes = checker.outages.reachesAllNodes(first);
            CompletionStage<ReadResult<String>> stage =
                    store(first).get(operation.key(), options.toArray(Option[]::new));
            deadlines.answer(first, key, "a get", stage, (result, failure) -> {
                if (result != null) {
                    saw(result, beganNanos, session);
                    if (reachesAllNodes.getAsBoolean()) {
                        checker.history.lastReadReachedAllNodes();
                    }
                } else if (failure != null) {
                    judge(first, "a get", failure);
                    checker.history.happened(
                            cluster.scheduler().nowNanos(), name + " got no " + key + ": " + failure.getMessage());
                }
                note("get " + key + (result == null ? " failed" : " " + result.siblings()));
                then.run();
            });
        }

        private void saw(ReadResult<String> result, long beganNanos, SortedSet<Integer> session) {
            List<Integer> values = new ArrayList<>();
            for (String value : result.siblings()) {
                values.add(TestValues.numberIn(key, value));
            }
            SortedSet<Integer> expired = checker.read(
                    new ReadEvent(
                            key,
                            values,
                            new TreeSet<>(),
                            new TreeSet<>(),
                            beganNanos,
                            cluster.scheduler().nowNanos(),
                            name,
                            cluster.members()
                                    .respondingPrimaries(
                                            first,
                                            key,
                                            checker.profile().shape().n(),
                                            result.answered()),
                            checker.history.exemptions.applies(Exemption.SESSION_EXPIRED, result.sessionExpired())
                                    ? new TreeSet<>()
                                    : session),
                    result.context(),
                    began);
            TreeSet<Integer> seen = new TreeSet<>(values);
            seen.addAll(expired);
            knowledge.put(key, new Known(result.context(), seen));
        }

        private void write(Known known) {
            boolean isDelete = operation.verb() == Verb.DELETE;
            WriteEvent write = checker.history.begin(
                    key, isDelete, name, cluster.scheduler().nowNanos(), known.values());
            checker.began(write, known.context());
            Optional<WriteId> given = Optional.empty();
            if (random.happens(0.4)) {
                // Applications create write ids with the clock of their own process.
                long wallMillis = cluster.machine(first)
                        .clock
                        .wallMillis(cluster.scheduler().nowNanos());
                given = Optional.of(new WriteId(wallMillis, random.nextLong()));
            }

            attempt(write, known, first, given, 1);
        }

        private void attempt(WriteEvent write, Known known, String id, Optional<WriteId> given, int tries) {
            given.ifPresent(named -> checker.asked(id, write, named));
            InvariantChecker.Reach reachable = checker.reachable(id, write.key());
            long beganNanos = cluster.scheduler().nowNanos();
            int durable = durable(write);
            List<Option> all = new ArrayList<>();
            given.ifPresent(named -> all.add(Option.retryOf(named)));
            if (lifetimeMillis(write) > 0) {
                all.add(Option.expiresAfter(Duration.ofMillis(lifetimeMillis(write))));
            }
            if (durable > 0) {
                all.add(Option.durable(durable));
            }
            Option[] options = all.toArray(Option[]::new);
            CompletionStage<WriteResult> stage = send(write, known, id, options);
            deadlines.answer(id, key, "write #" + write.number(), stage, (result, failure) -> {
                if (result != null) {
                    checker.named(write, result.id());
                    checker.durability.acknowledged(write, result);
                    checker.durability.synced(write, result, durable);
                    if (lifetimeMillis(write) > 0) {
                        // The lifetime of a retried write counts from its id.
                        checker.expiry.judgeLifetime(
                                key,
                                checker.ledger.versionsOf(key, write.number()),
                                lifetimeMillis(write),
                                given.map(named -> began.including(named.epochMillis()))
                                        .orElse(began));
                    }
                    learn(write, known, result.context());
                }
                if (failure != null) {
                    checker.refused(write, id, reachable, beganNanos, failure);
                }
                finish(write, id, failure);
                Optional<WriteId> name = given;
                if (failure instanceof DynamoException refusal && given.isEmpty()) {
                    name = refusal.writeId();
                    name.ifPresent(found -> checker.named(write, found));
                }
                if (failure != null
                        && write.outcome() == Outcome.UNKNOWN
                        && name.isPresent()
                        && tries < TRIES_MAX
                        && random.happens(0.8)) {
                    WriteId again = name.get();
                    retry(id, other -> attempt(write, known, other, Optional.of(again), tries + 1));
                } else {
                    done();
                }
            });
        }

        /**
         * Sends the write. A write id that the node refuses at the call, as its clock differs, is a refusal like any
         * other.
         */
        private CompletionStage<WriteResult> send(WriteEvent write, Known known, String id, Option... options) {
            return write.isDelete()
                    ? store(id).delete(operation.key(), known.context(), options)
                    : store(id).put(operation.key(), TestValues.of(key, write.number()), known.context(), options);
        }

        /** Draws the number of copies that must be synced although the store does not sync. */
        private int durable(WriteEvent write) {
            boolean isWeak = !checker.profile().bounds().promise().equals(SimulationProfile.Promise.PLAIN);
            SeededRandom asking = cluster.scheduler().random("durable/" + write.number());
            return isWeak && asking.happens(DURABLE)
                    ? 1 + asking.below(checker.profile().shape().w())
                    : 0;
        }

        /** Draws the time to live of a value, the same for each attempt; 0 for none. */
        private long lifetimeMillis(WriteEvent write) {
            SeededRandom expiry = cluster.scheduler().random("expiry/" + write.number());
            double expiring = checker.profile().workload().expiring();
            return !write.isDelete() && expiry.happens(expiring)
                    ? (long) (SHORTEST_LIFE_MILLIS * StrictMath.pow(LIVES, expiry.nextDouble()))
                    : 0;
        }

        private void learn(WriteEvent write, Known known, Context context) {
            if (random.happens(0.5)) {
                TreeSet<Integer> values = new TreeSet<>(known.values());
                values.add(write.number());
                knowledge.put(key, new Known(context, values));
            }
        }

        private void finish(WriteEvent write, String id, @Nullable Throwable failure) {
            Outcome outcome = failure == null ? Outcome.OK : outcomeOf(failure);
            if (failure != null) {
                judge(id, "write #" + write.number(), failure);
            }
            String why = failure == null ? "" : ", " + failure.getMessage();
            write.answered(outcome, cluster.scheduler().nowNanos(), id + " said " + outcome + why);
            note("write #" + write.number() + " " + outcome);
        }

        /** Checks that a failure is one of the documented exceptions. */
        private void judge(String id, String what, Throwable failure) {
            if (failure instanceof QuorumException quorum && !addsUp(quorum)) {
                checker.violated("COUNT " + key + ": " + what + " on " + id + ": " + failure);
            }
            if (!(failure instanceof DynamoException || failure instanceof ResponseDeadlines.NoAnswer)) {
                checker.violated("THREW " + key + ": " + what + " on " + id + ": " + failure);
            }
            checker.failures++;
        }

        /** Retries the write after a pause, on the same node or another one. */
        private void retry(String id, Consumer<String> again) {
            deadlines.later(random.between(0, RETRY_NANOS_MAX), () -> {
                String other = random.happens(0.5) ? id : randomNode(random);
                if (other == null || cluster.node(other) == null) {
                    done();
                } else {
                    again.accept(other);
                }
            });
        }
    }

    /** Returns whether a failure counts exactly the good answers that it lists without a reservation. */
    private static boolean addsUp(QuorumException failure) {
        Set<Status> good = EnumSet.range(Status.ACKNOWLEDGED, Status.NOT_FOUND);
        long counted = failure.replicas().stream()
                .filter(answer ->
                        good.contains(answer.status()) && answer.detail().isEmpty())
                .count();
        return counted == failure.acknowledged() && counted < failure.required();
    }

    static Outcome outcomeOf(Throwable failure) {
        boolean isRefused =
                failure instanceof DynamoException known && known.outcome() == io.dynamo.api.Outcome.NOT_APPLIED;
        return isRefused ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
    }
}
