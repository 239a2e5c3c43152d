package io.dynamo.spring;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/** The tests have two servlet containers. An application runs on Tomcat, unless it has the property {@link #JETTY}. */
final class ContainerChoice implements AutoConfigurationImportFilter, EnvironmentAware {
    static final String JETTY = "test.jetty";

    private String unused;

    @Override
    public void setEnvironment(Environment environment) {
        unused = "org.springframework.boot." + (environment.containsProperty(JETTY) ? "tomcat." : "jetty.");
    }

    @Override
    public boolean[] match(String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            matches[i] = classes[i] == null || !classes[i].startsWith(unused);
        }
        return matches;
    }
}
