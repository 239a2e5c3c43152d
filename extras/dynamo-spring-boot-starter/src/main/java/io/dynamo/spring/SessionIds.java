package io.dynamo.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dynamo.spi.Hashes;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps the ids of sessions out of the store, because an id logs its holder in. A session that is found by its user has a
 * <em>handle</em> in place of its id: that names its key, and is not valid as a cookie.
 */
final class SessionIds {
    private static final String HANDLE_PREFIX = "handle-";
    private static final Pattern HANDLE = Pattern.compile(HANDLE_PREFIX + "[0-9a-f]{64}");

    /** A shorter id, or its mask, might occur in an attribute by chance. */
    private static final int MASKED_LENGTH_MIN = 12;

    private SessionIds() {}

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
        // The last characters of a cookie depend on the route that may follow the id.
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
