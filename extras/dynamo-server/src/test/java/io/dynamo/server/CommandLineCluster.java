package io.dynamo.server;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.testsupport.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import picocli.CommandLine.Help;

/** Runs a cluster on gRPC in this JVM, and the command line against its first node. */
record CommandLineCluster(LocalCluster nodes, String seed) implements AutoCloseable {

    private static final String CLIENT_TIMEOUT = "dynamo.client.timeout";

    /** The exit code and output of a command. */
    record Run(int exitCode, String out, String err) {}

    static CommandLineCluster open(int nodes, DynamoConfig config) {
        // The default is too short for a cold JVM on a busy machine.
        System.setProperty(CLIENT_TIMEOUT, "10s");
        int port = FreePorts.inARow(nodes);
        return new CommandLineCluster(DynamoNode.local(nodes, onGrpc(config, port)), "127.0.0.1:" + port);
    }

    DynamoNode join(DynamoConfig config) {
        return DynamoNode.open(onGrpc(config, FreePorts.inARow(1))
                .with("storage.engine", "memory")
                .with("cluster.seeds.0", seed));
    }

    private static DynamoConfig onGrpc(DynamoConfig config, int port) {
        return config.with("transport.type", "grpc")
                .with("transport.grpc.port", port)
                .with("cluster.partitions", 16)
                .with("request.timeout", "10s");
    }

    Run run(String line) {
        return run(line, new ByteArrayOutputStream());
    }

    Run run(String line, ByteArrayOutputStream out) {
        return dynamo("--connect " + seed + " " + line, out);
    }

    static Run dynamo(String line, ByteArrayOutputStream out) {
        return dynamo(line, new byte[0], out);
    }

    static Run dynamo(String line, byte[] input, ByteArrayOutputStream out) {
        StringWriter err = new StringWriter();
        String[] args = Stream.of(line.split(" "))
                .filter(word -> !word.isEmpty())
                .map(word -> word.equals("''") ? "" : word)
                .toArray(String[]::new);
        int exitCode = Main.commandLine(new ByteArrayInputStream(input), out, args)
                .setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF))
                .setErr(new PrintWriter(err))
                .execute(args);
        return new Run(exitCode, withLineFeeds(out.toString(StandardCharsets.UTF_8)), withLineFeeds(err.toString()));
    }

    private static String withLineFeeds(String text) {
        return text.replace(System.lineSeparator(), "\n");
    }

    @Override
    public void close() {
        System.clearProperty(CLIENT_TIMEOUT);
        nodes.close();
    }
}
