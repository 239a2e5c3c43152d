package io.dynamo.spring;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.oauth2.client.oidc.authentication.logout.OidcLogoutToken;
import org.springframework.security.oauth2.client.oidc.session.InMemoryOidcSessionRegistry;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionInformation;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.session.Session;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Extends an OpenID Connect back-channel logout to the sessions that another instance has logged in.
 *
 * <p>Spring Security ends the sessions that the registry returns, by their ids. The cluster has no ids, so this class
 * ends the other sessions itself. It finds them in the repository's index, by the provider's subject or session id.
 */
final class BackChannelLogout implements OidcSessionRegistry {
    private static final String SUBJECT = "sub";
    private static final String SESSION_ID = "sid";

    private final OidcSessionRegistry local;
    private final Supplier<DynamoSessionRepository> repository;

    BackChannelLogout(OidcSessionRegistry local, Supplier<DynamoSessionRepository> repository) {
        this.local = local;
        this.repository = repository;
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

    private static @Nullable OidcUser userOf(Session session) {
        return session.getAttribute(SessionState.SECURITY_CONTEXT) instanceof SecurityContext context
                        && context.getAuthentication() != null
                        && context.getAuthentication().getPrincipal() instanceof OidcUser user
                ? user
                : null;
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
        local.saveSessionInformation(session);
    }

    @Override
    public @Nullable OidcSessionInformation removeSessionInformation(String sessionId) {
        return local.removeSessionInformation(sessionId);
    }
}
