package io.dynamo.tests.sim;

import io.dynamo.tests.change.Documents;
import io.dynamo.tests.change.Operators;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Runs the profiles of {@link Simulation}, and those that have steps and checks of their own. */
public final class AllProfiles {
    private static final Map<String, LongFunction<Simulation.Report>> OWN = new TreeMap<>(Map.of(
            Operators.PROFILE,
            Operators::run,
            Documents.PROFILE,
            Documents::run,
            Regions.PROFILE,
            Regions::run,
            ClaimRuns.PROFILE,
            ClaimRuns::run));

    private AllProfiles() {}

    public static List<String> names() {
        return Stream.concat(Simulation.profiles().stream(), OWN.keySet().stream())
                .toList();
    }

    public static Simulation.Report run(long seed, String profile) {
        return hasOwnSteps(profile) ? OWN.get(profile).apply(seed) : Simulation.run(seed, profile);
    }

    static boolean hasOwnSteps(String profile) {
        return OWN.containsKey(profile);
    }
}
