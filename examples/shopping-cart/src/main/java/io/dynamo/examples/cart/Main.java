package io.dynamo.examples.cart;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoException;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.dashboard.Dashboard;
import io.javalin.util.JavalinBindException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** Starts the shop and the dashboard from the command line. */
@Command(name = "java [-Ddynamo.KEY=VALUE ...] -jar shopping-cart.jar", usageHelpWidth = 120)
public final class Main implements Callable<Integer> {

    @Option(names = "--config", description = "runs one node of a real cluster; default: four nodes in this process")
    Optional<Path> file = Optional.empty();

    @Option(
            names = "--port",
            description = "the HTTP port, or 0 for any free port; default: 8080, or 8080 + N for seed N")
    Optional<Integer> port = Optional.empty();

    @Option(names = "--host", description = "the address to listen on; default: 127.0.0.1")
    String host = "127.0.0.1";

    @Option(names = "--allow-host", description = "another name to accept in the Host header, such as a proxy's")
    String[] hostNames = {};

    @Option(names = "--help", usageHelp = true, description = "prints this text")
    boolean help;

    public static void main(String[] args) {
        int exitCode = new CommandLine(new Main()).execute(args);
        if (exitCode != ExitCode.OK) {
            System.exit(exitCode);
        }
    }

    @Override
    public Integer call() {
        if (port.isPresent() && (port.get() < 0 || port.get() > 65_535)) {
            System.err.println("--port must be from 0 to 65535, not " + port.get());
            return ExitCode.USAGE;
        }
        try {
            start(file.map(DynamoConfig::load).orElse(DynamoConfig.empty()).withSystemProperties());
            return ExitCode.OK;
        } catch (JavalinBindException e) {
            System.err.println(e.getMessage() + " To listen elsewhere, use --port or --host.");
            return ExitCode.SOFTWARE;
        } catch (DynamoException | UncheckedIOException e) {
            System.err.println(e.getMessage());
            return ExitCode.SOFTWARE;
        }
    }

    private void start(DynamoConfig config) {
        System.out.println("Starting with the storage engine " + config.storageEngine());
        int http = port.orElse(8080 + seedNumber(config));
        String[] names = Stream.concat(Stream.of(host), Stream.of(hostNames)).toArray(String[]::new);
        Shop shop = file.isPresent() ? Shop.member(config, host, http, names) : Shop.local(config, host, http, names);
        Runtime.getRuntime().addShutdownHook(new Thread(shop::close));
        Dashboard dashboard = Dashboard.of(shop.anyNode())
                .showValues("carts", AddWinsCart.CODEC, AddWinsCart::quantities)
                .start(port.isPresent() ? 0 : http + 1_000);
        System.out.println("The dashboard is at http://localhost:" + dashboard.port() + "/");
        System.out.println("Open http://localhost:" + shop.port() + "/ in a browser; Ctrl-C stops");
    }

    /** Returns the node's place among the seeds, from 1, or else 0. Seeds on one machine thus get different ports. */
    static int seedNumber(DynamoConfig config) {
        String own = "127.0.0.1:" + config.get("transport.grpc.port").orElse("");
        return IntStream.rangeClosed(1, 9)
                .filter(n -> config.get("cluster.seeds." + (n - 1)).equals(Optional.of(own)))
                .findFirst()
                .orElse(0);
    }
}
