package io.dynamo.dashboard.http;

import io.javalin.http.Context;
import java.net.URI;
import java.util.Set;

/** Refuses requests that a page of another site makes the browser send. Programs such as curl send none of these headers. */
public final class OriginCheck {

    private static final Set<String> LOCAL = Set.of("localhost", "127.0.0.1", "[::1]");

    private OriginCheck() {}

    /** Refuses changes that do not come from this page. */
    public static void sameOrigin(Context ctx) {
        String site = ctx.header("Sec-Fetch-Site");
        String origin = ctx.header("Origin");
        boolean isForeignSite = site != null && !site.equals("same-origin") && !site.equals("none");
        if (isForeignSite || (origin != null && !authority(origin).equals(ctx.header("Host")))) {
            throw refused("changes are accepted from the dashboard's own page and from programs, not from other sites");
        }
    }

    /** Refuses names that another site has pointed at this machine. */
    public static void localHost(Context ctx) {
        String host = String.valueOf(ctx.header("Host")).replaceFirst(":\\d+$", "");
        if (!LOCAL.contains(host)) {
            throw refused("the dashboard is served to this machine alone, as localhost");
        }
    }

    private static String authority(String origin) {
        try {
            return String.valueOf(URI.create(origin).getRawAuthority());
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private static Problem.ProblemException refused(String detail) {
        return new Problem.ProblemException(Problem.of(403, "Refused", detail));
    }
}
