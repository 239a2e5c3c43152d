package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates clusters with faults and checks all invariants; CONTRIBUTING.md says how to run other seeds. */
class SimSafetyTest {

    private static final int DEEP_SEEDS = 5;
    private static final int NIGHTLY_SEEDS = 500;

    @Test
    @Tag("sampled")
    void swarm_underFaults_keepsItsPromises() {
        List<Set<Feature>> runs = keepsItsPromises("swarm", 1, DEEP_SEEDS, NIGHTLY_SEEDS);
        if (System.getProperty("test.tier", "fast").equals("nightly")) {
            assertEveryPairOccurs(runs);
        }
    }

    @Test
    void nightlySeeds_drawEveryPairOfFeatures() {
        assertEveryPairOccurs(LongStream.rangeClosed(DEEP_SEEDS + 1, NIGHTLY_SEEDS)
                .mapToObj(Feature::draw)
                .toList());
    }

    private static void assertEveryPairOccurs(List<Set<Feature>> runs) {
        for (Feature feature : Feature.values()) {
            assertThat(runs.stream()
                            .filter(run -> run.contains(feature))
                            .flatMap(Set::stream)
                            .distinct())
                    .as("the features that occur together with %s", feature)
                    .contains(Feature.values());
        }
    }

    @ParameterizedTest
    @MethodSource("directed")
    @Tag("deep")
    @Tag("nightly")
    void directedProfile_keepsItsPromises(String profile) {
        keepsItsPromises(profile, 0, 1, 25);
    }

    @ParameterizedTest
    @MethodSource("found")
    @Tag("nightly")
    void regressionSeed_findsNoViolation(String profile, long seed, String what) {
        assertThat(Simulation.run(seed, profile).violations())
                .as("found once: %s", what)
                .isEmpty();
        // Most of these seeds were found without group watches, which move the keys to other nodes.
        Set<Feature> features = Feature.draw(seed);
        if (profile.equals(Profiles.SWARM) && features.remove(Feature.GROUP_WATCHES)) {
            assertThat(Simulation.run(Plan.swarm(seed, features)).violations())
                    .as("without group watches; found once: %s", what)
                    .isEmpty();
        }
    }

    /** Regression seeds: each one also has a plain test of the bug that it found. */
    static List<Arguments> found() throws IOException {
        try (InputStream file = SimSafetyTest.class.getResourceAsStream("/simulation/found-seeds.txt")) {
            return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" +", 3))
                    .map(words -> Arguments.of(words[0], Long.parseLong(words[1]), words[2]))
                    .toList();
        }
    }

    static List<String> directed() {
        return Simulation.profiles().subList(1, Simulation.profiles().size());
    }

    /** Each tier continues after the last seed of the previous tier. Returns the features that took effect in each run. */
    private static List<Set<Feature>> keepsItsPromises(String profile, long fast, long deep, long nightly) {
        return switch (System.getProperty("test.tier", "fast")) {
            case "deep" -> keepsItsPromises(profile, fast + 1, deep);
            case "nightly" -> keepsItsPromises(profile, deep + 1, nightly);
            default -> keepsItsPromises(profile, 1, fast);
        };
    }

    private static List<Set<Feature>> keepsItsPromises(String profile, long first, long last) {
        List<Set<Feature>> runs = new ArrayList<>();
        SeedBlock.Summary summary = SeedBlock.run(profile, first, last, report -> runs.add(report.features()));
        assertThat(summary.events()).isPositive();
        String story = summary.broken().isEmpty()
                ? ""
                : FailureReport.of(summary.broken().get(0), profile);
        assertThat(story)
                .as("seeds %s of %d..%d broke a promise; the first of them", summary.broken(), first, last)
                .isEmpty();
        return runs;
    }
}
