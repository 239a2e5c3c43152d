package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.client.DynamoClient;
import io.dynamo.testkit.internal.SimulationProfile;
import io.dynamo.testkit.internal.VirtualCluster;
import io.dynamo.testsupport.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

class DynamoAutoConfigurationTest {
    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(DynamoAutoConfiguration.class));

    @Test
    void noClusterProperties_giveOneNode_withMetrics_thatClosesWithTheApplication() {
        application.withPropertyValues("dynamo.request.timeout=10s").run(context -> {
            Store<String> names = names(context.getBean(DynamoNode.class));
            MeterRegistry meters = meters(context);
            names.put("alice", "Alice");

            assertThat(meters.get("dynamo.writes")
                            .tags("node", "a", "store", "names")
                            .timer()
                            .count())
                    .isOne();
            context.close();
            assertThatThrownBy(() -> names.get("alice")).isInstanceOf(UnavailableException.class);
        });
    }

    @Test
    void shutdownUnderLoad_ofANode_losesNoAcceptedWrite(@TempDir Path data) {
        var node = application.withPropertyValues("dynamo.storage.rocksdb.path=" + data, "dynamo.request.timeout=10s");

        node.run(DynamoAutoConfigurationTest::closeUnderLoad);

        node.run(DynamoAutoConfigurationTest::assertLoadIsStored);
    }

    @Test
    @Tag("deep")
    void shutdownUnderLoad_ofAClient_losesNoAcceptedWrite() {
        int port = FreePorts.inARow(1);
        var client =
                application.withPropertyValues("dynamo.client.seeds=127.0.0.1:" + port, "dynamo.client.timeout=10s");
        application
                .withPropertyValues(
                        "dynamo.storage.engine=memory",
                        "dynamo.transport.type=grpc",
                        "dynamo.transport.grpc.port=" + port,
                        "dynamo.request.timeout=10s")
                .run(node -> {
                    client.run(DynamoAutoConfigurationTest::closeUnderLoad);
                    assertLoadIsStored(node);
                });
    }

    private static void closeUnderLoad(ConfigurableApplicationContext context) {
        Store<String> names = names(context.getBean(Dynamo.class));
        for (int i = 0; i < 100; i++) {
            var unusedPut = names.async().put("k" + i, "v");
            var unusedUpdate = names.async().update("hot", old -> Optional.of(old.orElse("") + "x"));
        }
        context.close();
    }

    private static void assertLoadIsStored(ApplicationContext context) {
        Store<String> names = names(context.getBean(Dynamo.class));
        assertThat(names.keys()).hasSize(101);
        assertThat(names.get("hot").value()).contains("x".repeat(100));
    }

    @ParameterizedTest
    @CsvSource({
        "dynamo.stores.carts.expires-after=3600, one of the units",
        "dynamo.stores.*.n=1, unknown key",
        "dynamo.stores[*].n=1, a store name",
        "dynamo.storage.rocksdb.path=, not empty",
        "dynamo.storage.rocksdb.path=~/data, leading ~"
    })
    void mistakenProperty_stopsTheApplication(String property, String advice) {
        application
                .withPropertyValues(property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(advice));
    }

    /** The build gives this module the versions of gRPC and protobuf that Spring Boot manages. */
    @Test
    @Tag("deep")
    void client_ofANodeOverGrpc_isUpUntilTheNodeStops() {
        int port = FreePorts.inARow(1);
        application
                .withPropertyValues(
                        "dynamo.storage.engine=memory",
                        "dynamo.transport.type=grpc",
                        "dynamo.transport.grpc.port=" + port,
                        "dynamo.request.timeout=10s")
                .run(node -> application
                        .withPropertyValues("dynamo.client.seeds[0]=127.0.0.1:" + port, "dynamo.client.timeout=10s")
                        .run(client -> {
                            names(client.getBean(DynamoClient.class)).put("alice", "Alice");
                            assertThat(names(node.getBean(DynamoNode.class))
                                            .get("alice")
                                            .value())
                                    .contains("Alice");
                            assertThat(status(client)).isEqualTo(Status.UP);
                            assertThat(meters(client)
                                            .get("dynamo.serving")
                                            .gauge()
                                            .value())
                                    .isOne();

                            node.close();

                            assertThat(status(client)).isEqualTo(Status.DOWN);
                        }));
    }

    @Test
    void health_ofTheApplicationsOwnNode_isUpWithOneMemberDown_andDownWithoutAQuorum() {
        VirtualCluster cluster = new VirtualCluster(1, SimulationProfile.calm());
        cluster.run(Duration.ofSeconds(5));
        application
                .withBean(Dynamo.class, () -> cluster.node("a"), bean -> bean.setDestroyMethodName(""))
                .run(context -> {
                    assertThat(context).hasSingleBean(Dynamo.class);

                    cluster.crash("b");
                    cluster.run(Duration.ofSeconds(10));
                    assertThat(status(context)).isEqualTo(Status.UP);
                    assertThat(context.getBean(HealthIndicator.class).health().getDetails())
                            .containsEntry("ready", false)
                            .containsEntry("missing", List.of("b"));

                    cluster.isolate("a");
                    cluster.run(Duration.ofSeconds(10));
                    assertThat(status(context)).isEqualTo(Status.DOWN);
                });
    }

    @Test
    void healthAndReadiness_ofANodeThatLostItsData_areDownUntilItHasRecovered() {
        VirtualCluster cluster = VirtualCluster.start(1, 4, DynamoConfig.empty());
        cluster.run(Duration.ofSeconds(5));
        cluster.crash("b");
        cluster.wipe("a");
        cluster.restart("a");
        cluster.run(Duration.ofSeconds(10));
        application
                .withConfiguration(AutoConfigurations.of(ApplicationAvailabilityAutoConfiguration.class))
                .withBean(Dynamo.class, () -> cluster.node("a"), bean -> bean.setDestroyMethodName(""))
                .run(context -> {
                    assertThat(cluster.node("a").health().serving()).isTrue();
                    assertThat(status(context)).isEqualTo(Status.DOWN);
                    AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
                    ApplicationAvailability probes = context.getBean(ApplicationAvailability.class);
                    assertThat(probes.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);

                    cluster.restart("b");
                    assertThat(cluster.runUntil(() -> status(context).equals(Status.UP), Duration.ofMinutes(1)))
                            .isTrue();
                    assertThat(probes.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
                });
    }

    @Test
    void application_withoutActuatorOrMicrometer_starts() {
        application
                .withClassLoader(new FilteredClassLoader("io.micrometer", "org.springframework.boot.health"))
                .run(context -> assertThat(context)
                        .hasSingleBean(Dynamo.class)
                        .doesNotHaveBean("dynamoMetrics")
                        .doesNotHaveBean("dynamoHealthIndicator"));
    }

    private static Store<String> names(Dynamo dynamo) {
        return dynamo.store("names", Codec.utf8(), Reconciler.lastWriteWins());
    }

    private static Status status(ApplicationContext context) {
        return context.getBean(HealthIndicator.class).health().getStatus();
    }

    private static MeterRegistry meters(ApplicationContext context) {
        MeterRegistry registry = new SimpleMeterRegistry();
        context.getBean(MeterBinder.class).bindTo(registry);
        return registry;
    }
}
