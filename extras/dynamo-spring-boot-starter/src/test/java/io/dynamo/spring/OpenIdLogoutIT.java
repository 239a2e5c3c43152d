package io.dynamo.spring;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.dynamo.api.Dynamo;
import io.dynamo.spi.internal.Hashes;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.FreePorts;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpResponse;
import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.annotation.AuthenticationPrincipal;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionInformation;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.client.registration.ClientRegistrationRepository;
import org.springframework.security.oauth2.client.registration.InMemoryClientRegistrationRepository;
import org.springframework.security.oauth2.core.AuthorizationGrantType;
import org.springframework.security.oauth2.core.ClientAuthenticationMethod;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.security.oauth2.server.authorization.client.InMemoryRegisteredClientRepository;
import org.springframework.security.oauth2.server.authorization.client.RegisteredClient;
import org.springframework.security.oauth2.server.authorization.client.RegisteredClientRepository;
import org.springframework.security.oauth2.server.authorization.settings.AuthorizationServerSettings;
import org.springframework.security.oauth2.server.authorization.settings.ClientSettings;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.util.UriComponentsBuilder;
import tools.jackson.databind.json.JsonMapper;

/** Runs the logouts of OpenID Connect on Tomcat's sessions and on ours. Each instance is a provider and a client. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenIdLogoutIT {
    private static final String VERIFIER = "v".repeat(50);
    private static final String CALLBACK = "http://127.0.0.1/callback";

    private final int tomcat = FreePorts.inARow(3);
    private final int dynamo = tomcat + 1;
    private final int otherDynamo = tomcat + 2;
    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();
    private RSAKey key;

    @EnableAutoConfiguration
    @RestController
    static class Application {
        @Bean
        static UserDetailsService users() {
            return name -> User.withUsername(name).password("{noop}secret").build();
        }

        @Bean
        static JWKSource<SecurityContext> keys(RSAKey key) {
            return new ImmutableJWKSet<>(new JWKSet(key));
        }

        @Bean
        static JwtDecoder decoder(RSAKey key) throws JOSEException {
            return NimbusJwtDecoder.withPublicKey(key.toRSAPublicKey()).build();
        }

        @Bean
        static AuthorizationServerSettings settings() {
            return AuthorizationServerSettings.builder().build();
        }

        @Bean
        static RegisteredClientRepository clients(@Value("${server.port}") int port) {
            RegisteredClient.Builder shop = RegisteredClient.withId("shop")
                    .clientId("shop")
                    .clientSecret("{noop}secret")
                    .clientAuthenticationMethod(ClientAuthenticationMethod.CLIENT_SECRET_POST)
                    .authorizationGrantType(AuthorizationGrantType.AUTHORIZATION_CODE)
                    .clientSettings(
                            ClientSettings.builder().requireProofKey(false).build())
                    .redirectUri(CALLBACK)
                    .redirectUri("http://127.0.0.1:" + port + "/login/oauth2/code/own")
                    .scope("openid");
            return new InMemoryRegisteredClientRepository(shop.build());
        }

        /** All instances log in at the provider on Tomcat, which has another cookie. */
        @Bean
        static ClientRegistrationRepository providers(@Value("${provider}") String provider) {
            return new InMemoryClientRegistrationRepository(ClientRegistration.withRegistrationId("own")
                    .clientId("shop")
                    .clientSecret("secret")
                    .clientAuthenticationMethod(ClientAuthenticationMethod.CLIENT_SECRET_POST)
                    .authorizationGrantType(AuthorizationGrantType.AUTHORIZATION_CODE)
                    .redirectUri("{baseUrl}/login/oauth2/code/own")
                    .scope("openid")
                    .issuerUri(provider)
                    .authorizationUri(provider + "/oauth2/authorize")
                    .tokenUri(provider + "/oauth2/token")
                    .jwkSetUri(provider + "/oauth2/jwks")
                    .build());
        }

        @Bean
        static SecurityFilterChain security(HttpSecurity http) {
            return http.authorizeHttpRequests(requests -> requests.anyRequest().permitAll())
                    .csrf(csrf -> csrf.ignoringRequestMatchers("/login"))
                    .formLogin(Customizer.withDefaults())
                    .oauth2AuthorizationServer(server -> server.oidc(Customizer.withDefaults()))
                    .oauth2Login(Customizer.withDefaults())
                    .oidcLogout(logout -> logout.backChannel(Customizer.withDefaults()))
                    .build();
        }

        @GetMapping("/me")
        String me(Principal user) {
            return user == null ? "nobody" : user.getName();
        }

        /** Replaces the provider's user with an account of the application, as a success handler may. */
        @GetMapping("/map")
        void map(HttpServletRequest request, HttpServletResponse response) {
            var account = UsernamePasswordAuthenticationToken.authenticated("account", null, List.of());
            new HttpSessionSecurityContextRepository().saveContext(new SecurityContextImpl(account), request, response);
        }

        @GetMapping("/hurry")
        String hurry(HttpSession session) {
            session.setMaxInactiveInterval(1);
            return session.getId();
        }

        @GetMapping("/sid")
        String sid(@AuthenticationPrincipal OidcUser user) {
            return user.getClaimAsString("sid");
        }
    }

    @BeforeAll
    void start() throws JOSEException {
        key = new RSAKeyGenerator(2048).keyID("key").generate();
        contexts.add(instance(dynamo).run());
        contexts.add(sharingTheNode(otherDynamo).run());
        contexts.add(sharingTheNode(tomcat)
                .properties("spring.autoconfigure.exclude=" + DynamoSessionAutoConfiguration.class.getName())
                .run());
    }

    @AfterAll
    void stop() {
        for (int i = contexts.size() - 1; i >= 0; i--) {
            contexts.get(i).close();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void logoutAtTheAuthorizationServer_endsTheSession(boolean isOurs, boolean requestsTokenWithCookie) {
        int port = isOurs ? dynamo : tomcat;
        Visitor user = loggedIn(port, UUID.randomUUID().toString());
        String idToken = idToken(port, user, requestsTokenWithCookie ? user : new Visitor());
        Visitor thief = user.copy();

        assertThat(user.get(port, "/connect/logout?id_token_hint=" + idToken).statusCode())
                .isEqualTo(302);

        assertThat(thief.get(port, "/me").body()).isEqualTo("nobody");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logoutWithTheTokenOfAnotherSession_isRefused(boolean isOurs) {
        int port = isOurs ? dynamo : tomcat;
        String name = UUID.randomUUID().toString();
        String idToken = idToken(port, loggedIn(port, name), new Visitor());
        Visitor second = loggedIn(port, name);
        idToken(port, second, new Visitor());

        assertThat(second.get(port, "/connect/logout?id_token_hint=" + idToken).statusCode())
                .isEqualTo(400);

        assertThat(second.get(port, "/me").body()).isEqualTo(name);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, sub", "0, 0, sid", "1, 1, sub", "1, 1, sid", "1, 2, sub", "1, 2, sid"})
    void backChannelLogout_endsTheSession_onAnyInstance(int loginAt, int logoutAt, String claim) throws JOSEException {
        String name = UUID.randomUUID().toString();
        Visitor user = loggedInThroughTheProvider(tomcat + loginAt, name);
        Visitor other = loggedInThroughTheProvider(tomcat + loginAt, "other");
        String value =
                claim.equals("sub") ? name : user.get(tomcat + loginAt, "/sid").body();

        assertThat(backChannelLogout(tomcat + logoutAt, key, claim, value)).isEqualTo(200);

        assertThat(user.get(tomcat + loginAt, "/me").body()).isEqualTo("nobody");
        assertThat(other.get(tomcat + loginAt, "/me").body()).isEqualTo("other");
    }

    @ParameterizedTest
    @CsvSource({"0, 0, sid", "1, 2, sub", "1, 2, sid"})
    void backChannelLogout_endsTheSession_ofAMappedUser(int loginAt, int logoutAt, String claim) throws JOSEException {
        String name = UUID.randomUUID().toString();
        Visitor user = loggedInThroughTheProvider(tomcat + loginAt, name);
        String value =
                claim.equals("sub") ? name : user.get(tomcat + loginAt, "/sid").body();
        user.get(tomcat + loginAt, "/map");
        assertThat(user.get(tomcat + loginAt, "/me").body()).isEqualTo("account");

        assertThat(backChannelLogout(tomcat + logoutAt, key, claim, value)).isEqualTo(200);

        assertThat(user.get(tomcat + loginAt, "/me").body()).isEqualTo("nobody");
    }

    /** The registry cannot be read without removing the entry, so the test waits for the heap to release it. */
    @Test
    void expiredLogin_leavesTheRegistry() {
        OidcSessionRegistry registry = contexts.getFirst().getBean(OidcSessionRegistry.class);
        String id =
                loggedInThroughTheProvider(dynamo, "idle").get(dynamo, "/hurry").body();
        Reference<?> login = entryOf(id, registry);

        ChildProcess.patiently("the login is dropped")
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    System.gc();
                    return login.refersTo(null);
                });
    }

    @Test
    void backChannelLogout_withAnotherSignature_endsNothing() throws JOSEException {
        Visitor user = loggedInThroughTheProvider(dynamo, "kept");
        RSAKey wrong = new RSAKeyGenerator(2048).generate();

        assertThat(backChannelLogout(otherDynamo, wrong, "sub", "kept")).isEqualTo(400);

        assertThat(user.get(dynamo, "/me").body()).isEqualTo("kept");
    }

    private static Reference<?> entryOf(String id, OidcSessionRegistry registry) {
        OidcSessionInformation entry = registry.removeSessionInformation(id);
        registry.saveSessionInformation(entry);
        return new WeakReference<>(entry);
    }

    private int backChannelLogout(int port, RSAKey signer, String claim, String value) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256)
                        .type(new JOSEObjectType("logout+jwt"))
                        .build(),
                new JWTClaimsSet.Builder()
                        .issuer("http://127.0.0.1:" + tomcat)
                        .audience("shop")
                        .jwtID("1")
                        .issueTime(Date.from(Instant.now()))
                        .expirationTime(Date.from(Instant.now().plusSeconds(600)))
                        .claim(claim, value)
                        .claim("events", Map.of("http://schemas.openid.net/event/backchannel-logout", Map.of()))
                        .build());
        token.sign(new RSASSASigner(signer));
        return new Visitor()
                .post(port, "/logout/connect/back-channel/own", "logout_token=" + token.serialize())
                .statusCode();
    }

    private Visitor loggedInThroughTheProvider(int port, String name) {
        Visitor atProvider = loggedIn(tomcat, name);
        Visitor user = new Visitor();
        HttpResponse<String> authorized = atProvider.get(tomcat, target(user.get(port, "/oauth2/authorization/own")));
        user.get(port, target(authorized));
        assertThat(user.get(port, "/me").body()).isEqualTo(name);
        return user;
    }

    private static Visitor loggedIn(int port, String name) {
        Visitor user = new Visitor();
        user.post(port, "/login", "password=secret&username=" + name);
        return user;
    }

    private static String idToken(int port, Visitor user, Visitor client) {
        String challenge = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Hashes.sha256().digest(VERIFIER.getBytes(US_ASCII)));
        String common = "client_id=shop&redirect_uri=" + CALLBACK;
        String callback = target(user.get(
                port,
                "/oauth2/authorize?response_type=code&scope=openid&code_challenge_method=S256&code_challenge="
                        + challenge + "&" + common));
        assertThat(callback).contains("code=");
        String code = UriComponentsBuilder.fromUriString(callback)
                .build()
                .getQueryParams()
                .getFirst("code");
        String form = "grant_type=authorization_code&client_secret=secret&code_verifier=" + VERIFIER + "&code=" + code;
        String tokens = client.post(port, "/oauth2/token", form + "&" + common).body();
        assertThat(tokens).contains("id_token");
        return JsonMapper.shared().readTree(tokens).get("id_token").asString();
    }

    private static String target(HttpResponse<String> redirect) {
        URI location = URI.create(redirect.headers().firstValue("Location").orElseThrow());
        return location.getRawPath() + "?" + location.getRawQuery();
    }

    private SpringApplicationBuilder sharingTheNode(int port) {
        return instance(port)
                .initializers(context -> context.getBeanFactory()
                        .registerSingleton("shared", contexts.get(0).getBean(Dynamo.class)));
    }

    private SpringApplicationBuilder instance(int port) {
        return new SpringApplicationBuilder(Application.class)
                .initializers(context -> context.getBeanFactory().registerSingleton("key", key))
                .properties(
                        "server.port=" + port,
                        "server.address=127.0.0.1",
                        "server.servlet.session.tracking-modes=cookie",
                        "provider=http://127.0.0.1:" + tomcat,
                        "dynamo.request.timeout=10s",
                        "spring.main.banner-mode=off");
    }
}
