package io.dynamo.dashboard.http;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Protects against cross-site request forgery. A page of another site can make the browser send requests even to a
 * server that listens on loopback only.
 */
public final class OriginCheck {

    private static final List<String> OWN_SITES = List.of("same-origin", "none");
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-f:.]+]");

    private OriginCheck() {}

    /** Refuses a request from a page of another origin. Programs such as curl send neither header, and pass. */
    public static void requireSameOrigin(Function<String, @Nullable String> headers) {
        String origin = headers.apply("Origin");
        if (origin != null && !authority(origin).equalsIgnoreCase(headers.apply("Host"))) {
            throw refused("Origin", origin, "a page of this server");
        }
        String site = headers.apply("Sec-Fetch-Site");
        if (site != null && !OWN_SITES.contains(site)) {
            throw refused("Sec-Fetch-Site", site, String.join(", ", OWN_SITES));
        }
    }

    /** Accepts only IP addresses and the given host names, which protects against DNS rebinding. */
    public static void requireHost(Function<String, @Nullable String> headers, List<String> names) {
        String host = String.valueOf(headers.apply("Host"));
        String name = host.replaceFirst(":[0-9]*$", "").toLowerCase(Locale.ROOT);
        if (!ADDRESS.matcher(name).matches() && names.stream().noneMatch(name::equalsIgnoreCase)) {
            throw refused("Host", host, "an IP address, or a name of this server such as localhost");
        }
    }

    private static String authority(String origin) {
        try {
            return String.valueOf(URI.create(origin).getRawAuthority());
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private static ProblemException refused(String header, String value, String allowed) {
        return Problem.of(403, "Refused", header + " = " + Problem.truncate(value) + "; allowed: " + allowed)
                .exception();
    }
}
