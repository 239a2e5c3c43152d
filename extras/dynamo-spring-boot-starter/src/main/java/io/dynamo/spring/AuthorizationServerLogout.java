package io.dynamo.spring;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.nimbusds.jwt.SignedJWT;
import io.dynamo.spi.internal.Hashes;
import java.text.ParseException;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AuthenticationProvider;
import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.server.authorization.oidc.authentication.OidcLogoutAuthenticationToken;

/**
 * Lets Spring's authorization server recognize a session in an OpenID Connect logout.
 *
 * <p>The claim {@code sid} of an ID token is the hash of the name under which the session was listed. A token request
 * usually has no cookie, so that name is the session's handle. If a token names the current session in this way, the
 * logout is checked with the handle. Spring's provider still makes all its checks, including that of the claim.
 */
final class AuthorizationServerLogout implements AuthenticationProvider {
    private final AuthenticationProvider provider;

    AuthorizationServerLogout(AuthenticationProvider provider) {
        this.provider = provider;
    }

    @Override
    public @Nullable Authentication authenticate(Authentication authentication) {
        OidcLogoutAuthenticationToken logout = (OidcLogoutAuthenticationToken) authentication;
        String id = logout.getSessionId();
        String handle = id == null ? null : SessionIds.handle(SessionIds.key(id));
        if (handle == null || !names(logout.getIdTokenHint(), handle)) {
            return provider.authenticate(logout);
        }
        Authentication principal = (Authentication) logout.getPrincipal();
        OidcLogoutAuthenticationToken checked = (OidcLogoutAuthenticationToken) SessionIndex.withHandlesOnly(
                () -> Objects.requireNonNull(provider.authenticate(new OidcLogoutAuthenticationToken(
                        logout.getIdTokenHint(),
                        principal,
                        handle,
                        logout.getClientId(),
                        logout.getPostLogoutRedirectUri(),
                        logout.getState()))));
        return new OidcLogoutAuthenticationToken(
                Objects.requireNonNull(checked.getIdToken()),
                principal,
                id,
                checked.getClientId(),
                checked.getPostLogoutRedirectUri(),
                checked.getState());
    }

    private static boolean names(String idToken, String handle) {
        byte[] hash = Hashes.sha256().digest(handle.getBytes(US_ASCII));
        try {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(hash)
                    .equals(SignedJWT.parse(idToken).getJWTClaimsSet().getClaim("sid"));
        } catch (ParseException e) {
            return false; // The provider refuses it.
        }
    }

    @Override
    public boolean supports(Class<?> authentication) {
        return provider.supports(authentication);
    }
}
