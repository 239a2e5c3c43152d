package io.dynamo.tests.health;

import io.dynamo.spi.KeySpace;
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
    WRONG_CLOCK;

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
                case FULL_MEMORY -> engine.isFull = true;
                case SLOW_DISK -> engine.writeQueueFill = 0.6;
                case DOWN -> cluster.kill(id);
                case PAUSED -> {
                    cluster.standStill(id);
                    cluster.network.hold(sent -> affected.stream().anyMatch(sent::touches));
                }
                case ISOLATED -> cluster.network.lose(sent -> affected.stream().anyMatch(sent::touches));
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
                case FULL_MEMORY -> engine.isFull = false;
                case SLOW_DISK -> engine.writeQueueFill = 0;
                case DOWN -> cluster.start(id);
                case PAUSED -> cluster.resume(id);
                case ISOLATED -> cluster.network.heal();
                case WRONG_CLOCK ->
                    cluster.stepClock(id, clockError(affected, id).negated());
            }
        }
        cluster.network.deliverHeld(1);
    }

    private static Duration clockError(List<String> affected, String id) {
        return Duration.ofMinutes(affected.indexOf(id) + 1L);
    }
}
