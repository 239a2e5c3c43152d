package io.dynamo.testkit.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.sim.VirtualHosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;

/**
 * Updates and deletes one document through the nodes of a deployment, and checks the result. Each update adds 1 to a sum,
 * and its own number to a set. So the set shows which updates with an unknown outcome were applied, and the sum must be
 * exact.
 */
final class DocumentLoad {
    static final String STORE = "documents";

    private static final Duration TICK = Duration.ofMillis(700);
    private static final int RETRIES = 2;

    private enum Fate {
        UNKNOWN,
        ACKNOWLEDGED,
        NOT_APPLIED
    }

    private static final class Update {
        final int number;
        final String node;
        // The number of deletes that had ended when it began.
        final int era;
        final Set<String> removed = new TreeSet<>();
        Fate fate = Fate.UNKNOWN;

        Update(int number, String node, int era) {
            this.number = number;
            this.node = node;
            this.era = era;
        }
    }

    private final VirtualHosts hosts;
    private final Deployment cluster;
    private final Random random;
    private final Set<String> idle;
    private final String key;
    private final List<Update> updates = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private int deletes;
    private boolean isRunning = true;

    /** Starts the load. It leaves out the nodes that are in {@code idle} at the time. */
    DocumentLoad(VirtualHosts hosts, Deployment cluster, Random random, Set<String> idle, String key) {
        this.idle = idle;
        this.hosts = hosts;
        this.cluster = cluster;
        this.random = random;
        this.key = key;
        tick();
    }

    private void tick() {
        List<String> open =
                cluster.open().stream().filter(id -> !idle.contains(id)).toList();
        if (isRunning && !open.isEmpty()) {
            Update update = new Update(updates.size(), open.get(random.nextInt(open.size())), deletes);
            updates.add(update);
            send(update, store(update.node), RETRIES, Option.w(1 + random.nextInt(2)));
        }
        hosts.after(TICK, this::tick);
    }

    private void send(Update update, AsyncStore<Document> store, int retries, Option option) {
        var unused = store.update(
                        key,
                        old -> Optional.of(change(update, old.orElse(Document.EMPTY))),
                        option,
                        Option.r(1 + random.nextInt(2)))
                .whenComplete((result, thrown) -> {
                    Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                    if (failure == null) {
                        update.fate = Fate.ACKNOWLEDGED;
                    } else if (!(failure instanceof DynamoException known)) {
                        failures.add(failure);
                    } else if (known.outcome() == Outcome.NOT_APPLIED) {
                        update.fate = Fate.NOT_APPLIED;
                    } else if (retries > 0) {
                        send(
                                update,
                                store,
                                retries - 1,
                                Option.retryOf(known.writeId().orElseThrow()));
                    }
                });
    }

    /** Also removes some elements, but only those whose updates are known to count. */
    private Document change(Update update, Document old) {
        Document changed = old.add("/count", 1)
                .set("/set/" + update.number, "true")
                .set("/last/" + update.node, "" + update.number);
        update.removed.clear();
        for (String element : old.children("/set")) {
            if (updates.get(Integer.parseInt(element)).fate == Fate.ACKNOWLEDGED && random.nextInt(8) == 0) {
                update.removed.add(element);
                changed = changed.remove("/set/" + element);
            }
        }
        return changed;
    }

    /** Deletes the document. Updates that begin before the delete has ended may be lost, or come back. */
    void delete(String through) {
        hosts.await(store(through).delete(key, Option.r(1), Option.w(1)).handle((result, failure) -> true));
        deletes++;
    }

    void stop() {
        isRunning = false;
    }

    /** Checks the document. All nodes must be ready, and the last update must be old enough to be settled. */
    void check(String through) {
        assertThat(failures).isEmpty();
        Option[] all = {Option.r(3), Option.pr(3)};
        check(hosts.await(store(through).get(key, all)).value().orElse(Document.EMPTY));

        Document settled = hosts.await(store(through).update(key, UnaryOperator.identity(), all))
                .orElse(Document.EMPTY);
        check(settled);
        assertThat(settled.needsSettling(Long.MAX_VALUE))
                .as("%s is left unsettled", key)
                .isFalse();
    }

    private void check(Document document) {
        List<String> set = document.children("/set");
        List<Update> current =
                updates.stream().filter(update -> update.era == deletes).toList();
        List<Update> applied = current.stream()
                .filter(update -> update.fate == Fate.ACKNOWLEDGED
                        || update.fate == Fate.UNKNOWN && set.contains("" + update.number))
                .toList();
        long deleted = updates.stream()
                .filter(update -> update.era < deletes && update.fate != Fate.NOT_APPLIED)
                .count();
        assertThat(document.sum("/count"))
                .as("sum of %s", key)
                .isBetween((long) applied.size(), applied.size() + deleted);

        Set<String> expected = new TreeSet<>();
        applied.forEach(update -> expected.add("" + update.number));
        applied.forEach(update -> expected.removeAll(update.removed));
        assertThat(set.stream().filter(element -> updates.get(Integer.parseInt(element)).era == deletes))
                .as("elements of %s", key)
                .containsExactlyInAnyOrderElementsOf(expected);

        Map<String, String> last = new TreeMap<>();
        applied.forEach(update -> last.put(update.node, "" + update.number));
        last.forEach((node, number) -> assertThat(
                        document.get("/last/" + node).map(Integer::parseInt).orElse(-1))
                .as("field %s of %s", node, key)
                .isGreaterThanOrEqualTo(Integer.parseInt(number)));
    }

    private AsyncStore<Document> store(String node) {
        return cluster.node(node)
                .store(STORE, Document.CODEC, Document.RECONCILER)
                .async();
    }
}
