package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.internal.VirtualHosts;
import io.dynamo.tests.change.DocumentChecker.Fate;
import io.dynamo.tests.change.DocumentChecker.Write;
import io.dynamo.tests.check.Exemptions;
import io.dynamo.tests.sim.Watcher;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Updates and deletes one document through the nodes of a deployment, and shows every read to a {@link DocumentChecker}. */
final class DocumentLoad {
    static final String STORE = "documents";
    static final Duration MESSAGE_LIFETIME = Duration.ofSeconds(5);

    private static final Duration COMPACTION_LIMIT = Duration.ofMinutes(8);
    private static final Option[] ALL_PRIMARIES = {Option.r(3), Option.pr(3), Option.w(3), Option.pw(3)};
    private static final Option[] FROM_ALL_PRIMARIES = {Option.r(3), Option.pr(3)};
    private static final int RETRIES = 2;
    private static final int ENOUGH_TO_COMPACT = 17;

    private final VirtualHosts hosts;
    private final Deployment cluster;
    private final Random random;
    private final Set<String> idle;
    final String key;
    private final boolean hasDeletes;
    private final DocumentChecker checker;
    private final List<Watcher<Document>> watchers = new ArrayList<>();
    private Duration restsUntil = Duration.ZERO;
    private boolean isRunning = true;
    private int deductions;

    /** How a load treats its document. */
    enum Kind {
        /** Never deletes it. */
        KEPT,
        /** Deletes it, beside updates that renew their paths as counters and the cart do. */
        RENEWED,
        /** Deletes it, beside updates that lose to a delete as those of records do. */
        EDITED
    }

    /** Starts the load. It leaves out the nodes that are in {@code idle} at the time. */
    DocumentLoad(
            VirtualHosts hosts,
            Deployment cluster,
            Random random,
            Set<String> idle,
            String key,
            Kind kind,
            Exemptions exemptions) {
        this.idle = idle;
        this.hosts = hosts;
        this.cluster = cluster;
        this.random = random;
        this.key = key;
        this.hasDeletes = kind != Kind.KEPT;
        this.checker = new DocumentChecker(key, kind == Kind.RENEWED, hosts::now, MESSAGE_LIFETIME, exemptions);
        tick();
    }

    void watch(Watcher<Document> watcher) {
        Consumer<Document> check = checker.watcher();
        watcher.start(
                STORE,
                Document.CODEC,
                Document.RECONCILER,
                key,
                read -> check.accept(read.value().orElse(Document.EMPTY)));
        watchers.add(watcher);
    }

    /** Waits until the watchers have what a read of all primaries shows. */
    void checkWatchers(String through) {
        Optional<Document> expected =
                hosts.await(store(through).get(key, FROM_ALL_PRIMARIES)).value();
        Duration end = hosts.now().plus(Watcher.LIMIT);
        for (Watcher<Document> watcher : watchers) {
            while (!watcher.last().value().equals(expected) || !watcher.isHealthy()) {
                assertThat(hosts.now())
                        .withFailMessage(() -> "WATCH " + key + ": " + watcher + " does not end with what a read shows")
                        .isLessThan(end);
                cluster.run(Duration.ofMillis(100));
            }
        }
    }

    /** Starts no write for a time. */
    void rest(Duration time) {
        restsUntil = hosts.now().plus(time);
    }

    void stop() {
        isRunning = false;
    }

    private void tick() {
        if (!isRunning) {
            return;
        }
        if (hosts.now().compareTo(restsUntil) < 0) {
            hosts.after(restsUntil.minus(hosts.now()), this::tick);
            return;
        }
        List<String> open =
                cluster.open().stream().filter(id -> !idle.contains(id)).toList();
        for (int left = open.isEmpty() ? 0 : 1 + random.nextInt(2); left > 0; left--) {
            Write write = checker.begin(open.get(random.nextInt(open.size())));
            if (hasDeletes && random.nextInt(20) == 0) {
                delete(write, random.nextInt(3));
                // Long enough for the tombstone to be purged.
                rest(Duration.ofSeconds(random.nextInt(12) == 0 ? 60 + random.nextInt(20) : 0));
            } else {
                update(write, old -> Optional.of(change(write, old)));
            }
        }
        if (!open.isEmpty() && random.nextInt(12) == 0 && hosts.now().compareTo(restsUntil) >= 0) {
            burst(open.get(random.nextInt(open.size())));
        }
        hosts.after(Duration.ofMillis(random.nextInt(3_000)), this::tick);
    }

    /** Starts updates that can share a write. Some delete, throw, or have little time. */
    private void burst(String node) {
        Option r = Option.r(quorum());
        Option w = Option.w(quorum());
        AsyncStore<Document> store = store(node);
        for (int left = 3 + random.nextInt(6); left > 0; left--) {
            Write write = checker.begin(node);
            int kind = random.nextInt(20);
            UnaryOperator<Optional<Document>> change = old -> {
                checker.read(write, old.orElse(Document.EMPTY));
                if (kind == 0 && hasDeletes) {
                    checker.delete(write);
                    return Optional.empty();
                }
                if (kind == 1) {
                    throw new UnavailableException("the function fails");
                }
                return Optional.of(change(write, old.orElse(Document.EMPTY)));
            };
            Option timeout = Option.timeoutAtMost(Duration.ofMillis(kind < 14 ? 10_000 : 1 + random.nextInt(30)));
            send(write, RETRIES, timeout, option -> store.update(key, change, option, r, w));
        }
    }

    private void update(Write write, Function<Document, Optional<Document>> change) {
        AsyncStore<Document> store = store(write.node);
        UnaryOperator<Optional<Document>> checked = old -> {
            checker.read(write, old.orElse(Document.EMPTY));
            return change.apply(old.orElse(Document.EMPTY));
        };
        send(write, RETRIES, Option.w(quorum()), option -> store.update(key, checked, option, Option.r(quorum())));
    }

    /** Deletes in one of three ways: by an update, with the context of a read, or by the key alone. */
    private void delete(Write write, int way) {
        if (way == 0) {
            update(write, old -> {
                checker.delete(write);
                return Optional.empty();
            });
            return;
        }
        AsyncStore<Document> store = store(write.node);
        // A second read of all primaries sees at least what the first one has seen.
        Option[] options = way == 1 ? new Option[] {Option.r(quorum())} : FROM_ALL_PRIMARIES;
        send(
                write,
                0,
                Option.w(quorum()),
                option -> store.get(key, options).thenCompose(read -> {
                    checker.read(write, read.value().orElse(Document.EMPTY));
                    checker.delete(write);
                    if (way == 1) {
                        return store.delete(key, read.context(), option);
                    }
                    checker.readsAgain(write);
                    return store.delete(key, options);
                }));
    }

    private void send(Write write, int retries, Option option, Function<Option, CompletionStage<?>> request) {
        var unused = request.apply(option)
                // In an event of its own, so that a violation ends the run.
                .whenComplete((result, thrown) -> hosts.after(Duration.ZERO, () -> {
                    Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                    if (failure == null) {
                        checker.end(write, Fate.APPLIED);
                    } else if (!(failure instanceof DynamoException known)) {
                        throw failure instanceof AssertionError violation ? violation : new AssertionError(failure);
                    } else if (known.outcome() == Outcome.NOT_APPLIED) {
                        checker.end(write, Fate.NOT_APPLIED);
                    } else if (retries > 0) {
                        send(write, retries - 1, Option.retryOf(known.writeId().orElseThrow()), request);
                    } else {
                        checker.end(write, Fate.UNKNOWN);
                    }
                }));
    }

    private int quorum() {
        return 1 + random.nextInt(2);
    }

    private Document change(Write write, Document old) {
        List<String> elements = old.children("/set");
        boolean shouldCompact =
                !elements.isEmpty() && random.nextInt(10) == 0 && !old.needsCompaction(old.compactedMillis() + 1);
        Document changed = shouldCompact ? withOldWriters(old) : old;
        for (String element : elements) {
            if (random.nextInt(8) == 0) {
                changed = checker.removeElement(write, changed, Integer.parseInt(element));
            }
        }
        if (random.nextInt(10) == 0) {
            changed = checker.removeSum(write, changed, Math.max(0, write.number + 1 - random.nextInt(3)));
        }
        return checker.update(write, changed);
    }

    void addOldWriters(String through) {
        Write write = checker.begin(through);
        update(
                write,
                old -> Optional.of(checker.update(write, old.children("").isEmpty() ? old : withOldWriters(old))));
    }

    /** Starts an update, which compacts the document if that is due. */
    void compact(String through, Runnable afterRead) {
        Write write = checker.begin(through);
        update(write, old -> {
            afterRead.run();
            return Optional.of(checker.update(write, old));
        });
    }

    /** Adds writers that have come and gone, so that the next update tries to compact. */
    private Document withOldWriters(Document old) {
        Document document = Document.EMPTY;
        for (int i = 1; i < ENOUGH_TO_COMPACT; i++) {
            document = document.set("/old", "" + i)
                    .stamp(new WriteId(old.compactedMillis(), random.nextLong()), Long.MIN_VALUE, null)
                    .document();
        }
        // Their root would survive a delete of the old one.
        WriteId last = new WriteId(old.compactedMillis(), random.nextLong());
        return Document.RECONCILER.merge(
                old, document.clear().stamp(last, Long.MIN_VALUE, null).document());
    }

    /** Lets one node remove the sums of another, which leaves entries that only compaction can drop. */
    void leaveDeductions(String adder, String remover) {
        Write write = checker.begin(adder);
        updateAllPrimaries(adder, old -> {
            Document document = checker.create(write, old);
            // More than all other entries, so that the count shows when they are gone.
            deductions = old.uncompacted() + 3 * ENOUGH_TO_COMPACT;
            for (int i = 0; i < deductions; i++) {
                document = document.add("/deducted/" + i, 1);
            }
            return document;
        });
        updateAllPrimaries(remover, old -> old.remove("/deducted"));
    }

    /** Waits until the deductions are compacted. Only the entries from a clock that was ahead may stay. */
    void awaitCompaction(String through, boolean wasAnyClockAhead) {
        int allowed = wasAnyClockAhead ? deductions - 1 : ENOUGH_TO_COMPACT;
        Duration end = hosts.now().plus(COMPACTION_LIMIT);
        while (updateAllPrimaries(through, old -> old).uncompacted() > allowed) {
            assertThat(hosts.now())
                    .withFailMessage("%s: not compacted after %s", key, COMPACTION_LIMIT)
                    .isLessThan(end);
            cluster.run(Duration.ofSeconds(10));
        }
    }

    /**
     * Checks the document. It must have been compacted since the load has stopped, so that the primaries have all writes.
     */
    void checkResult(String through) {
        Document document =
                hosts.await(store(through).get(key, FROM_ALL_PRIMARIES)).value().orElse(Document.EMPTY);
        checker.checkComplete(document);

        String bytes = new String(Document.CODEC.encode(document), StandardCharsets.ISO_8859_1);
        int elements = document.children("/set").size();
        assertThat(bytes.split("/set/", -1).length - 1)
                .as("%s: stored elements", key)
                .isEqualTo(elements);
        // Each creator has left a cell in the root, and its field.
        int cells = elements + 2 * document.children("/created").size();
        assertThat(bytes.length())
                .as("%s: bytes", key)
                .isLessThan(200 + 40 * (cells + document.children("/sums").size() + 2 * document.uncompacted()));
    }

    void checkDeleteBesideUpdate(String deleter, String updater) {
        Write write = checker.begin(updater);
        update(write, old -> Optional.of(change(write, old)));
        delete(checker.begin(deleter), random.nextInt(3));
        cluster.run(Duration.ofSeconds(1));
        checkResult(updater);
    }

    /** Tries for a minute, because the members take some time to notice that links and clocks are right again. */
    private Document updateAllPrimaries(String through, UnaryOperator<Document> change) {
        for (int left = 60; ; left--) {
            try {
                return hosts.await(store(through)
                                .update(
                                        key,
                                        old -> Optional.of(change.apply(old.orElse(Document.EMPTY))),
                                        ALL_PRIMARIES))
                        .orElseThrow();
            } catch (CompletionException e) {
                if (left == 0 || !(e.getCause() instanceof DynamoException)) {
                    throw e;
                }
                cluster.run(Duration.ofSeconds(1));
            }
        }
    }

    private AsyncStore<Document> store(String node) {
        return cluster.node(node)
                .store(STORE, Document.CODEC, Document.RECONCILER)
                .async();
    }

    @Override
    public String toString() {
        return checker.toString();
    }
}
