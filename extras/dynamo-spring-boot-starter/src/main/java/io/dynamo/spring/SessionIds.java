package io.dynamo.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dynamo.spi.internal.Hashes;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps session ids out of the store, because anyone who reads an id can take over its session.
 *
 * <p>The <em>key</em> of a session is the hash of its id. Where attributes contain the id, it is replaced with a
 * <em>mask</em>, which only a holder of the id can reverse. A lookup by user cannot recover ids, so it returns
 * <em>handles</em>. A handle is the key with a prefix: it can find or end a session, but is not valid as a cookie.
 */
final class SessionIds {
    private static final String HANDLE_PREFIX = "handle-";
    private static final Pattern HANDLE = Pattern.compile(HANDLE_PREFIX + "[0-9a-f]{64}");

    /** A shorter id, or its mask, might occur in an attribute by chance. */
    private static final int MASKED_LENGTH_MIN = 12;

    private SessionIds() {}

    /** Returns the key under which a session is stored, given its id or its handle. */
    static String key(String id) {
        return isHandle(id) ? id.substring(HANDLE_PREFIX.length()) : hash(id);
    }

    static String handle(String key) {
        return HANDLE_PREFIX + key;
    }

    static boolean isHandle(String id) {
        return HANDLE.matcher(id).matches();
    }

    /**
     * Replaces an id and its cookie with masks, or the reverse. Each mask has the length of what it hides, so a
     * serialized value stays valid.
     */
    static String mask(String text, String id, boolean isHiding) {
        if (isHandle(id) || id.length() < MASKED_LENGTH_MIN) {
            return text;
        }
        // A cookie is the Base64 of the id and an optional suffix. Base64 encodes 3 bytes as 4 characters, so only the
        // complete groups of the id are the same for every suffix.
        String cookie = Base64.getEncoder().encodeToString(id.getBytes(UTF_8)).substring(0, id.length() / 3 * 4);
        for (String secret : List.of(id, cookie)) {
            String mask =
                    hash("mask " + secret).repeat(secret.length() / 64 + 1).substring(0, secret.length());
            text = isHiding ? text.replace(secret, mask) : text.replace(mask, secret);
        }
        return text;
    }

    /** Applies {@link #mask} to the bytes of an encoded attribute. */
    static String maskEncoded(String base64, String id, boolean isHiding) {
        String bytes = new String(Base64.getDecoder().decode(base64), ISO_8859_1);
        return Base64.getEncoder().encodeToString(mask(bytes, id, isHiding).getBytes(ISO_8859_1));
    }

    static String hash(String text) {
        return HexFormat.of().formatHex(Hashes.sha256().digest(text.getBytes(UTF_8)));
    }
}
