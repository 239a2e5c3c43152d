package io.dynamo.spring;

import static java.util.stream.Collectors.joining;

import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Identifies an application that has no name. One main method may start several applications, so the name also has the
 * class that enables auto-configuration. Normally that is the main class itself.
 */
record MainClass(String name) {

    /** Adds the main class to the beans, because only the {@link SpringApplication} knows it. */
    static final class Registrar implements ApplicationListener<ApplicationContextInitializedEvent> {
        @Override
        public void onApplicationEvent(ApplicationContextInitializedEvent event) {
            SpringApplication application = event.getSpringApplication();
            String name = Stream.concat(
                            Stream.ofNullable(application.getMainApplicationClass()),
                            application.getAllSources().stream().filter(Registrar::isApplication))
                    .map(source -> ((Class<?>) source).getName())
                    .distinct()
                    .sorted()
                    .collect(joining(","));
            event.getApplicationContext().getBeanFactory().registerSingleton("dynamoMainClass", new MainClass(name));
        }

        private static boolean isApplication(Object source) {
            return source instanceof Class<?> type
                    && AnnotatedElementUtils.hasAnnotation(type, EnableAutoConfiguration.class);
        }
    }
}
