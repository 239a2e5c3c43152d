package io.dynamo.dashboard.http;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Passes each request to the handler of its method and path. Thread-safe once all routes are added. */
public final class Routes {

    private record Route(String method, Pattern path, Consumer<HttpCall> handler) {}

    private final List<Route> routes = new ArrayList<>();

    /** Adds a route. One segment of its path may be a name in braces, which matches any segment. */
    public void add(String method, String path, Consumer<HttpCall> handler) {
        routes.add(new Route(method, Pattern.compile(path.replaceFirst("\\{\\w+}", "([^/]+)")), handler));
    }

    /** Serves a request; {@code path} is its path without the prefix under which these routes are mounted. */
    public void serve(HttpCall call, String path) {
        for (Route route : routes) {
            Matcher match = route.path().matcher(path);
            if (route.method().equals(call.method()) && match.matches()) {
                call.setPathParam(match.groupCount() == 0 ? "" : match.group(1));
                route.handler().accept(call);
                return;
            }
        }
        boolean isKnown =
                routes.stream().anyMatch(route -> route.path().matcher(path).matches());
        throw Problem.of(
                        isKnown ? 405 : 404,
                        "Refused",
                        "there is no route for " + call.method() + " " + Problem.truncate(call.path()))
                .exception();
    }
}
