package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.dynamo.api.Dynamo;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.session.SessionRepository;

class BootVersionFilterTest {
    @ImportAutoConfiguration({
        DynamoAutoConfiguration.class,
        DynamoSessionAutoConfiguration.class,
        SessionAutoConfiguration.class
    })
    static class Application {}

    @Test
    void application_withoutBoot4_getsTheBean_andOneMessage() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        ((Logger) LoggerFactory.getLogger("io.dynamo.spring.BootVersionFilter")).addAppender(log);

        new WebApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader(EnvironmentPostProcessor.class))
                .withUserConfiguration(Application.class)
                .run(context -> assertThat(context)
                        .hasSingleBean(Dynamo.class)
                        .doesNotHaveBean(SessionAutoConfiguration.class)
                        .doesNotHaveBean(SessionRepository.class));

        assertThat(log.list).singleElement().asString().contains("need Spring Boot 4");
    }
}
