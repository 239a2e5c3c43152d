package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Dynamo;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.awt.Point;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.session.autoconfigure.DefaultCookieSerializerCustomizer;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.session.web.http.HeaderHttpSessionIdResolver;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.session.web.http.SessionEventHttpSessionListenerAdapter;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.web.util.HttpSessionMutexListener;

@Tag("deep")
class DynamoSessionAutoConfigurationTest {
    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DynamoAutoConfiguration.class,
                    DynamoSessionAutoConfiguration.class,
                    SessionAutoConfiguration.class));

    @Test
    void properties_chooseStoreTimeoutAndClasses() {
        application
                .withPropertyValues(
                        "dynamo.request.timeout=10s",
                        "spring.session.timeout=5m",
                        "dynamo.httpSession.store=logins",
                        "dynamo.http-session.allowed-classes[0]=org.acme.**",
                        "dynamo.http-session.allowed-classes[1]=java.awt.**")
                .run(context -> {
                    DynamoSession session = saved(context, new Point(1, 2));

                    assertThat(session.getMaxInactiveInterval()).hasMinutes(5);
                    assertThat(store(context, "logins")
                                    .get(SessionIds.key(session.getId()))
                                    .expiresAt())
                            .isPresent();
                });
    }

    @Test
    void sessionId_travelsAsBootsCookieSerializerOrTheApplicationsResolverSays() {
        WebApplicationContextRunner named = application.withBean(
                DefaultCookieSerializerCustomizer.class, () -> cookie -> cookie.setCookieName("VISIT"));

        named.run(
                context -> assertThat(firstResponse(context).getCookie("VISIT")).isNotNull());
        named.withBean(HttpSessionIdResolver.class, HeaderHttpSessionIdResolver::xAuthToken)
                .run(context ->
                        assertThat(firstResponse(context).getHeaderNames()).containsExactly("X-Auth-Token"));
    }

    @Test
    void severalResolversOrSerializers_areChosenByName_asSpringSessionDoes() {
        DefaultCookieSerializer visit = new DefaultCookieSerializer();
        visit.setCookieName("VISIT");

        application
                .withBean("other", CookieSerializer.class, DefaultCookieSerializer::new)
                .withBean("cookieSerializer", CookieSerializer.class, () -> visit)
                .run(context ->
                        assertThat(firstResponse(context).getCookie("VISIT")).isNotNull());
        application
                .withBean("other", HttpSessionIdResolver.class, HeaderHttpSessionIdResolver::authenticationInfo)
                .withBean("httpSessionIdResolver", HttpSessionIdResolver.class, HeaderHttpSessionIdResolver::xAuthToken)
                .run(context ->
                        assertThat(firstResponse(context).getHeaderNames()).containsExactly("X-Auth-Token"));
    }

    @Test
    void springsMutexListener_mayStoreItsAttribute() {
        application
                .withBean(HttpSessionMutexListener.class)
                .run(context ->
                        assertThat(firstResponse(context).getCookie("SESSION")).isNotNull());
    }

    /** An application may have its own limit on idle time, for example for the pages of an administrator. */
    @Test
    void lastAccessedTime_isThatOfThePreviousRequest() {
        Instant previous = Instant.now().minusSeconds(600);
        application
                .withBean(HttpSessionIdResolver.class, HeaderHttpSessionIdResolver::xAuthToken)
                .run(context -> {
                    DynamoSessionRepository sessions = context.getBean(DynamoSessionRepository.class);
                    DynamoSession session = sessions.createSession();
                    session.setLastAccessedTime(previous);
                    sessions.save(session);
                    MockHttpServletRequest request = new MockHttpServletRequest();
                    request.addHeader("X-Auth-Token", session.getId());
                    AtomicLong seen = new AtomicLong();

                    context.getBean(SessionRepositoryFilter.class)
                            .doFilter(
                                    request,
                                    new MockHttpServletResponse(),
                                    (wrapped, unused) -> seen.set(((HttpServletRequest) wrapped)
                                            .getSession()
                                            .getLastAccessedTime()));

                    assertThat(seen).hasValue(previous.toEpochMilli());
                });
    }

    @Test
    void listener_inAnAdapterOfTheApplication_isToldOfEachEndOnce() {
        RecordingListener.takeEvents();
        application
                .withBean(
                        "own",
                        SessionEventHttpSessionListenerAdapter.class,
                        () -> new SessionEventHttpSessionListenerAdapter(List.of(new RecordingListener())))
                .run(context -> {
                    MockHttpServletRequest logout = new MockHttpServletRequest();
                    logout.setCookies(firstResponse(context).getCookies());

                    context.getBean(SessionRepositoryFilter.class)
                            .doFilter(logout, new MockHttpServletResponse(), (request, _) -> {
                                HttpSession session = ((HttpServletRequest) request).getSession();
                                context.getBean(DynamoSessionRepository.class).deleteById(session.getId());
                                session.invalidate();
                            });

                    assertThat(RecordingListener.takeEvents()).containsExactly("created", "destroyed with null");
                });
    }

    @ParameterizedTest
    @CsvSource({
        "shop, , shop, , true",
        "shop, , office, , false",
        "shop, sessions, office, sessions, true",
        "shop, sessions, office, , false",
        ", , , , false"
    })
    void applications_shareSessions_onlyByNameOrByStore(
            String name, String store, String otherName, String otherStore, boolean isShared) {
        named(name, store, "Shop")
                .run(first -> named(otherName, otherStore, "Office")
                        .withBean(
                                Dynamo.class, () -> first.getBean(Dynamo.class), bean -> bean.setDestroyMethodName(""))
                        .run(second -> assertThat(second.getBean(DynamoSessionRepository.class)
                                                .findById(saved(first, "tea").getId())
                                        != null)
                                .isEqualTo(isShared)));
    }

    private WebApplicationContextRunner named(String name, String store, String mainClass) {
        WebApplicationContextRunner runner = application.withBean(MainClass.class, () -> new MainClass(mainClass));
        runner = name == null ? runner : runner.withPropertyValues("spring.application.name=" + name);
        return store == null ? runner : runner.withPropertyValues("dynamo.http-session.store=" + store);
    }

    private static MockHttpServletResponse firstResponse(ApplicationContext context) throws Exception {
        MockHttpServletResponse response = new MockHttpServletResponse();
        context.getBean(SessionRepositoryFilter.class)
                .doFilter(
                        new MockHttpServletRequest(),
                        response,
                        (request, unused) -> ((HttpServletRequest) request).getSession());
        return response;
    }

    @Test
    void unknownProperty_isRefused() {
        application
                .withPropertyValues("dynamo.http-session.stor=logins")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("nearest known: http-session.store"));
    }

    @Test
    void beans_chooseFormatAndIds() {
        GenericConversionService text = new GenericConversionService();
        text.addConverter(Object.class, byte[].class, value -> value.toString().getBytes(StandardCharsets.UTF_8));
        text.addConverter(byte[].class, Object.class, bytes -> new String(bytes, StandardCharsets.UTF_8));
        application
                .withBean("springSessionConversionService", ConversionService.class, () -> text)
                .withBean(SessionIdGenerator.class, () -> () -> "seven")
                .run(context -> {
                    saved(context, 7);

                    assertThat(context.getBean(DynamoSessionRepository.class)
                                    .findById("seven")
                                    .<Object>getAttribute("value"))
                            .isEqualTo("7");
                });
    }

    @Test
    void anotherRepository_takesPrecedence() {
        application
                .withBean(MapSessionRepository.class, () -> new MapSessionRepository(new TreeMap<>()))
                .run(context -> assertThat(context).hasSingleBean(SessionRepository.class));
    }

    @Test
    void application_withoutSpringSession_keepsItsOwnSessions() {
        application
                .withClassLoader(new FilteredClassLoader("org.springframework.session"))
                .run(context -> assertThat(context).hasSingleBean(Dynamo.class).doesNotHaveBean("sessionRepository"));
    }

    @Test
    void registryInMemory_whichWouldLockUsersOut_stopsTheStart() {
        application
                .withBean("registry", SessionRegistry.class, SessionRegistryImpl::new)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("bean registry", "remove it"));
    }

    private static DynamoSession saved(ApplicationContext context, Object value) {
        DynamoSessionRepository sessions = context.getBean(DynamoSessionRepository.class);
        DynamoSession session = sessions.createSession();
        session.setAttribute("value", value);
        sessions.save(session);
        return session;
    }

    private static Store<Document> store(ApplicationContext context, String name) {
        return context.getBean(Dynamo.class).store(name, Document.CODEC, Document.RECONCILER);
    }
}
