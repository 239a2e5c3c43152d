package io.dynamo.tests.sim;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.BulkWriteException;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.json.AsyncCounters;
import io.dynamo.json.AsyncRecords;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.tests.check.CallEvent;
import io.dynamo.tests.check.CallEvent.Consistency;
import io.dynamo.tests.check.CallEvent.Content;
import io.dynamo.tests.check.WriteEvent.Outcome;
import io.dynamo.tests.sim.Step.Call;
import io.dynamo.tests.sim.Step.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Uses records, counters and plain values as an application does: by key, without contexts, and through any node. */
final class Application {

    static final String RECORDS = "orders";
    static final String COUNTERS = "counters";
    static final String VALUES = "values";

    private static final int TRIES_MAX = 3;
    private static final Duration READ_LIMIT = Duration.ofSeconds(3);

    private final VirtualCluster cluster;
    private final InvariantChecker checker;
    private final Plan plan;
    private final Map<String, ApplicationKey> keys = new TreeMap<>();
    private int waiting;

    Application(VirtualCluster cluster, InvariantChecker checker, Plan plan) {
        this.cluster = cluster;
        this.checker = checker;
        this.plan = plan;
        plan.applicationKeys().forEach(name -> keys.put(name, new ApplicationKey(cluster, checker, name)));
    }

    static long amount(int number) {
        return 1L << (2 * number);
    }

    /** Watches some records and counters. The others are left alone, since the reads of a watch repair replicas. */
    void startWatches() {
        keys.forEach((name, key) -> {
            SeededRandom random = new SeededRandom(plan.seed(), "watched/" + name);
            if (!name.startsWith(VALUES) && random.happens(0.25)) {
                key.watch(random.happens(0.3));
            }
        });
    }

    ApplicationKey key(String name) {
        return Objects.requireNonNull(keys.get(name));
    }

    void start() {
        for (Call call : plan.steps(Call.class)) {
            waiting++;
            cluster.after(Duration.ofNanos(call.atNanos()), () -> {
                waiting--;
                SeededRandom random = call.crowd() == 0
                        ? cluster.scheduler().random("call/" + call.number())
                        : new SeededRandom(plan.seed(), "crowd/" + call.store() + "/" + call.crowd());
                List<DynamoNode> open = WatchChecker.open(cluster);
                if (!open.isEmpty()) {
                    boolean isSloppy = ignoresValue(call) || (!needsPrimary(call) && call.variant() % 4 == 0);
                    Consistency usual = isSloppy ? Consistency.SLOPPY : Consistency.ONE_PRIMARY;
                    new Invocation(
                                    call,
                                    open.get(random.below(open.size())),
                                    random.happens(0.3) ? Consistency.MAJORITY : usual)
                            .attempt(1);
                }
            });
        }
    }

    private static boolean ignoresValue(Call call) {
        return call.method().storesValue()
                && (call.store().equals(VALUES) || (call.store().equals(COUNTERS) && call.variant() % 3 == 0));
    }

    /** Returns whether a call needs a primary replica even with {@code pr = 0}. */
    private static boolean needsPrimary(Call call) {
        return switch (call.method()) {
            case DELETE, UPDATE_IF_PRESENT, SCAN -> true;
            case PUT, PUT_ALL -> call.store().equals(RECORDS);
            default -> false;
        };
    }

    boolean hasBegunAllCalls() {
        return waiting == 0;
    }

    /** Reads every key from all its primaries, once the replicas have converged. */
    void readAll() {
        List<DynamoNode> open = WatchChecker.open(cluster);
        if (open.isEmpty()) {
            checker.violated("HEAL no node is open after the faults");
            return;
        }
        keys.forEach((name, key) -> {
            Call get = new Call(0, Method.GET, Disks.storeOf(name), List.of(Disks.keyOf(name)), 0, 0);
            Invocation read = new Invocation(get, open.get(0), Consistency.CONVERGED);
            read.attempt(1);
            if (cluster.runUntil(() -> read.content != null, READ_LIMIT)) {
                key.awaitWatch(Objects.requireNonNull(read.content));
            } else {
                checker.violated("HEAL " + name + ": cannot be read after the faults");
            }
        });
        Stream.of(RECORDS, VALUES).forEach(store -> readInBatch(open.get(open.size() - 1), store));
    }

    /** The replicas agree by now, so the batch itself answers for the keys, and must return every sibling. */
    private void readInBatch(DynamoNode node, String store) {
        List<String> names = keys.keySet().stream()
                .filter(name -> Disks.storeOf(name).equals(store))
                .map(Disks::keyOf)
                .toList();
        if (!names.isEmpty()) {
            Invocation read =
                    new Invocation(new Call(1, Method.GET_ALL, store, names, 0, 0), node, Consistency.CONVERGED);
            read.attempt(1);
            if (!cluster.runUntil(() -> read.content != null, READ_LIMIT)) {
                checker.violated("HEAL " + store + ": getAll fails after the faults");
            }
        }
    }

    /** Compacts the record that has had the most writes. */
    void compactLists() {
        keys.values().forEach(ApplicationKey::closeWatch);
        keys.values().stream()
                .filter(key -> key.name.startsWith(RECORDS))
                .max(Comparator.comparingInt(ApplicationKey::writes))
                .ifPresent(key -> new CompactionPhase(cluster, checker, plan.seed(), key).run());
    }

    List<String> judgeRecords() {
        return keys.values().stream()
                .flatMap(key -> key.changes.violations.stream())
                .toList();
    }

    List<String> judgeCalls() {
        return keys.values().stream().flatMap(key -> key.calls.check().stream()).toList();
    }

    String timeline(String name) {
        return keys.containsKey(name) ? keys.get(name).calls.timeline() : "";
    }

    /** The part of a call that concerns one key. {@code number} counts the writes of that key. */
    private record Part(String name, ApplicationKey key, int number, CallEvent event) {}

    private Order change(Part part, Order old) {
        return plan.features().contains(Feature.LISTS)
                ? part.key.changes.changeWithLists(old, part.number, 0, plan.seed())
                : part.key.changes.change(old, part.number, plan.seed());
    }

    private Content readBack(Part part, Order written) {
        if (plan.features().contains(Feature.LISTS)) {
            checker.occurred(Feature.LISTS);
            part.key.changes.readBack(part.number, written);
        }
        return written.content();
    }

    private static Content checked(Part part, Order found) {
        part.key.changes.read(found);
        return found.content();
    }

    /** One call with all its attempts. */
    private final class Invocation {
        private final Call call;
        private final DynamoNode node;
        private final List<Option> options = new ArrayList<>();
        private final List<Part> parts = new ArrayList<>();
        private final TrueTime.Interval began = checker.time.now();
        private final Consistency consistency;
        private final BooleanSupplier reachesAllNodes;
        private final int r;
        private final int w;
        private Map<String, DynamoException> failures = Collections.emptyMap();
        private @Nullable Content content;

        Invocation(Call call, DynamoNode node, Consistency consistency) {
            this.call = call;
            this.node = node;
            this.consistency = consistency;
            this.reachesAllNodes = checker.outages.reachesAllNodes(node.id());
            for (String name : call.keys()) {
                ApplicationKey key = key(call.store() + "/" + name);
                int number = call.method().storesValue() ? key.nextNumber() : -1;
                key.bulkMarks |= call.method() == Method.PUT_ALL ? adds(number) : 0;
                String description = call.action() + (number < 0 ? "" : " #" + number) + " on " + node.id();
                CallEvent event = new CallEvent(description, consistency, began.nanos(), key.onAllPrimaries());
                parts.add(new Part(name, key, number, key.calls.add(event.writes(adds(number), removes()))));
            }
            int n = plan.profile().shape().n();
            boolean isMajority = consistency == Consistency.MAJORITY;
            this.r = isMajority ? n / 2 + 1 : plan.profile().shape().r();
            this.w = Math.max(isMajority ? n / 2 + 1 : 0, plan.profile().shape().w());
            if (consistency == Consistency.CONVERGED) {
                options.addAll(List.of(Option.r(n), Option.pr(n)));
            } else if (isMajority) {
                options.addAll(List.of(Option.r(r), Option.pr(r)));
                if (call.method().storesValue() || call.method() == Method.DELETE) {
                    options.addAll(List.of(Option.w(w), Option.pw(n / 2 + 1)));
                }
            } else if (consistency == Consistency.SLOPPY && !ignoresValue(call)) {
                options.add(Option.pr(0));
            }
            if (call.lifetimeMillis() > 0) {
                options.add(Option.expiresAfter(Duration.ofMillis(call.lifetimeMillis())));
            }
        }

        private long adds(int number) {
            long item = amount(number);
            return switch (call.method()) {
                case PUT, PUT_ALL -> item;
                case UPDATE, UPDATE_IF_PRESENT -> (call.store().equals(RECORDS) ? item : 0) | item << 1;
                default -> 0;
            };
        }

        private long removes() {
            return switch (call.method()) {
                case PUT, PUT_ALL -> CallEvent.ITEMS;
                case DELETE -> CallEvent.ITEMS | CallEvent.ADDS;
                default -> 0;
            };
        }

        void attempt(int tries) {
            Option[] all = options.toArray(Option[]::new);
            CompletionStage<?> stage = switch (call.store()) {
                case RECORDS -> onRecords(parts.get(0), all);
                case COUNTERS -> onCounters(parts.get(0), all);
                default -> onValues(parts.get(0), all);
            };
            // In an event of its own, so that the future cannot swallow an exception.
            var unused = stage.whenComplete((result, thrown) -> cluster.after(Duration.ZERO, () -> {
                Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                if (failure instanceof DynamoException known
                        && known.outcome() == io.dynamo.api.Outcome.UNKNOWN
                        && known.writeId().isPresent()
                        && tries < TRIES_MAX
                        && node.equals(cluster.node(node.id()))) {
                    options.add(Option.retryOf(known.writeId().get()));
                    attempt(tries + 1);
                } else if (failure instanceof BulkWriteException bulk && bulk.attempted() == parts.size()) {
                    parts.forEach(part -> ended(part, bulk.failures().get(part.name)));
                } else {
                    parts.forEach(part -> ended(part, failure != null ? failure : failures.get(part.name)));
                }
            }));
        }

        private CompletionStage<?> onRecords(Part only, Option... all) {
            AsyncRecords<Order> orders =
                    Records.open(node, RECORDS, Order.EMPTY).async();
            AsyncRecords<Order.Older> older =
                    Records.open(node, RECORDS, Order.Older.EMPTY).async();
            return switch (call.method()) {
                case GET ->
                    orders.get(only.name, all)
                            .thenAccept(order -> returned(only, checked(only, order.orElse(Order.EMPTY))));
                case UPDATE ->
                    orders.update(only.name, old -> change(only, old), all)
                            .thenAccept(order -> returned(only, readBack(only, order)));
                case UPDATE_IF_PRESENT ->
                    orders.updateIfPresent(only.name, old -> change(only, old), all)
                            .thenAccept(order -> {
                                only.event.writes(order.isPresent() ? adds(only.number) : 0, 0);
                                returned(
                                        only,
                                        order.map(found -> readBack(only, found))
                                                .orElse(Content.NONE));
                            });
                case PUT -> older.put(only.name, Order.Older.of(only.number), all);
                case PUT_ALL ->
                    older.putAll(parts.stream().map(part -> Map.entry(part.name, Order.Older.of(part.number))), all);
                case DELETE -> orders.delete(only.name, all);
                case GET_ALL ->
                    orders.getAll(call.keys(), all)
                            .thenAccept(found -> returnedAll(found.entrySet().stream(), Application::checked));
                case SCAN ->
                    orders.scan("", parts.size(), all)
                            .thenAccept(found -> returnedAll(found.stream(), Application::checked));
                default -> throw new IllegalArgumentException(call.describe());
            };
        }

        private CompletionStage<?> onCounters(Part only, Option... all) {
            AsyncCounters counters = Counters.open(node, COUNTERS).async();
            Consumer<Long> total = sum -> returned(only, new Content(0, sum, 0));
            return switch (call.method()) {
                case GET -> counters.get(only.name, all).thenAccept(total);
                case UPDATE ->
                    ignoresValue(call)
                            ? counters.increment(only.name, amount(only.number), all)
                            : counters.add(only.name, amount(only.number), all).thenAccept(total);
                case DELETE -> counters.delete(only.name, all);
                default -> throw new IllegalArgumentException(call.describe());
            };
        }

        private CompletionStage<?> onValues(Part only, Option... all) {
            AsyncStore<String> values =
                    node.store(VALUES, Codec.utf8(), Reconciler.siblings()).async();
            BiFunction<Part, ReadResult<String>, Content> siblings =
                    (part, read) -> Content.of(read.siblings().stream().map(Integer::valueOf), 0, 0);
            return switch (call.method()) {
                case GET -> values.get(only.name, all).thenAccept(read -> returned(only, siblings.apply(only, read)));
                case PUT -> values.put(only.name, "" + only.number, all);
                case DELETE -> values.delete(only.name, all);
                case PUT_ALL -> values.putAll(parts.stream().map(part -> Map.entry(part.name, "" + part.number)), all);
                case GET_ALL ->
                    values.getAll(call.keys(), all).thenAccept(result -> {
                        failures = result.failures();
                        returnedAll(result.reads().entrySet().stream(), siblings);
                    });
                case SCAN ->
                    values.scan("", parts.size(), all)
                            .thenAccept(found -> returnedAll(
                                    found.stream().map(entry -> Map.entry(entry.key(), entry.read())), siblings));
                default -> throw new IllegalArgumentException(call.describe());
            };
        }

        private <V> void returnedAll(Stream<Map.Entry<String, V>> entries, BiFunction<Part, V, Content> convert) {
            Map<String, V> found = new TreeMap<>();
            entries.forEach(entry -> found.put(entry.getKey(), entry.getValue()));
            parts.stream().filter(part -> !failures.containsKey(part.name)).forEach(part -> {
                V value = found.get(part.name);
                returned(part, value == null ? Content.NONE : convert.apply(part, value));
            });
        }

        private void returned(Part part, Content found) {
            content = found;
            part.event.returned(found);
            part.key.judgeLive(found.marks() & ~adds(part.number), began);
        }

        private void ended(Part part, @Nullable Throwable failure) {
            Outcome outcome = failure == null ? Outcome.OK : SimulatedClient.outcomeOf(failure);
            part.key.observe();
            part.event.ended(outcome, cluster.scheduler().nowNanos());
            if (!checker.fallbacks.mayHaveAnswered(part.key.name, node.id(), began.nanos())) {
                part.event.answeredByPrimaries(
                        checker.disks.primaries(part.key.name).size(), r, w);
            }
            if (reachesAllNodes.getAsBoolean()) {
                promiseWithoutFaults(part.event);
            }
            cluster.network().trace().recordFact(part.event + " " + content);
            if (failure == null) {
                succeeded(part);
            } else if (!(failure instanceof DynamoException)) {
                checker.violated("THREW " + call.store() + "/" + part.name + ": " + part.event + ": " + failure);
            }
        }

        private void promiseWithoutFaults(CallEvent event) {
            SimulationProfile.Shape shape = plan.profile().shape();
            // A read with pr = 0 does not wait long for the holders.
            if (r + shape.w() > shape.n() && consistency != Consistency.SLOPPY) {
                event.askedHolders();
            }
            if (shape.r() + w <= shape.n()
                    && call.method() == Method.DELETE
                    && !call.store().equals(VALUES)
                    && checker.outages.isHealthySince(began.nanos())) {
                event.awaitedAllPrimaries();
            }
        }

        private void succeeded(Part part) {
            call.method().feature().ifPresent(checker::occurred);
            if (call.crowd() > 0) {
                checker.occurred(Feature.CROWDS);
            }
            if (call.method() == Method.UPDATE) {
                checker.occurred(call.store().equals(RECORDS) ? Feature.RECORDS : Feature.COUNTERS);
            }
            if (call.lifetimeMillis() > 0) {
                checker.occurred(Feature.EXPIRY);
                part.key.judgeLifetime(adds(part.number), call.lifetimeMillis(), began);
            } else if (call.method().storesValue() && content != null) {
                part.key.judgeKeptExpiry(adds(part.number), content.marks());
            }
        }
    }
}
