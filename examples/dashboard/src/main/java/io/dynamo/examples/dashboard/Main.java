package io.dynamo.examples.dashboard;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.StorageFailedException;
import io.dynamo.dashboard.http.ProblemException;
import io.dynamo.examples.dashboard.control.DemoCluster;
import io.dynamo.examples.dashboard.control.Regions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Starts a cluster, and the dashboard that shows it. */
@Command(
        name = "java [-Ddynamo.KEY=VALUE ...] -jar dashboard.jar",
        abbreviateSynopsis = true,
        sortOptions = false,
        usageHelpWidth = 120,
        footer =
                "%nEvery setting of a node can be given as a system property, for example -Ddynamo.cluster.partitions=1024.")
public final class Main implements Runnable {

    private static final long CLOSE_MILLIS_MAX = TimeUnit.SECONDS.toMillis(10);

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private int port = 8001;
    private int nodes = 5;
    private boolean isInProcess = true;
    private String storage = "rocksdb";

    @Option(
            names = "--regions",
            order = 5,
            description = "two regions of three nodes, with a round trip of 80 ms between them; N = 6, R = W = 2")
    boolean regions;

    @Option(names = "--open", order = 6, description = "opens the page in a browser")
    boolean open;

    @Option(names = "--help", order = 9, usageHelp = true, description = "prints this text")
    boolean help;

    @Option(
            names = "--port",
            order = 1,
            paramLabel = "N",
            description = "the HTTP port on loopback, 0 for any free port; default: 8001")
    void port(String value) {
        port = number("--port", value, 0, 65_535);
    }

    @Option(names = "--nodes", order = 2, paramLabel = "N", description = "the number of nodes, 3 to 20; default: 5")
    void nodes(String value) {
        nodes = number("--nodes", value, 3, 20);
    }

    @Option(
            names = "--mode",
            order = 3,
            paramLabel = "NAME",
            description =
                    "in-process (default), or processes: one for each node, with gRPC and RocksDB in a temporary directory")
    void mode(String value) {
        isInProcess = value.equals("in-process");
        require(isInProcess || value.equals("processes"), "--mode", value, "in-process, processes");
    }

    @Option(
            names = "--storage",
            order = 4,
            paramLabel = "NAME",
            description = "rocksdb (default), in a temporary directory that is removed on exit; or memory, which"
                    + " simulates a disk: a killed node keeps its data, unlike a real in-memory node")
    void storage(String value) {
        require(value.matches("memory|rocksdb"), "--storage", value, "memory, rocksdb");
        storage = value;
    }

    private int number(String option, String value, int min, int max) {
        int number = value.matches("\\d{1,9}") ? Integer.parseInt(value) : -1;
        require(number >= min && number <= max, option, value, min + " to " + max);
        return number;
    }

    private void require(boolean isValid, String option, String value, String allowed) {
        if (!isValid) {
            throw new ParameterException(spec.commandLine(), option + " " + value + "; allowed: " + allowed);
        }
    }

    /** Runs until the process is stopped. */
    public static void main(String[] args) {
        quietLibraries();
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
                || e instanceof UncheckedIOException
                || e instanceof ProblemException) {
            command.getErr().println(e.getMessage());
            if (e instanceof StorageFailedException) {
                command.getErr().println("To run without RocksDB, add --storage memory");
            }
            return CommandLine.ExitCode.SOFTWARE;
        }
        throw e;
    }

    /** Configures java.util.logging, which some libraries use, from {@code logging.properties}. */
    static void quietLibraries() {
        try (InputStream settings = Main.class.getResourceAsStream("/logging.properties")) {
            LogManager.getLogManager().readConfiguration(settings);
        } catch (IOException e) {
            throw new UncheckedIOException("logging.properties cannot be read", e);
        }
    }

    @Override
    public void run() {
        require(isInProcess || storage.equals("rocksdb"), "--storage", storage, "rocksdb, with --mode processes");
        DynamoConfig config = DynamoConfig.empty().withSystemProperties();
        if (regions) {
            boolean hasNodes = spec.commandLine().getParseResult().hasMatchedOption("--nodes");
            require(!hasNodes || nodes == Regions.NODES, "--nodes", String.valueOf(nodes), "6, with --regions");
            String zone = config.get("node.zone").orElse("");
            require(zone.isEmpty(), "-Ddynamo.node.zone", zone, "none, with --regions");
            nodes = Regions.NODES;
            config = Regions.configure(config);
        }
        // The hook comes first, because Ctrl-C during startup must remove the data too.
        CompletableFuture<Runnable> closer = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(closer), "close"));
        try {
            closer.complete(start(config)::close);
        } finally {
            closer.complete(() -> {}); // a failed start has closed its nodes
        }
    }

    private DashboardServer start(DynamoConfig config) {
        DemoCluster cluster =
                isInProcess ? InProcessCluster.open(nodes, storage, config) : ProcessCluster.open(nodes, config);
        DashboardServer server;
        try {
            SampleKeys.write(cluster.anyNode());
            server = DashboardServer.start(cluster, port);
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        String address = "http://localhost:" + server.port() + "/";
        System.out.println("Dashboard: " + nodes + (regions ? " nodes of two regions in " : " nodes in ")
                + (isInProcess ? "this process" : "processes of their own") + ", storage "
                + cluster.description().storage());
        System.out.println("Open " + address + " in a browser; Ctrl-C stops");
        if (open) {
            Browser.open(address);
        }
        return server;
    }

    /** Closes the server once it has started. Waits at most ten seconds, so that the process always ends. */
    private static void close(CompletableFuture<Runnable> closer) {
        Thread closing = new Thread(() -> closer.join().run(), "closing");
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(CLOSE_MILLIS_MAX);
            Directories.deleteRemaining();
            System.out.println(closing.isAlive() ? "Stopped; not everything could be closed in time" : "Stopped");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
