package io.dynamo.spring;

import jakarta.servlet.http.HttpSession;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.oauth2.client.oidc.authentication.logout.OidcLogoutToken;
import org.springframework.security.oauth2.client.oidc.session.InMemoryOidcSessionRegistry;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionInformation;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.session.Session;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * Extends an OpenID Connect back-channel logout to the sessions that another instance has logged in.
 *
 * <p>Spring Security ends the sessions that the registry returns, by their ids. The cluster has no ids, so this class
 * ends the other sessions itself. It finds them in the repository's index, by the provider's subject or session id.
 * Those are recorded at the login, because the application may replace the principal with its own account.
 */
final class BackChannelLogout implements OidcSessionRegistry {
    private static final String ISSUER = "iss";
    private static final String AUDIENCE = "aud";
    private static final String SUBJECT = "sub";
    private static final String SESSION_ID = "sid";

    private final OidcSessionRegistry local;
    private final Supplier<DynamoSessionRepository> repository;
    private final Supplier<SessionWatcher> watcher;

    BackChannelLogout(
            OidcSessionRegistry local, Supplier<DynamoSessionRepository> repository, Supplier<SessionWatcher> watcher) {
        this.local = local;
        this.repository = repository;
        this.watcher = watcher;
    }

    /** Returns the values under which a session is indexed, by the name of the index. */
    static Map<String, String> indexesOf(Session session) {
        Map<String, String> indexes = new HashMap<>();
        OidcUser user = userOf(session);
        for (String claim : Set.of(SUBJECT, SESSION_ID)) {
            if (user != null && user.hasClaim(claim)) {
                indexes.put(claim, Objects.requireNonNull(user.getClaimAsString(claim)));
            }
        }
        return indexes;
    }

    /** Returns the provider's user as of the login. A session that has not recorded that may still have the principal. */
    private static @Nullable OidcUser userOf(Session session) {
        if (session.getAttribute(SessionState.PROVIDER_LOGIN) instanceof String login) {
            return decode(login);
        }
        return session.getAttribute(SessionState.SECURITY_CONTEXT) instanceof SecurityContext context
                        && context.getAuthentication() != null
                        && context.getAuthentication().getPrincipal() instanceof OidcUser user
                ? user
                : null;
    }

    /** Returns the claims that a logout token must match. They are one text, which any serializer can store. */
    private static String encode(OidcUser user) {
        Map<String, Object> claims = new TreeMap<>();
        Stream.of(ISSUER, SUBJECT, SESSION_ID)
                .filter(user::hasClaim)
                .forEach(claim -> claims.put(claim, user.getClaimAsString(claim)));
        claims.put(AUDIENCE, Objects.requireNonNullElse(user.getAudience(), List.of()));
        return JsonMapper.shared().writeValueAsString(claims);
    }

    private static OidcUser decode(String login) {
        Map<String, Object> claims = JsonMapper.shared().readValue(login, new TypeReference<>() {});
        return new DefaultOidcUser(
                List.of(), new OidcIdToken("not stored", /* issuedAt= */ null, /* expiresAt= */ null, claims));
    }

    /** Spring Security calls this only with a token that it has verified. */
    @Override
    public Iterable<OidcSessionInformation> removeSessionInformation(OidcLogoutToken token) {
        // Let Spring Security decide which candidates have the token's issuer and audience.
        OidcSessionRegistry candidates = new InMemoryOidcSessionRegistry();
        String claim = token.getSessionId() != null ? SESSION_ID : SUBJECT;
        repository
                .get()
                .findByIndexNameAndIndexValue(claim, Objects.requireNonNull(token.getClaimAsString(claim)))
                .forEach((id, session) -> candidates.saveSessionInformation(
                        new OidcSessionInformation(id, Map.of(), Objects.requireNonNull(userOf(session)))));
        Iterable<OidcSessionInformation> known = local.removeSessionInformation(token);
        Set<String> knownKeys = new HashSet<>();
        known.forEach(session -> knownKeys.add(SessionIds.key(session.getSessionId())));
        for (OidcSessionInformation session : candidates.removeSessionInformation(token)) {
            if (!knownKeys.contains(SessionIds.key(session.getSessionId()))) {
                repository.get().deleteById(session.getSessionId());
            }
        }
        // Those requests report success even if they find no session, as with a logout URI of the application's own.
        Runnable endKnown = () -> known.forEach(session -> repository.get().deleteById(session.getSessionId()));
        Optional.ofNullable(RequestContextHolder.getRequestAttributes())
                .ifPresent(request -> request.registerDestructionCallback(
                        BackChannelLogout.class.getName(), endKnown, RequestAttributes.SCOPE_REQUEST));
        return known;
    }

    @Override
    public void saveSessionInformation(OidcSessionInformation session) {
        String id = session.getSessionId();
        record(id, encode(session.getPrincipal()));
        local.saveSessionInformation(session);
        watcher.get().cleanUpAfterEnd(id, () -> local.removeSessionInformation(id));
    }

    private void record(String id, String login) {
        HttpSession own = RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
                ? current.getRequest().getSession(false)
                : null;
        if (own != null && own.getId().equals(id) && own.getAttribute(DynamoSession.SELF) instanceof Session copy) {
            copy.setAttribute(SessionState.PROVIDER_LOGIN, login);
            return;
        }
        DynamoSession stored = repository.get().findById(id);
        if (stored != null) {
            stored.setAttribute(SessionState.PROVIDER_LOGIN, login);
            repository.get().save(stored);
        }
    }

    @Override
    public @Nullable OidcSessionInformation removeSessionInformation(String sessionId) {
        return local.removeSessionInformation(sessionId);
    }
}
