package io.dynamo.examples.cart;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.StorageFailedException;
import io.dynamo.dashboard.Dashboard;
import io.javalin.util.JavalinBindException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Starts the cart service with three nodes in this process or, with {@code --config}, with one node of a real cluster.
 */
@Command(
        name = "java [-Ddynamo.KEY=VALUE ...] -jar shopping-cart.jar",
        abbreviateSynopsis = true,
        sortOptions = false,
        usageHelpWidth = 120,
        footer =
                "%nEvery setting of a node can be given as a system property, for example -Ddynamo.storage.engine=rocksdb.")
public final class Main implements Runnable {

    private static final int LOCAL_PORT = 8080;
    private static final int FIRST_MEMBER_PORT = 8081;
    private static final int DASHBOARD_PORT_OFFSET = 1_000;
    private static final String CLOSED = "Stopped; everything is closed";
    private static final long CLOSE_MILLIS_MAX = TimeUnit.SECONDS.toMillis(10);

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private Optional<Path> file = Optional.empty();
    private Optional<Integer> port = Optional.empty();
    private String host = "127.0.0.1";

    @Option(names = "--help", order = 9, usageHelp = true, description = "prints this text")
    boolean help;

    @Option(
            names = "--config",
            order = 1,
            paramLabel = "FILE",
            description =
                    "runs one node of a real cluster, configured by this file; default: three nodes in this process")
    void config(Path value) {
        require(Files.isRegularFile(value), "--config", value.toString(), "an existing file");
        file = Optional.of(value);
    }

    @Option(
            names = "--port",
            order = 2,
            paramLabel = "N",
            description =
                    "the HTTP port, 0 for any free port; default: 8080, or with --config 8081 for the first seed in the file, 8082 for the second, ...")
    void port(String value) {
        require(value.matches("\\d{1,5}") && Integer.parseInt(value) <= 65_535, "--port", value, "0 to 65535");
        port = Optional.of(Integer.parseInt(value));
    }

    @Option(
            names = "--host",
            order = 3,
            paramLabel = "ADDRESS",
            description = "the address to listen on; default: 127.0.0.1")
    void host(String value) {
        require(!value.isBlank(), "--host", "(empty)", "an IP address or a host name");
        host = value;
    }

    private void require(boolean isValid, String option, String value, String allowed) {
        if (!isValid) {
            throw new ParameterException(spec.commandLine(), option + " " + value + "; allowed: " + allowed);
        }
    }

    /** Runs until the process is stopped. */
    public static void main(String[] args) {
        quietLibraries();
        followMovedNodes();
        int exit = new CommandLine(new Main())
                .setExecutionExceptionHandler(Main::report)
                .execute(args);
        if (exit != 0) {
            System.exit(exit);
        }
    }

    /** Prints an expected failure without a stack trace. */
    private static int report(Exception e, CommandLine command, CommandLine.ParseResult parsed) throws Exception {
        if (e instanceof ConfigException
                || e instanceof StorageFailedException
                || e instanceof JavalinBindException
                || e instanceof UncheckedIOException) {
            command.getErr().println(e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
        throw e;
    }

    /** Configures java.util.logging, which some libraries use, from {@code logging.properties}. */
    private static void quietLibraries() {
        try (InputStream settings = Main.class.getResourceAsStream("/logging.properties")) {
            LogManager.getLogManager().readConfiguration(settings);
        } catch (IOException e) {
            throw new UncheckedIOException("logging.properties cannot be read", e);
        }
    }

    /** Looks host names up again after a second: a container that starts again may have another address. */
    private static void followMovedNodes() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    @Override
    public void run() {
        DynamoConfig config =
                file.map(DynamoConfig::load).orElseGet(DynamoConfig::empty).withSystemProperties();
        if (file.isPresent()) {
            SingleNode node = new SingleNode(config);
            serve(node, config);
            node.open();
        } else {
            serve(LocalNodes.open(config), config);
        }
    }

    private void serve(Nodes nodes, DynamoConfig config) {
        Dashboard dashboard;
        CartServer server;
        try {
            server = CartServer.start(nodes, CartStore.timeout(config), host, httpPort(config));
            dashboard = CartStore.dashboard(nodes, port.isPresent() ? 0 : server.port() + DASHBOARD_PORT_OFFSET);
        } catch (RuntimeException e) {
            nodes.close();
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(server, dashboard, nodes), "close"));
        boolean local = file.isEmpty();
        System.out.println("Cart service: "
                + (local
                        ? "nodes " + String.join(", ", nodes.ids()) + " in this process"
                        : "node " + nodes.ids().get(0))
                + " (" + config.storageEngine() + ", "
                + config.get("transport.type").orElse("in-process") + ")");
        System.out.println("The dashboard is at http://localhost:" + dashboard.port() + "/");
        System.out.println("Open http://localhost:" + server.port() + "/ in a browser; Ctrl-C stops");
    }

    /**
     * Returns the HTTP port: the one on the command line, or a different one for each seed, so that all nodes can run
     * on one machine.
     */
    int httpPort(DynamoConfig config) {
        String own = config.get("transport.grpc.host").orElse("127.0.0.1") + ":"
                + config.get("transport.grpc.port").orElse("");
        int place = Stream.iterate(0, i -> i + 1)
                .map(i -> config.get("cluster.seeds." + i).orElse(""))
                .takeWhile(seed -> !seed.isEmpty())
                .toList()
                .indexOf(own);
        return port.orElse(file.isEmpty() || place < 0 ? LOCAL_PORT : FIRST_MEMBER_PORT + place);
    }

    /**
     * Closes the HTTP servers first, so that no request reaches a closed node. Waits at most ten seconds, so that the
     * process always ends.
     */
    private static void close(CartServer server, Dashboard dashboard, Nodes nodes) {
        Thread closing = new Thread(
                () -> {
                    server.close();
                    dashboard.close();
                    nodes.close();
                },
                "closing");
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(CLOSE_MILLIS_MAX);
            System.out.println(
                    closing.isAlive()
                            ? "Stopped; not everything could be closed within " + CLOSE_MILLIS_MAX / 1_000 + " s"
                            : CLOSED);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
