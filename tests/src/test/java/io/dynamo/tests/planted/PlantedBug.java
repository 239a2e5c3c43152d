package io.dynamo.tests.planted;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes a bug that is put into the product on purpose, to see whether the tests notice it (ADR 0018).
 *
 * @param name the wrong behaviour
 * @param patches the changes of the sources
 * @param breaks the invariants of the simulation that it violates; one of them is enough
 * @param profile the profile of the simulation that finds it most often
 * @param test the scripted test that it fails; without one, at least every second seed of the profile must find it
 */
record PlantedBug(String name, List<Patch> patches, List<String> breaks, String profile, Optional<ScriptedTest> test) {

    static List<PlantedBug> all() {
        return Stream.of(
                        VersionBugs.ALL,
                        QuorumBugs.ALL,
                        DurabilityBugs.ALL,
                        RetryBugs.ALL,
                        HandoffBugs.ALL,
                        AntiEntropyBugs.ALL,
                        RecoveryBugs.ALL,
                        MembershipBugs.ALL,
                        PurgeBugs.ALL,
                        DocumentBugs.ALL,
                        RecordBugs.ALL,
                        ListBugs.ALL,
                        TurnBugs.ALL,
                        BatchBugs.ALL,
                        BackupBugs.ALL,
                        ClaimBugs.ALL,
                        IndexBugs.ALL,
                        WatchBugs.ALL)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the bugs whose names match the regular expression in {@code -Dplanted.name} anywhere; without it, all. */
    static Stream<PlantedBug> selected() {
        Pattern part = Pattern.compile(System.getProperty("planted.name", ""));
        return all().stream().filter(bug -> part.matcher(bug.name).find());
    }

    static PlantedBug named(String name) {
        return new PlantedBug(name, List.of(), List.of(), "swarm", Optional.empty());
    }

    /** Adds a {@link Patch}. */
    PlantedBug in(String file, String text, String replacement) {
        List<Patch> more = Stream.concat(patches.stream(), Stream.of(new Patch(file, text, replacement)))
                .toList();
        return new PlantedBug(name, more, breaks, profile, test);
    }

    PlantedBug breaks(String... invariants) {
        return new PlantedBug(name, patches, List.of(invariants), profile, test);
    }

    PlantedBug inProfile(String best) {
        return new PlantedBug(name, patches, breaks, best, test);
    }

    PlantedBug failsTest(String testClass, String method) {
        return new PlantedBug(name, patches, breaks, profile, Optional.of(new ScriptedTest(testClass, method)));
    }

    /** Returns whether a seed of the profile finds this bug in a product that has it. */
    boolean isFoundBy(long seed, PatchedProduct product) {
        return product.simulate(seed, profile).stream()
                .anyMatch(violation -> breaks.contains(violation.split(" ", 2)[0]));
    }

    @Override
    public String toString() {
        return name;
    }
}
