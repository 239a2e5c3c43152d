package io.dynamo.spring;

import io.dynamo.api.Dynamo;
import io.dynamo.api.document.Document;
import io.dynamo.spi.PluginConfig;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.servlet.filter.OrderedRequestContextFilter;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionTimeout;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.env.Environment;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.oauth2.client.oidc.session.InMemoryOidcSessionRegistry;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import org.springframework.security.oauth2.server.authorization.oidc.authentication.OidcLogoutAuthenticationProvider;
import org.springframework.session.MapSession;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.web.filter.RequestContextFilter;

/**
 * Stores HTTP sessions in the cluster if the application uses Spring Session and defines no other session repository.
 */
@AutoConfiguration(
        before = SessionAutoConfiguration.class,
        after = DynamoAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.session.data.redis.autoconfigure.SessionDataRedisAutoConfiguration",
            "org.springframework.boot.session.jdbc.autoconfigure.JdbcSessionAutoConfiguration"
        })
@ConditionalOnClass(SessionRepository.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnBean(Dynamo.class)
@ConditionalOnMissingBean(SessionRepository.class)
@EnableSpringHttpSession
@ImportRuntimeHints(SessionListeners.Hints.class)
public final class DynamoSessionAutoConfiguration {
    DynamoSessionAutoConfiguration() {}

    @Bean
    DynamoSessionRepository sessionRepository(
            Dynamo dynamo,
            ApplicationContext context,
            SessionTimeout timeout,
            SessionListeners listeners,
            ObjectProvider<SessionIdGenerator> ids,
            @Qualifier("springSessionConversionService") ObjectProvider<ConversionService> conversion) {
        PluginConfig settings = new DynamoProperties(context.getEnvironment()).sessionConfig();
        String store = settings.text("store");
        String allowed = settings.text("allowed-classes");
        ConversionService custom = conversion.getIfAvailable();
        DynamoSessionRepository repository = new DynamoSessionRepository(
                dynamo.store(store, Document.CODEC, Document.RECONCILER),
                settings.given("store").isPresent()
                        ? SessionOwner.sharing(applicationName(context))
                        : SessionOwner.alone(applicationName(context)),
                custom != null
                        ? new AttributeCodec(custom)
                        : AttributeCodec.jdkSerialization(
                                context.getClassLoader(), allowedClassPatterns(allowed, context)),
                Objects.requireNonNullElse(timeout.getTimeout(), MapSession.DEFAULT_MAX_INACTIVE_INTERVAL),
                ids.getIfAvailable(UuidSessionIdGenerator::getInstance),
                InstantSource.system());
        repository.setDeletionListener(ended -> ServletSession.reportEnd(ended, repository, listeners));
        return repository;
    }

    private static String applicationName(ApplicationContext context) {
        String name = context.getEnvironment().getProperty("spring.application.name", "");
        return name.isBlank()
                ? context.getBeanProvider(MainClass.class)
                        .getIfAvailable(() -> new MainClass(""))
                        .name()
                : name.strip();
    }

    /** Applies a timeout from {@code web.xml} or {@code ServletContext.setSessionTimeout}, unless a property sets one. */
    @Bean
    static SmartInitializingSingleton dynamoContainerTimeout(
            DynamoSessionRepository repository, SessionListeners listeners, Environment properties) {
        return () -> {
            Duration timeout = Duration.ofMinutes(listeners.servletContext().getSessionTimeout());
            if (timeout.isPositive()
                    && !timeout.equals(MapSession.DEFAULT_MAX_INACTIVE_INTERVAL)
                    && !properties.containsProperty("spring.session.timeout")
                    && !properties.containsProperty("server.servlet.session.timeout")) {
                repository.setDefaultTimeout(timeout);
            }
        };
    }

    /** Closing a WebSocket waits for its peer, so each action has a thread of its own. */
    @Bean(initMethod = "start")
    static SessionWatcher dynamoSessionWatcher(DynamoSessionRepository repository) {
        return new SessionWatcher(repository, InstantSource.system(), Thread::startVirtualThread);
    }

    @Bean
    static SessionListeners dynamoSessionListeners(ApplicationContext context) {
        return new SessionListeners(context);
    }

    /**
     * Exposes the current request, from which the repository learns the caller's session id during a login. Spring Boot
     * normally registers this filter, but not if the application uses {@code @EnableWebMvc}.
     */
    @Bean
    @ConditionalOnMissingBean(value = RequestContextFilter.class, name = "requestContextFilter")
    static RequestContextFilter dynamoRequestContextFilter() {
        return new OrderedRequestContextFilter();
    }

    /** Replaces Spring Session's filter, which has no condition that would let another bean take its place. */
    @Bean
    static BeanPostProcessor dynamoSessionFilter(BeanFactory beans) {
        return replacing(bean -> bean.getClass() == SessionRepositoryFilter.class
                ? new DynamoSessionFilter(
                        beans.getBean(DynamoSessionRepository.class),
                        new SessionIdResolver(beans),
                        beans.getBean(SessionListeners.class),
                        beans.getBean(SessionWatcher.class))
                : bean);
    }

    /** Makes Spring Security's limit of sessions per user ({@code maximumSessions}) count those in the cluster. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SessionRegistry.class)
    static class Security {
        @Bean
        @ConditionalOnMissingBean(SessionRegistry.class)
        SpringSessionBackedSessionRegistry<DynamoSession> dynamoSessionRegistry(DynamoSessionRepository sessions) {
            return new SpringSessionBackedSessionRegistry<>(sessions);
        }

        @Bean
        SmartInitializingSingleton dynamoSessionRegistryCheck(ApplicationContext context) {
            return () -> context.getBeansOfType(SessionRegistry.class).forEach((name, registry) -> {
                if (registry.getClass() == SessionRegistryImpl.class) {
                    throw new IllegalStateException(
                            "bean " + name + " is a SessionRegistryImpl, which misses expiry"
                                    + " and the logouts on other instances, and would lock users out: remove it, and inject the starter's SessionRegistry");
                }
            });
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({OidcSessionRegistry.class, SecurityContext.class})
    static class OpenIdClient {
        @Bean
        @ConditionalOnMissingBean
        static OidcSessionRegistry dynamoOidcSessionRegistry() {
            return new InMemoryOidcSessionRegistry();
        }

        @Bean
        static BeanPostProcessor dynamoBackChannelLogout(
                ObjectProvider<DynamoSessionRepository> sessions, ObjectProvider<SessionWatcher> watcher) {
            return replacing(bean -> {
                if (bean instanceof DynamoSessionRepository repository) {
                    repository.setFurtherIndexes(BackChannelLogout::indexesOf);
                }
                return bean instanceof InMemoryOidcSessionRegistry local
                        ? new BackChannelLogout(local, sessions::getObject, watcher::getObject)
                        : bean;
            });
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(OidcLogoutAuthenticationProvider.class)
    static class AuthorizationServer {
        /** Spring Security passes the objects that it creates to the post-processors of beans. */
        @Bean
        static BeanPostProcessor dynamoAuthorizationServerLogout() {
            return replacing(bean -> bean instanceof OidcLogoutAuthenticationProvider provider
                    ? new AuthorizationServerLogout(provider)
                    : bean);
        }
    }

    private static BeanPostProcessor replacing(UnaryOperator<Object> replacement) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return replacement.apply(bean);
            }
        };
    }

    /** Adds the packages of the application to the configured patterns. */
    private static String allowedClassPatterns(String configured, ApplicationContext context) {
        List<String> packages =
                AutoConfigurationPackages.has(context) ? AutoConfigurationPackages.get(context) : List.of();
        return Stream.concat(Stream.of(configured.split(",")), packages.stream().map(name -> name + ".**"))
                .map(String::strip)
                .collect(Collectors.joining(";"));
    }
}
