package io.dynamo.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.MembershipChange;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs one script on a {@link LocalCluster} and a {@link SimulatedCluster}, with every method that both have. */
class SharedMethodsTest {
    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("storage.engine", "memory").with("cluster.partitions", 8);

    @Test
    void script_coversEverySharedName() {
        assertThat(names(LocalCluster.class))
                .filteredOn(names(SimulatedCluster.class)::contains)
                .containsOnly("node", "restart", "isolate", "heal");
    }

    @Test
    @Tag("deep")
    void localCluster_followsTheScript() {
        try (LocalCluster cluster = DynamoNode.local(3, CONFIG)) {
            checkPartitions(cluster, () -> {});
            checkRestarts(cluster, cluster::kill, cluster::remove);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 30})
    void simulatedCluster_followsTheScript(int partitionSeconds) {
        SimulatedCluster cluster = SimulatedCluster.start(partitionSeconds, 3, CONFIG);
        InvocationHandler bySameName = (proxy, method, arguments) -> ReflectionSupport.invokeMethod(
                SimulatedCluster.class.getMethod(method.getName(), method.getParameterTypes()), cluster, arguments);
        LocalCluster view = (LocalCluster)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {LocalCluster.class}, bySameName);

        checkPartitions(view, () -> cluster.run(Duration.ofSeconds(partitionSeconds)));
        checkRestarts(view, cluster::crash, id -> {
            var change = MembershipChange.leave(id).forced();
            cluster.await(cluster.node("a").admin().change(change), Duration.ofMinutes(1));
        });
    }

    private static void checkPartitions(LocalCluster cluster, Runnable passTime) {
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.isolate("a", "x"));
        notes(cluster.node("a")).put("k", "v", Option.w(3));

        cluster.isolate("A", "B");
        assertThat(notes(cluster.node("a")).get("k").answered()).containsOnly("a", "b");
        assertThatThrownBy(() -> notes(cluster.node("c")).get("k")).isInstanceOf(DynamoException.class);
        passTime.run();

        cluster.heal();
        for (String id : List.of("c", "b", "a")) {
            assertThat(notes(cluster.node(id)).get("k", Option.r(3)).value()).contains("v");
        }
    }

    private static void checkRestarts(LocalCluster cluster, Consumer<String> kill, Consumer<String> remove) {
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.node("x"));
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.restart("x"));
        assertThatIllegalStateException().isThrownBy(() -> cluster.restart("c")).withMessageContaining("is running");

        kill.accept("c");
        cluster.heal();
        notes(cluster.node("a")).put("other", "v");
        assertThatIllegalStateException().isThrownBy(() -> cluster.node("c"));

        DynamoNode restarted = cluster.restart("C");
        assertThat(restarted).isSameAs(cluster.node("C"));
        assertThat(restarted.health().ready()).isTrue();
        assertThat(notes(restarted).get("k").value()).contains("v");

        remove.accept("c");
        assertThatIllegalStateException().isThrownBy(() -> cluster.node("c"));
        assertThatIllegalStateException().isThrownBy(() -> cluster.restart("c")).withMessageContaining("was removed");
    }

    private static List<String> names(Class<?> type) {
        return Stream.of(type.getMethods()).map(Method::getName).toList();
    }

    private static Store<String> notes(DynamoNode node) {
        return node.store("notes", Codec.utf8(), Reconciler.siblings());
    }
}
