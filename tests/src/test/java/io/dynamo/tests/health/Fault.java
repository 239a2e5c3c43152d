package io.dynamo.tests.health;

import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.tests.scripted.TestCluster;
import io.dynamo.tests.scripted.TestEngine;
import java.time.Duration;
import java.util.List;

/** The faults of the table in monitoring.md, each with the remedy that the runbook gives. */
enum Fault {
    HUNG_DISK,
    FULL_DISK,
    DAMAGED_FILES,
    FULL_MEMORY,
    SLOW_DISK,
    DOWN,
    PAUSED,
    ISOLATED,
    MUTED,
    BROKEN_LINK,
    WRONG_CLOCK;

    static final int MEMORY_BYTES = 1 << 20;
    private static final byte BALLAST = 0x7f;

    /** Returns whether an affected node still responds to probes, scrapes and clients. */
    boolean responds() {
        return this != DOWN && this != PAUSED;
    }

    void inject(TestCluster cluster, List<String> affected) {
        for (String id : affected) {
            TestEngine engine = cluster.engine(id);
            switch (this) {
                case HUNG_DISK -> engine.holdsWrites = true;
                case FULL_DISK -> engine.failsWrites = true;
                case DAMAGED_FILES ->
                    engine.damage(
                            KeySpace.RECORDS,
                            engine.entries(KeySpace.RECORDS).get(0).getKey());
                case FULL_MEMORY -> fill(engine);
                case SLOW_DISK -> engine.setSyncTime(cluster.time, Duration.ofSeconds(3));
                case DOWN -> cluster.kill(id);
                case PAUSED -> {
                    cluster.standStill(id);
                    cluster.network.hold(sent -> affected.stream().anyMatch(sent::touches));
                }
                case ISOLATED -> cluster.network.lose(sent -> affected.stream().anyMatch(sent::touches));
                case MUTED -> cluster.network.lose(sent -> affected.contains(sent.from()));
                case BROKEN_LINK ->
                    cluster.network.lose(
                            sent -> sent.isBetween("a", "b") || (affected.contains("c") && sent.isBetween("c", "d")));
                case WRONG_CLOCK -> cluster.stepClock(id, clockError(affected, id));
            }
        }
    }

    void remedy(TestCluster cluster, List<String> affected) {
        for (String id : affected) {
            TestEngine engine = cluster.engine(id);
            switch (this) {
                case HUNG_DISK -> engine.releaseWrites();
                case FULL_DISK, DAMAGED_FILES -> {
                    engine.failsWrites = false;
                    engine.keptBytes = 0;
                    cluster.kill(id);
                    cluster.start(id);
                }
                case FULL_MEMORY -> free(engine);
                case SLOW_DISK -> engine.setSyncTime(cluster.time, Duration.ZERO);
                case DOWN -> cluster.start(id);
                case PAUSED -> cluster.resume(id);
                case ISOLATED, MUTED, BROKEN_LINK -> cluster.network.heal();
                case WRONG_CLOCK ->
                    cluster.stepClock(id, clockError(affected, id).negated());
            }
        }
        cluster.network.deliverHeld(1);
    }

    /** Uses up the engine's space with entries that the node never reads. */
    private static void fill(TestEngine engine) {
        for (byte i = 0; i < 100 && !engine.isFull(); i++) {
            engine.prepare(new WriteBatch().put(KeySpace.META, new byte[] {BALLAST, i}, new byte[MEMORY_BYTES / 50]));
        }
    }

    private static void free(TestEngine engine) {
        for (byte i = 0; i < 100; i++) {
            engine.prepare(new WriteBatch().delete(KeySpace.META, new byte[] {BALLAST, i}));
        }
    }

    private static Duration clockError(List<String> affected, String id) {
        return Duration.ofMinutes(affected.indexOf(id) + 1L);
    }
}
