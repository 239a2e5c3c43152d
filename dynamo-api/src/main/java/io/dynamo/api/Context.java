package io.dynamo.api;

import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An opaque token that identifies the versions of a key that a client has seen, also called the causal context (Dynamo
 * §4.1). A read returns a context, which you pass to the next write. That write replaces exactly the versions that the
 * context covers. Any other version is kept as a sibling, except in a last-write-wins store, where a write with an
 * old context also replaces or deletes a newer value.
 *
 * <p>Nodes create and validate contexts. An application only passes them along, for example {@linkplain #toToken() as
 * text} in a web form.
 */
public abstract class Context {

    /**
     * The maximum size of a token that is accepted, in bytes. Most tokens have fewer than 300. A node that writes the
     * key after a restart adds a new vector clock entry of about 18 bytes. The cluster eventually prunes old entries.
     * The token of a document also grows with its sums, such as the items of a cart, by their names and a few bytes.
     */
    public static final int MAX_BYTES = 1 << 20;

    private static final Context NONE = new Token(new byte[0]);

    // Caches the encoded token; null until it is first needed. If two threads race, both encode the same bytes.
    private volatile byte @Nullable [] bytes;

    /**
     * Creates a context. Only the library calls this constructor; applications obtain contexts from reads and writes.
     */
    protected Context() {}

    /** Encodes the token; called when its bytes are first needed. */
    protected abstract byte[] encoded();

    /**
     * {@return the context of a blind write, which has seen no version} The write becomes a sibling of any existing
     * value, unless the store is configured to reject blind writes. A read that finds nothing returns a different
     * context.
     */
    public static Context none() {
        return NONE;
    }

    /**
     * Wraps the bytes of a token. The node that receives the context checks whether they are valid.
     *
     * @param bytes the bytes that {@link #toBytes()} returned
     * @throws InvalidContextException if there are more than {@link #MAX_BYTES}
     */
    public static Context ofBytes(byte[] bytes) {
        Objects.requireNonNull(bytes, "bytes");
        if (bytes.length > MAX_BYTES) {
            throw new InvalidContextException(
                    "context token of " + bytes.length + " bytes; at most " + MAX_BYTES + " are allowed");
        }
        return bytes.length == 0 ? NONE : new Token(bytes.clone());
    }

    /**
     * Reads a token from text.
     *
     * @param token the text that {@link #toToken()} returned
     * @throws InvalidContextException if the text is too long or not base64url
     */
    public static Context fromToken(String token) {
        Objects.requireNonNull(token, "token");
        // Base64 needs four characters for every three bytes.
        if (token.length() > MAX_BYTES * 4 / 3 + 4) {
            throw new InvalidContextException("context token of " + token.length() + " characters is too long");
        }
        try {
            return ofBytes(Base64.getUrlDecoder().decode(token));
        } catch (IllegalArgumentException e) {
            throw new InvalidContextException("context token is not base64url: " + e.getMessage());
        }
    }

    /** {@return the token as bytes} */
    public final byte[] toBytes() {
        return token().clone();
    }

    /**
     * Returns the token as URL-safe text.
     *
     * @return base64url without padding; empty for {@link #none()}
     */
    public final String toToken() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token());
    }

    /** {@return whether this is {@link #none()}} */
    public final boolean isNone() {
        return this instanceof Token given && given.token.length == 0;
    }

    private byte[] token() {
        byte[] token = bytes;
        if (token == null) {
            token = encoded();
            bytes = token;
        }
        return token;
    }

    @Override
    public final boolean equals(Object other) {
        return this == other || (other instanceof Context that && Arrays.equals(token(), that.token()));
    }

    @Override
    public final int hashCode() {
        return Arrays.hashCode(token());
    }

    @Override
    public final String toString() {
        // The token is left out: it may be long, and it is opaque.
        return isNone() ? "Context[none]" : "Context[...]";
    }

    private static final class Token extends Context {
        private final byte[] token;

        Token(byte[] token) {
            this.token = token;
        }

        @Override
        protected byte[] encoded() {
            return token;
        }
    }
}
