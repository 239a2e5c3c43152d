package io.dynamo.dashboard;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.backend.ShownValues;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.OriginCheck;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.http.Routes;
import io.dynamo.dashboard.http.WebServer;
import io.dynamo.dashboard.model.Overview;
import io.dynamo.dashboard.page.OpenPages;
import io.dynamo.dashboard.page.StorePage;
import io.dynamo.internal.Dependency;
import io.dynamo.internal.store.Stores;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves a read-only web dashboard for a whole cluster on a separate port. By default it listens on loopback, and shows
 * neither values nor lists of keys.
 *
 * <pre>{@code
 * Dashboard dashboard = Dashboard.start(dynamo, 8001);
 * }</pre>
 *
 * <p>Thread-safe. Like any server, it keeps the JVM running until it is closed.
 */
public final class Dashboard implements AutoCloseable {

    private static final Pattern STORE = Pattern.compile("/stores/([\\w-]{1,64})(/.*)?");

    private final List<String> hostNames;
    private final Optional<String> token;
    private final Routes routes = new Routes();
    private final Overview overview;
    private final OpenPages pages;
    private final WebServer server;

    private Dashboard(Builder settings, InetSocketAddress address) {
        Supplier<? extends Dynamo> dynamo = settings.dynamo;
        Supplier<ClusterAdmin> admin = () -> dynamo.get().admin();
        this.hostNames = Stream.concat(Stream.of("localhost", settings.address), settings.hostNames.stream())
                .toList();
        this.token = settings.token;
        this.overview = new Overview(admin);
        this.pages = new OpenPages(admin, Map.copyOf(settings.values));
        routes.add("GET", "/api/overview", call -> call.sendJson(overview.page()));
        try {
            this.server = new WebServer(address, this::serve, NodeIds.CONFIGURED::format);
        } catch (RuntimeException e) {
            pages.close();
            overview.close();
            throw e;
        }
    }

    /**
     * Starts a dashboard with the default settings.
     *
     * @param dynamo a node or a client
     * @param port 0 for any free port
     * @return the running dashboard
     * @throws java.io.UncheckedIOException if the port is taken
     */
    public static Dashboard start(Dynamo dynamo, int port) {
        return of(dynamo).start(port);
    }

    /**
     * Creates a builder for a dashboard.
     *
     * @param dynamo a node or a client
     * @return a builder with the default settings
     */
    public static Builder of(Dynamo dynamo) {
        Objects.requireNonNull(dynamo, "dynamo");
        return of(() -> dynamo);
    }

    /**
     * Creates a builder for a dashboard, for an application that opens its node later or replaces it.
     *
     * @param dynamo returns the current node or client; throws an {@link UnavailableException} while there is none
     * @return a builder with the default settings
     */
    public static Builder of(Supplier<? extends Dynamo> dynamo) {
        Dependency.JACKSON.check(Dashboard.class);
        return new Builder(Objects.requireNonNull(dynamo, "dynamo"));
    }

    /** Configures and starts a dashboard. Not thread-safe. */
    public static final class Builder {

        private static final int TOKEN_CHARS_MIN = 16;

        private final Supplier<? extends Dynamo> dynamo;
        private final List<String> hostNames = new ArrayList<>();
        private final Map<String, Function<byte[], String>> values = new HashMap<>();
        private String address = "127.0.0.1";
        private Optional<String> token = Optional.empty();

        private Builder(Supplier<? extends Dynamo> dynamo) {
            this.dynamo = dynamo;
        }

        /**
         * Sets the address to listen on. A non-loopback address requires a {@link #token}.
         *
         * @param host an IP address or a name; {@code 0.0.0.0} for all addresses of the machine
         * @return this builder
         */
        public Builder address(String host) {
            address = Objects.requireNonNull(host, "host");
            return this;
        }

        /**
         * Enables authentication with a shared secret. In the browser's login prompt, enter the secret as the password,
         * with any user name.
         *
         * @param secret at least 16 characters
         * @return this builder
         */
        public Builder token(String secret) {
            if (secret.length() < TOKEN_CHARS_MIN) {
                throw new IllegalArgumentException(
                        "the token has " + secret.length() + " characters; allowed: at least " + TOKEN_CHARS_MIN);
            }
            token = Optional.of(secret);
            return this;
        }

        /**
         * Accepts requests for a host name other than {@code localhost}. IP addresses are always accepted.
         *
         * @param name the name in the browser's address, without the port
         * @return this builder
         */
        public Builder hostName(String name) {
            hostNames.add(Objects.requireNonNull(name, "name"));
            return this;
        }

        /**
         * Lists the keys of a store, and shows its values: text as it is, records as JSON, other values by their size.
         *
         * @param store the name of the store
         * @return this builder
         */
        public Builder showValues(String store) {
            Stores.checkName(store);
            values.put(store, ShownValues::any);
            return this;
        }

        /**
         * Lists the keys of a store, and shows its values as the application describes them.
         *
         * @param <V> the type of the values
         * @param store the name of the store
         * @param codec decodes the values
         * @param shown converts a value into an object that Jackson can write, such as a map or a record
         * @return this builder
         */
        public <V> Builder showValues(String store, Codec<V> codec, Function<? super V, ?> shown) {
            Stores.checkName(store);
            values.put(store, ShownValues.of(codec, shown));
            return this;
        }

        /**
         * Starts the dashboard.
         *
         * @param port 0 for any free port
         * @return the running dashboard
         * @throws IllegalArgumentException if the address is unknown, or is not loopback and there is no token
         * @throws java.io.UncheckedIOException if the port is taken
         */
        public Dashboard start(int port) {
            InetSocketAddress socket = new InetSocketAddress(address, port);
            if (socket.isUnresolved()
                    || (token.isEmpty() && !socket.getAddress().isLoopbackAddress())) {
                throw new IllegalArgumentException("address = " + address
                        + "; allowed: a loopback address, or with a token any address of this machine");
            }
            return new Dashboard(this, socket);
        }
    }

    private void serve(HttpCall call) {
        OriginCheck.requireHost(call::header, hostNames);
        token.ifPresent(secret -> requireToken(call, secret));
        Matcher store = STORE.matcher(call.path());
        if (!store.matches()) {
            if (!StorePage.FILES.send(call, call.path(), "overview.html")) {
                routes.serve(call, call.path());
            }
        } else if (store.group(2) == null) {
            // The page's links are relative, so its address must end in a slash.
            call.header("Location", store.group(1) + "/");
            call.status(302);
            call.send("text/plain", new byte[0]);
        } else if (!StorePage.FILES.send(call, store.group(2), "index.html")) {
            // Even read-only requests put load on the nodes, so other sites must not trigger them.
            OriginCheck.requireSameOrigin(call::header);
            pages.serve(call, store.group(1), store.group(2));
        }
    }

    private static void requireToken(HttpCall call, String secret) {
        String header = Objects.requireNonNullElse(call.header("Authorization"), "");
        String credentials = header.startsWith("Basic ")
                ? new String(
                        Base64.getMimeDecoder().decode(header.substring("Basic ".length())), StandardCharsets.UTF_8)
                : "";
        byte[] password = credentials.substring(credentials.indexOf(':') + 1).getBytes(StandardCharsets.UTF_8);
        // A constant-time comparison: its duration depends only on the length of the first argument.
        if (!MessageDigest.isEqual(password, secret.getBytes(StandardCharsets.UTF_8))) {
            // A browser holds a challenged request until the user logs in, so an open page would not learn of the
            // refusal.
            if (call.header("X-Requested-With") == null && !"text/event-stream".equals(call.header("Accept"))) {
                call.header(
                        "WWW-Authenticate",
                        "Basic realm=\"Dynamo: any user name, and the token as the password\", charset=\"UTF-8\"");
            }
            throw Problem.of(401, "Refused", "send the token as the password, with any user name")
                    .exception();
        }
    }

    /** {@return the port on which the dashboard listens} */
    public int port() {
        return server.port();
    }

    /** Stops the dashboard. Its node or client stays open. */
    @Override
    public void close() {
        server.close();
        pages.close();
        overview.close();
    }
}
