package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.ChildProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the packaged jar in a separate process. */
final class ServiceProcess extends ChildProcess {

    private static final Path JAR = Path.of("target", "shopping-cart.jar").toAbsolutePath();

    private ServiceProcess(Path directory, List<String> arguments) {
        super(directory, interruptible(java(arguments)));
    }

    /** Starts the service in a directory, with settings given as {@code -D...} and arguments. */
    static ServiceProcess start(Path directory, List<String> settings, String... arguments) {
        assertThat(JAR).as("mvn package makes it").exists();
        List<String> all = new ArrayList<>(settings);
        all.addAll(List.of("-jar", JAR.toString()));
        all.addAll(List.of(arguments));
        return new ServiceProcess(directory, all);
    }

    /** Returns the HTTP port, once the service listens. */
    int port() {
        awaitOutput("Ctrl-C stops");
        return Integer.parseInt(output().replaceAll("(?s).*localhost:(\\d+)/.*", "$1"));
    }

    /** Returns a client, once the node serves. */
    RestClient readyClient() {
        RestClient client = new RestClient(port());
        patiently("recovered").until(() -> client.get("/health/recovered").status() == 200);
        return client;
    }
}
