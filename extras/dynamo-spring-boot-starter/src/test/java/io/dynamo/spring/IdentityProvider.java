package io.dynamo.spring;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Plays an OpenID Connect provider that knows one user. It takes the authorization code as the nonce. */
@RestController
class IdentityProvider {
    private final RSAKey key;

    IdentityProvider() throws JOSEException {
        key = new RSAKeyGenerator(2048).generate();
    }

    @GetMapping("/provider/keys")
    Map<String, Object> keys() {
        return new JWKSet(key).toJSONObject();
    }

    @GetMapping("/provider/user")
    Map<String, Object> user() {
        return Map.of("sub", "olivia", "address", Map.of("country", "NZ"), "updated_at", 1);
    }

    @PostMapping("/provider/token")
    ResponseEntity<Map<String, String>> token(@RequestParam("code") String code) throws JOSEException {
        if (code.equals("outage")) {
            return ResponseEntity.internalServerError().build();
        }
        SignedJWT token = new SignedJWT(
                new JWSHeader(JWSAlgorithm.RS256),
                new JWTClaimsSet.Builder()
                        .issuer("http://127.0.0.1/provider")
                        .subject("olivia")
                        .audience("shop")
                        .issueTime(Date.from(Instant.now()))
                        .expirationTime(Date.from(Instant.now().plusSeconds(600)))
                        .claim("nonce", code)
                        .claim("realm_access", Map.of("roles", List.of("buyer")))
                        .build());
        token.sign(new RSASSASigner(key));
        String text = token.serialize() + (code.equals("forged") ? "AA" : "");
        return ResponseEntity.ok(Map.of("access_token", "t", "token_type", "Bearer", "id_token", text));
    }
}
