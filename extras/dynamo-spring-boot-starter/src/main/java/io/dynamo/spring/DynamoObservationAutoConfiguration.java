package io.dynamo.spring;

import io.dynamo.api.Dynamo;
import io.dynamo.metrics.DynamoObservations;
import io.micrometer.observation.ObservationRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Reports the calls of each {@link Dynamo} bean to the application's {@link ObservationRegistry}, if it has one. */
@AutoConfiguration
@ConditionalOnClass(ObservationRegistry.class)
public final class DynamoObservationAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(DynamoObservationAutoConfiguration.class);

    DynamoObservationAutoConfiguration() {}

    /** Waits for all other beans, because the registry's handlers depend on meters, which depend on the node. */
    @Bean
    SmartInitializingSingleton dynamoObservations(
            ObjectProvider<Dynamo> dynamos, ObjectProvider<ObservationRegistry> registries) {
        return () -> registries.ifUnique(registry -> dynamos.forEach(dynamo -> enable(dynamo, registry)));
    }

    private static void enable(Dynamo dynamo, ObservationRegistry registry) {
        try {
            DynamoObservations.enable(dynamo, registry);
        } catch (IllegalArgumentException e) {
            // A test may have replaced the bean with a mock.
            LOG.info("The calls of a Dynamo bean are not traced: {}", e.getMessage());
        }
    }
}
