package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Dynamo;
import io.dynamo.api.Option;
import io.dynamo.json.internal.mapping.MappingAccess;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kotlin puts the annotations of a record on its fields, not on its components. */
class KotlinRecordsTest {
    private static final String SOURCE = """
        import io.dynamo.api.*
        import io.dynamo.json.*

        @JvmRecord data class Player(
            @StoredAs("name") val nickname: String = "",
            @Sum val coins: Long = 0,
            val badges: Set<String> = setOf(),
            @Whole val hand: Set<String> = setOf())

        fun play(node: Dynamo, word: String) {
            Records.open(node, "players", Player()).update(
                "ann", { it.copy(word, it.coins + 5, it.badges + word, it.hand + word) }, Option.r(1), Option.w(1))
        }
        """;

    record InJava(
            String name,
            @Sum long coins,
            Set<String> badges,
            @Whole Set<String> hand) {}

    static final class Purse {
        @Sum
        long coins;
    }

    record Owner(@Whole Purse purse) {}

    @Test
    void sum_onAFieldOfAnOrdinaryClass_isRefused() {
        assertThatThrownBy(() -> MappingAccess.check(Owner.class))
                .hasMessageContainingAll("Purse.coins has @Sum", "@JvmRecord");
    }

    @Test
    @Tag("nightly")
    void jvmRecord_updatedOnBothSidesOfANetworkPartition_mergesAsAnnotated(@TempDir Path directory) throws Exception {
        VirtualCluster cluster = new VirtualCluster(
                1, SimulationProfile.calm().with(new SimulationProfile.Shape(3, 3, 2, 2, 1, true, 1)));
        assertThat(cluster.settle()).isTrue();
        try (URLClassLoader loader = compile(directory)) {
            Method play = loader.loadClass("GameKt").getMethod("play", Dynamo.class, String.class);
            play.invoke(null, cluster.open("c"), "old");
            assertThat(cluster.settle()).isTrue();
            cluster.isolate("a");
            for (String node : new String[] {"a", "b"}) {
                cluster.run(Duration.ofSeconds(10));
                play.invoke(null, cluster.open(node), node);
            }
        }
        cluster.reconnectAll();
        assertThat(cluster.settle()).isTrue();

        Records<InJava> players = Records.open(cluster.open("c"), "players", new InJava("", 0, Set.of(), Set.of()));
        assertThat(players.get("ann", Option.r(3)))
                .contains(new InJava("b", 15, Set.of("old", "a", "b"), Set.of("old", "b")));
    }

    /** Uses reflection, because only the Maven profile {@code nightly} has the compiler. */
    private URLClassLoader compile(Path directory) throws Exception {
        String source = Files.writeString(directory.resolve("Game.kt"), SOURCE).toString();
        String classPath = System.getProperty("java.class.path");
        String[] arguments = {source, "-no-stdlib", "-jvm-target", "17", "-cp", classPath, "-d", directory.toString()};
        Class<?> compiler = Class.forName("org.jetbrains.kotlin.cli.jvm.K2JVMCompiler");
        Object exit = compiler.getMethod("exec", PrintStream.class, String[].class)
                .invoke(compiler.getConstructor().newInstance(), System.err, arguments);
        assertThat(exit).hasToString("OK");
        return new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
    }
}
