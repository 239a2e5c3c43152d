package io.dynamo.tests.sim;

/**
 * Reports a failing seed: the violations, the smallest list of steps that still causes them, and the timeline of the
 * keys.
 */
final class FailureReport {

    private static final int SHRINKING_RUNS_MAX = 1_000;

    private FailureReport() {}

    /**
     * Runs a seed again and shrinks its plan.
     *
     * @return the report; says so if the seed passes
     */
    static String of(long seed, String profile) {
        Plan plan = Plan.named(seed, profile);
        Simulation.Report report = Simulation.run(plan);
        if (report.violations().isEmpty()) {
            return "seed " + seed + " of profile " + profile + ": no violation";
        }
        Shrinker.Shrunk shrunk =
                Shrinker.shrink(plan.until(report.healedNanos()), report, SHRINKING_RUNS_MAX, Simulation::run);
        StringBuilder text = new StringBuilder("seed " + seed + " of profile " + profile + "\n");
        report.violations()
                .forEach(violation -> text.append("  ").append(violation).append('\n'));
        text.append(plan.features()).append(' ').append(plan.profile()).append('\n');
        text.append(
                shrunk.isMinimal()
                        ? "the smallest list of steps that still fails; it passes without any one of them:\n"
                        : "a shorter list of steps that still fails (the limit of runs was reached, so it may not be the shortest):\n");
        shrunk.plan()
                .steps()
                .forEach(step -> text.append("  ").append(step.describe()).append('\n'));
        shrunk.report()
                .violations()
                .forEach(violation -> text.append("  ").append(violation).append('\n'));
        text.append(shrunk.report().timelines());
        return text.append("replay: bash .ci/simulate --seeds ")
                .append(seed)
                .append("..")
                .append(seed)
                .append(" --profile ")
                .append(profile)
                .toString();
    }
}
