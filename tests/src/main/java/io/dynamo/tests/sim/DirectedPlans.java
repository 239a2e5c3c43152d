package io.dynamo.tests.sim;

import io.dynamo.testkit.internal.FaultKind;
import io.dynamo.testkit.internal.SeededRandom;
import io.dynamo.tests.sim.Step.Call;
import io.dynamo.tests.sim.Step.Fault;
import io.dynamo.tests.sim.Step.Method;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;

/** Draws the plans whose calls of the {@link Application} must meet a moment that random times rarely hit. */
final class DirectedPlans {

    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000_000_000L;
    private static final int KEYS = 60;

    private final Plan base;
    private final SeededRandom random;
    private final List<Step> steps;

    private DirectedPlans(Plan base) {
        this.base = base;
        this.random = new SeededRandom(base.seed(), "directed");
        this.steps = new ArrayList<>(base.steps(Step.Operation.class));
    }

    /** Changes records during one network partition, and uses them again before handoff has ended. */
    static Plan healing(Plan base) {
        return new DirectedPlans(base).healing();
    }

    /** Writes each record again while its delete may still be on the way to another region. */
    static Plan remoteDeletes(Plan base) {
        return new DirectedPlans(base).remoteDeletes();
    }

    private Plan healing() {
        long cutNanos = 2 * SECOND;
        long healNanos = cutNanos + random.between(SECOND, 10 * SECOND);
        List<FaultKind> kinds = List.copyOf(base.profile().faults().kinds());
        steps.add(new Fault(steps.size(), kinds.get(random.below(kinds.size())), cutNanos, healNanos - cutNanos));
        for (int key = 0; key < KEYS; key++) {
            call(key, random.between(0, SECOND), Method.UPDATE);
            long firstNanos = random.between(cutNanos, (cutNanos + healNanos) / 2);
            call(key, firstNanos, Method.DELETE, Method.DELETE, Method.UPDATE);
            call(key, random.between(firstNanos, healNanos), Method.PUT, Method.PUT, Method.UPDATE, Method.GET);
            long laterNanos = healNanos + Plan.logarithmic(random, 20 * MILLISECOND, 2 * SECOND);
            call(key, laterNanos, Method.GET, Method.GET, Method.UPDATE, Method.UPDATE, Method.PUT, Method.DELETE);
        }
        List<String> all =
                IntStream.range(0, KEYS).mapToObj(key -> "key-" + key).toList();
        steps.add(new Call(
                steps.size(), Method.SCAN, Application.RECORDS, all, 0, healNanos + random.between(0, SECOND)));
        return plan(EnumSet.of(Feature.RECORDS), healNanos + 2 * SECOND);
    }

    private Plan remoteDeletes() {
        for (int key = 0; key < KEYS; key++) {
            call(key, random.between(0, SECOND), Method.UPDATE, Method.PUT);
            long deleteNanos = random.between(SECOND, 3 * SECOND);
            call(key, deleteNanos, Method.DELETE);
            long laterNanos = deleteNanos + Plan.logarithmic(random, 5 * MILLISECOND, 200 * MILLISECOND);
            call(key, laterNanos, Method.UPDATE, Method.UPDATE, Method.PUT, Method.GET);
        }
        return plan(EnumSet.of(Feature.RECORDS, Feature.ZONES), 4 * SECOND);
    }

    private void call(int key, long atNanos, Method... choices) {
        Method method = choices[random.below(choices.length)];
        steps.add(new Call(steps.size(), method, Application.RECORDS, List.of("key-" + key), 0, atNanos));
    }

    private Plan plan(EnumSet<Feature> features, long endNanos) {
        return new Plan(base.seed(), base.profile(), features, steps, base.seed(), endNanos);
    }
}
