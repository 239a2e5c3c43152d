package io.dynamo.spring;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Disables HTTP session support on Spring Boot 3. The starter depends on the session module of Boot 4, whose beans
 * collide with those of Boot 3.
 */
final class BootVersionFilter implements AutoConfigurationImportFilter, BeanClassLoaderAware {
    private static final Logger LOG = LoggerFactory.getLogger(BootVersionFilter.class);
    private static final String SESSION_CONFIGURATIONS_REGEX =
            "(org.springframework.boot.session.|io.dynamo.spring.DynamoSession).*";

    private boolean isBoot4;

    @Override
    public void setBeanClassLoader(ClassLoader loader) {
        isBoot4 = ClassUtils.isPresent("org.springframework.boot.EnvironmentPostProcessor", loader);
    }

    @Override
    public boolean[] match(@Nullable String[] names, AutoConfigurationMetadata metadata) {
        // Warn only once: Spring first passes all configurations together, and later passes single ones again.
        if (!isBoot4 && names.length > 1 && Arrays.asList(names).contains(DynamoAutoConfiguration.class.getName())) {
            LOG.warn("HTTP sessions in Dynamo and the health indicator 'dynamo' need Spring Boot 4, and are turned off."
                    + " The Dynamo bean and its metrics work");
        }
        boolean[] matches = new boolean[names.length];
        for (int i = 0; i < names.length; i++) {
            matches[i] = isBoot4 || !String.valueOf(names[i]).matches(SESSION_CONFIGURATIONS_REGEX);
        }
        return matches;
    }
}
