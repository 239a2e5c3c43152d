package io.dynamo.tests.change;

import io.dynamo.testkit.internal.VirtualHosts;
import io.dynamo.tests.check.Exemptions;
import io.dynamo.tests.sim.Simulation;
import java.util.List;
import java.util.Set;

/** Notes what a simulation profile does, for the report of a seed. */
final class Story {
    final Exemptions exemptions = new Exemptions();

    private final VirtualHosts hosts;
    private final StringBuilder text = new StringBuilder();

    Story(VirtualHosts hosts) {
        this.hosts = hosts;
    }

    void note(String what) {
        text.append(hosts.now().toMillis()).append(" ms: ").append(what).append('\n');
    }

    /** Runs a seed until its first violation. */
    Simulation.Report report(long seed, Runnable steps) {
        List<String> violations = List.of();
        try {
            steps.run();
        } catch (AssertionError | RuntimeException e) {
            note("the violation");
            violations = List.of(e.toString().replaceAll("\\s+", " "));
        }
        String hash = Integer.toHexString(text.toString().hashCode()) + hosts.events();
        return new Simulation.Report(
                seed, violations, hash, hosts.events(), 0, text.toString(), Set.of(), exemptions.counts());
    }
}
