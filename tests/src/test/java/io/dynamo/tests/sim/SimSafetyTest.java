package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates clusters with faults and checks all invariants; CONTRIBUTING.md says how to run other seeds. */
class SimSafetyTest {

    @Test
    @Tag("sampled")
    void swarm_underFaults_keepsItsPromises() {
        keepsItsPromises("swarm", 6, 16, 500);
    }

    @ParameterizedTest
    @MethodSource("directed")
    @Tag("deep")
    @Tag("nightly")
    void directedProfile_keepsItsPromises(String profile) {
        keepsItsPromises(profile, 0, 2, 25);
    }

    @ParameterizedTest
    @MethodSource("found")
    @Tag("deep")
    void regressionSeed_findsNoViolation(String profile, long seed, String what) {
        // Without watchers, which would give these seeds other runs.
        assertThat(Simulation.run(seed, Profiles.named(profile, seed)).violations())
                .as("found once: %s", what)
                .isEmpty();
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

    /** Each tier continues after the last seed of the previous tier. */
    private static void keepsItsPromises(String profile, long fast, long deep, long nightly) {
        switch (System.getProperty("test.tier", "fast")) {
            case "deep" -> keepsItsPromises(profile, fast + 1, deep);
            case "nightly" -> keepsItsPromises(profile, deep + 1, nightly);
            default -> keepsItsPromises(profile, 1, fast);
        }
    }

    private static void keepsItsPromises(String profile, long first, long last) {
        SeedBlock.Summary summary = SeedBlock.run(profile, first, last, report -> {});
        assertThat(summary.events()).isPositive();
        String story = summary.broken().isEmpty()
                ? ""
                : FailureReport.of(summary.broken().get(0), profile);
        assertThat(story)
                .as("seeds %s of %d..%d broke a promise; the first of them", summary.broken(), first, last)
                .isEmpty();
    }
}
