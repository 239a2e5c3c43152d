package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteResult;
import io.dynamo.client.DynamoClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads, writes and deletes through a remote client with the default quorums. It is the only writer of its keys, so
 * each read has one right answer and is not retried.
 */
final class MixedLoad implements AutoCloseable {

    private static final int KEYS = 300;
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Store<String> store;
    private final List<Expected> keys = new ArrayList<>();
    private final List<String> wrong = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private final CompletableFuture<Void> running;
    private int operations;
    private volatile boolean isOver;

    /** A key with its value; without one if it was deleted, or never written. */
    private record Expected(String key, List<String> value) {}

    MixedLoad(DynamoClient client) {
        store = client.store("mixed", Codec.utf8(), Reconciler.siblings());
        while (keys.size() < KEYS) {
            keys.add(new Expected("key" + keys.size(), List.of()));
        }
        running = CompletableFuture.runAsync(this::run, task -> new Thread(task, "mixed-load").start());
    }

    private void run() {
        Random random = new Random(1);
        for (int turn = 0; !isOver; turn++) {
            int index = random.nextInt(KEYS);
            Expected before = keys.get(index);
            Expected after = new Expected(before.key(), turn % 3 == 0 ? List.of() : List.of("v" + turn));
            // After an error the key may have either value, so a new one takes its place.
            keys.set(index, change(before, after) ? after : new Expected("key" + (KEYS + turn), List.of()));
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** Reads, writes and reads again; returns false after an error. */
    private boolean change(Expected before, Expected after) {
        String key = before.key();
        try {
            ReadResult<String> read = store.get(key);
            check(before, read.siblings());
            WriteResult written = after.value().isEmpty()
                    ? store.delete(key, read.context())
                    : store.put(key, after.value().get(0), read.context());
            List<String> found = store.get(key).siblings();
            operations += 3;
            // Allowed by docs/guarantees.md, "What can be lost", but counted.
            if (!written.hinted().isEmpty() && !found.equals(after.value()) && found.equals(before.value())) {
                errors.add(Instant.now() + " " + key + ": a read has missed what a fallback holds");
                return false;
            }
            check(after, found);
            return true;
        } catch (DynamoException e) {
            errors.add(Instant.now() + " " + e);
            return false;
        }
    }

    private void check(Expected expected, List<String> found) {
        if (!found.equals(expected.value())) {
            wrong.add(Instant.now() + " " + expected + ", found " + found);
        }
    }

    /** Ends the load, and reads every key once more. No read was wrong, and at most 0.1 % of the operations were errors. */
    void assertAllWasRight() {

        close();
        keys.forEach(expected -> check(expected, store.get(expected.key()).siblings()));
        System.out.println("mixed load: " + operations + " operations, wrong: " + wrong + ", errors: " + errors);
        assertThat(wrong).isEmpty();
        assertThat(errors).hasSizeLessThanOrEqualTo(operations / 1_000);
    }

    @Override
    public void close() {
        isOver = true;
        running.join();
    }
}
