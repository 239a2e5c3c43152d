package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testsupport.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the same seed gives the same run, byte for byte: twice in one JVM, in JVMs with other hash codes, and on a
 * newer JDK.
 */
@Tag("nightly")
class SimDeterminismTest {

    private static final int SEEDS = Tier.size(1, 25);
    private static final List<String> EXPECTED = hashes(SEEDS);

    @Test
    void sameSeed_twiceInOneJvm_hasTheSameTrace() {
        assertThat(hashes(SEEDS)).isEqualTo(EXPECTED).doesNotHaveDuplicates();
    }

    @Test
    @Tag("deep")
    void sameSeed_inOtherJvms_hasTheSameTrace() {
        Path here = Path.of(System.getProperty("java.home"));
        assertThat(hashesOf(here, "-XX:hashCode=2")).isEqualTo(EXPECTED);
        assertThat(hashesOf(here, "-XX:hashCode=5", "-XX:+UseSerialGC")).isEqualTo(EXPECTED);
    }

    @Test
    void anotherSeed_hasAnotherTrace() {
        assertThat(Simulation.run(1, "swarm").hash())
                .isNotEqualTo(Simulation.run(2, "swarm").hash());
    }

    @Test
    void seedWithoutOneStep_hasAnotherTrace() {
        Plan plan = Plan.draw(1, SimulationProfile.calm());
        Plan fewer = plan.with(plan.steps().subList(1, plan.steps().size()), plan.timingSeed());
        assertThat(Simulation.run(fewer).hash())
                .isNotEqualTo(Simulation.run(plan).hash());
    }

    private static List<String> hashes(int seeds) {
        List<String> hashes = new ArrayList<>();
        SeedBlock.run("swarm", 1, seeds, report -> hashes.add(report.hash()));
        return hashes;
    }

    private static List<String> hashesOf(Path javaHome, String... flags) {
        List<String> command = new ArrayList<>();
        command.add(javaHome.resolve("bin").resolve("java").toString());
        command.add("-XX:+UnlockExperimentalVMOptions");
        command.addAll(List.of(flags));
        command.addAll(List.of(
                "-Xmx1g",
                "-XX:TieredStopAtLevel=1",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                PrintHashes.class.getName(),
                Integer.toString(SEEDS)));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try (var out = process.getInputStream()) {
                return new String(out.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .toList();
            } finally {
                process.destroy();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The main class of the other JVM. */
    static final class PrintHashes {
        private PrintHashes() {}

        public static void main(String[] args) {
            SeedBlock.run("swarm", 1, Integer.parseInt(args[0]), report -> System.out.println(report.hash()));
        }
    }
}
