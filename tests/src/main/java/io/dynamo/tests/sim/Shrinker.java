package io.dynamo.tests.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the smallest list of steps that still violates the same invariant (delta debugging). It removes halves first,
 * then smaller parts, then single steps. In the end, the run passes without any one of the remaining steps.
 */
final class Shrinker {

    // Removing a step changes the timing of the run, so it may fail only with another timing seed.
    private static final int TIMING_SEEDS = 4;

    private final Function<Plan, Simulation.Report> runner;
    private final String invariant;
    private int runsLeft;

    private Shrinker(Function<Plan, Simulation.Report> runner, String invariant, int runsMax) {
        this.runner = runner;
        this.invariant = invariant;
        this.runsLeft = runsMax;
    }

    /**
     * The result of shrinking.
     *
     * @param plan the smallest failing plan found
     * @param isMinimal false if the limit of runs was reached first
     */
    record Shrunk(Plan plan, Simulation.Report report, boolean isMinimal) {}

    /** Shrinks a failing plan with a limited number of runs. */
    static Shrunk shrink(Plan plan, Simulation.Report report, int runsMax, Function<Plan, Simulation.Report> runner) {
        return new Shrinker(runner, invariantOf(report.violations().get(0)), runsMax).shrink(plan, report);
    }

    /** Returns the name of the invariant, with which a violation begins. */
    static String invariantOf(String violation) {
        int space = violation.indexOf(' ');
        return space < 0 ? violation : violation.substring(0, space);
    }

    private Shrunk shrink(Plan plan, Simulation.Report report) {
        Shrunk best = new Shrunk(plan, report, false);
        int size = Math.max(1, plan.steps().size() / 2);
        while (runsLeft > 0) {
            Shrunk smaller = withoutOneChunk(best, size);
            if (smaller != null) {
                best = smaller;
                size = Math.min(size, Math.max(1, best.plan().steps().size() / 2));
            } else if (size > 1) {
                size /= 2;
            } else if (runsLeft > 0) {
                return new Shrunk(best.plan(), best.report(), true);
            }
        }
        return best;
    }

    /** Removes as many parts of a size as possible in one pass; returns null if none can be removed. */
    private @Nullable Shrunk withoutOneChunk(Shrunk from, int size) {
        Shrunk best = null;
        List<Step> steps = from.plan().steps();
        // Starts at the end, because late steps often matter least.
        for (int end = steps.size(); end > 0 && runsLeft > 0; end -= size) {
            int start = Math.max(0, end - size);
            List<Step> fewer = new ArrayList<>(steps.subList(0, start));
            fewer.addAll(steps.subList(end, steps.size()));
            Shrunk shrunk = firstBroken(from.plan(), fewer);
            if (shrunk != null) {
                best = shrunk;
                steps = fewer;
            }
        }
        return best;
    }

    private @Nullable Shrunk firstBroken(Plan from, List<Step> fewer) {
        for (int i = 0; i < TIMING_SEEDS && runsLeft > 0; i++) {
            Plan plan = from.with(fewer, from.timingSeed() + i);
            runsLeft--;
            Simulation.Report report = runner.apply(plan);
            if (report.violations().stream()
                    .anyMatch(found -> invariantOf(found).equals(invariant))) {
                return new Shrunk(plan, report, false);
            }
        }
        return null;
    }
}
