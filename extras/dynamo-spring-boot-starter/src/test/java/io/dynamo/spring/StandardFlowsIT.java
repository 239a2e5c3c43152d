package io.dynamo.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Dynamo;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.testsupport.FreePorts;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;
import org.springframework.web.util.UriComponentsBuilder;

/**
 * Runs Spring's standard flows on default settings, across two instances that share a node. At the limit of sessions, a
 * ends the oldest one and b refuses the login.
 */
@Tag("deep")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StandardFlowsIT {
    private final int a = FreePorts.inARow(2);
    private final int b = a + 1;
    private ConfigurableApplicationContext first;
    private ConfigurableApplicationContext second;

    /** Turns off Spring Boot's configuration of MVC, and with it the filter that exposes the current request. */
    @EnableWebMvc
    static class OwnMvc {}

    @BeforeAll
    void start() {
        first = instance(a).run();
        second = instance(b)
                .sources(OwnMvc.class)
                .initializers(
                        context -> context.getBeanFactory().registerSingleton("shared", first.getBean(Dynamo.class)))
                .run();
    }

    @AfterAll
    void stop() {
        second.close();
        first.close();
    }

    @Test
    void openIdConnect_logsIn() {
        Visitor olivia = new Visitor();
        Map<String, String> query = authorize(olivia);

        olivia.get(a, "/login/oauth2/code/stub?state=" + query.get("state") + "&code=" + query.get("nonce"));

        assertThat(olivia.get(b, "/me").body()).isEqualTo("olivia");
        assertThat(sessions().findByPrincipalName("olivia")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"error=access_denied", "code=outage", "code=forged", "code=wrong-nonce"})
    void openIdConnect_thatFails_showsTheLoginPage(String answer) {
        Visitor olivia = new Visitor();
        String state = authorize(olivia).get("state");

        assertThat(target(olivia.get(a, "/login/oauth2/code/stub?state=" + state + "&" + answer)))
                .endsWith("/login?error");
    }

    @Test
    void rememberMe_logsInAgain() {
        Visitor rita = new Visitor();
        rita.post(a, "/login", "username=rita&password=secret&remember-me=on");
        first.getBean(DynamoSessionRepository.class)
                .deleteById(rita.get(a, "/id").body());

        assertThat(rita.get(b, "/me").body()).isEqualTo("rita");
    }

    @ParameterizedTest
    @CsvSource({"mail=nobody, Email", "amount=many, typeMismatch"})
    void bindingResult_survivesARedirect(String form, String code) {
        Visitor visitor = new Visitor();
        visitor.get(a, "/order?" + form);

        assertThat(visitor.get(b, "/errors").body()).isEqualTo(code);
    }

    @Test
    void sessionScopedBean_keepsItsState() {
        Visitor visitor = new Visitor();

        for (int items = 1; items <= 100; items++) {
            assertThat(visitor.get(items % 3 == 0 ? b : a, "/cart").body()).isEqualTo(Integer.toString(items));
        }
    }

    @Test
    void store_hasNoLiveIdOrPassword_evenInASavedRequestOrAFailedLogin() {
        Visitor visitor = new Visitor();
        String id = visitor.get(a, "/id").body();
        visitor.get(a, "/me");
        visitor.post(b, "/login", "username=sam&password=mistyped");
        Visitor olivia = new Visitor();
        olivia.get(
                a,
                "/login/oauth2/code/stub?code=outage&state=" + authorize(olivia).get("state"));

        Store<Document> store = first.getBean(Dynamo.class).store("sessions", Document.CODEC, Document.RECONCILER);
        StringBuilder stored = new StringBuilder();
        try (Stream<String> keys = store.keys()) {
            keys.forEach(key -> {
                stored.append(key);
                store.get(key).value().flatMap(SessionState::readFrom).stream()
                        .flatMap(state -> state.attributes().values().stream())
                        .forEach(text ->
                                stored.append(new String(Base64.getDecoder().decode(text), ISO_8859_1)));
            });
        }
        assertThat(stored).contains("SavedCookie").doesNotContain(id, cookie(id), "mistyped", "confidential");
    }

    @Test
    void maximumSessions_countsAllInstances_butNeitherALogoutNorTheSameBrowser() {
        Visitor phone = logIn(new Visitor(), a, "max");
        Visitor laptop = logIn(new Visitor(), b, "max");

        assertThat(target(new Visitor().post(b, "/login", "username=max&password=secret")))
                .endsWith("/login?error");
        logIn(phone, b, "max");
        laptop.post(a, "/logout", "");
        logIn(new Visitor(), b, "max");
    }

    @Test
    void maximumSessions_endsTheOldestSession_atAnotherInstance() {
        Visitor oldest = logIn(new Visitor(), b, "otto");
        Visitor newer = logIn(new Visitor(), b, "otto");

        logIn(new Visitor(), a, "otto");

        assertThat(oldest.get(b, "/me").body()).contains("expired");
        assertThat(newer.get(b, "/me").body()).isEqualTo("otto");
    }

    @Test
    void logoutElsewhere_endsTheOtherSessionsOfThatUser() {
        Visitor phone = logIn(new Visitor(), a, "eve");
        Visitor laptop = logIn(new Visitor(), a, "eve");
        Visitor other = logIn(new Visitor(), a, "evelyn");

        laptop.get(b, "/log-out-elsewhere");

        assertThat(phone.get(a, "/me").statusCode()).isEqualTo(302);
        assertThat(laptop.get(a, "/me").body()).isEqualTo("eve");
        assertThat(other.get(a, "/me").body()).isEqualTo("evelyn");
    }

    @Test
    void keyOrHandle_asACookie_logsNobodyIn() {
        String id = logIn(new Visitor(), a, "kim").get(a, "/id").body();
        String handle =
                sessions().findByPrincipalName("kim").keySet().iterator().next();

        assertThat(Visitor.withSession(cookie(id)).get(b, "/me").body()).isEqualTo("kim");
        for (String stolen : List.of(handle, handle.replace("handle-", ""))) {
            assertThat(Visitor.withSession(cookie(stolen)).get(b, "/me").statusCode())
                    .isNotEqualTo(200);
        }
    }

    private SpringApplicationBuilder instance(int port) {
        String client = "spring.security.oauth2.client.registration.stub.";
        String provider = "spring.security.oauth2.client.provider.stub.";
        String address = "http://127.0.0.1:" + a + "/provider/";
        return new SpringApplicationBuilder(FlowsApplication.class)
                .properties(
                        "server.address=127.0.0.1",
                        "server.port=" + port,
                        "strict=" + (port == b),
                        "dynamo.request.timeout=10s",
                        client + "client-id=shop",
                        client + "client-secret=confidential",
                        client + "scope=openid,profile",
                        client + "authorization-grant-type=authorization_code",
                        client + "redirect-uri={baseUrl}/login/oauth2/code/stub",
                        provider + "authorization-uri=" + address + "authorize",
                        provider + "token-uri=" + address + "token",
                        provider + "jwk-set-uri=" + address + "keys",
                        provider + "user-info-uri=" + address + "user",
                        provider + "user-name-attribute=sub");
    }

    private FindByIndexNameSessionRepository<?> sessions() {
        return first.getBean(FindByIndexNameSessionRepository.class);
    }

    private Map<String, String> authorize(Visitor visitor) {
        return UriComponentsBuilder.fromUriString(target(visitor.get(a, "/oauth2/authorization/stub")))
                .build()
                .getQueryParams()
                .toSingleValueMap();
    }

    private static Visitor logIn(Visitor visitor, int port, String user) {
        assertThat(target(visitor.post(port, "/login", "username=" + user + "&password=secret")))
                .endsWith("/");
        return visitor;
    }

    private static String cookie(String id) {
        return Base64.getEncoder().encodeToString(id.getBytes(ISO_8859_1));
    }

    private static String target(HttpResponse<String> response) {
        return response.headers().firstValue("Location").orElse("no redirect, but " + response.statusCode());
    }
}
