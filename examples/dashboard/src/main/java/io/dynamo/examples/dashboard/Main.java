package io.dynamo.examples.dashboard;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.StorageFailedException;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.http.Problem;
import io.javalin.util.JavalinBindException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;

/** Starts a cluster, and the dashboard that shows it. */
public final class Main {

    private static final int EXIT_FAILED = 1;
    private static final int EXIT_USAGE = 2;
    private static final long CLOSE_MILLIS_MAX = TimeUnit.SECONDS.toMillis(10);

    private Main() {}

    /**
     * Runs until the process is asked to end.
     *
     * @param args see {@link Arguments#USAGE}
     */
    public static void main(String[] args) {
        if (Arrays.asList(args).contains("--help")) {
            System.out.print(Arguments.USAGE);
            return;
        }
        quiet();
        int exit = run(args);
        if (exit != 0) {
            System.exit(exit);
        }
    }

    /**
     * Logs warnings alone. Libraries that log through java.util.logging follow the file beside logback.xml. Both lie in a
     * directory, so that an application that mounts the dashboard keeps its own.
     */
    static void quiet() {
        System.setProperty("logback.configurationFile", "dashboard/logback.xml");
        try (InputStream settings = Main.class.getResourceAsStream("/dashboard/logging.properties")) {
            LogManager.getLogManager().readConfiguration(settings);
        } catch (IOException e) {
            throw new UncheckedIOException("logging.properties cannot be read", e);
        }
    }

    /** Returns 0 once the dashboard is served, else the exit code. */
    private static int run(String[] args) {
        try {
            serve(Arguments.parse(args));
            return 0;
        } catch (Arguments.UsageException e) {
            System.err.println(e.getMessage() + System.lineSeparator());
            System.err.print(Arguments.USAGE);
            return EXIT_USAGE;
        } catch (ConfigException | StorageFailedException | JavalinBindException | Problem.ProblemException e) {
            System.err.println(e.getMessage());
            return EXIT_FAILED;
        } catch (RuntimeException e) {
            e.printStackTrace();
            return EXIT_FAILED;
        }
    }

    private static void serve(Arguments arguments) {
        DynamoConfig config = DynamoConfig.empty().withSystemProperties();
        ClusterBackend cluster = arguments.isInProcess()
                ? InProcessCluster.open(arguments.nodes(), arguments.storage(), config)
                : ProcessCluster.open(arguments.nodes(), config);
        DashboardServer server;
        try {
            server = DashboardServer.start(cluster, arguments.port());
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(server), "close"));
        String address = "http://localhost:" + server.port() + "/";
        System.out.println("Dashboard: " + arguments.nodes() + " nodes in "
                + (arguments.isInProcess() ? "this process" : "processes of their own") + ", storage "
                + cluster.description().storage());
        System.out.println("Open " + address + " in a browser; Ctrl-C stops");
        if (arguments.open()) {
            Browser.open(address);
        }
    }

    /** Bounded: a process that was asked to end ends. */
    private static void close(DashboardServer server) {
        Thread closing = new Thread(server::close, "closing");
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(CLOSE_MILLIS_MAX);
            System.out.println(closing.isAlive() ? "Stopped; not everything could be closed in time" : "Stopped");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
