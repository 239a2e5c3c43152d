package io.dynamo.server;

import io.dynamo.api.OverloadedException;
import io.dynamo.api.UnavailableException;
import io.dynamo.client.DynamoClient;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.spi.ConfigUnits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Waits until every member answers and is {@linkplain io.dynamo.api.admin.Health#ready ready}. */
@Command(
        name = "wait-ready",
        description = {
            "Waits until all members are up and in sync, so that one may be stopped.",
            "Also waits for a node that does not listen yet. Exits with status 1 after the timeout."
        },
        footer = {"%nExamples:", "  dynamo wait-ready --timeout 2m"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class WaitReadyCommand implements Callable<Integer> {

    private static final long AGAIN_MILLIS = 250;

    @Spec
    private CommandSpec spec;

    @ParentCommand
    private DynamoCommand dynamo;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "10m",
            description = "The maximum time to wait, such as 90s. Default: ${DEFAULT-VALUE}.")
    private String timeout;

    private final CompletableFuture<Integer> ready = new CompletableFuture<>();
    private volatile String obstacle = "no node has answered";
    // Confined to the thread that asks.
    private @Nullable DynamoClient client;
    private String shown = "";

    @Override
    public Integer call() throws ExecutionException, InterruptedException {
        Duration limit = ConfigUnits.duration(timeout);
        if (limit == null) {
            throw new ParameterException(
                    spec.commandLine(), "--timeout " + timeout + "; allowed: a time such as 90s, 10m or 1h");
        }
        ScheduledThreadPoolExecutor asker = new ScheduledThreadPoolExecutor(1) {
            @Override
            protected void terminated() {
                Optional.ofNullable(client).ifPresent(DynamoClient::close);
            }
        };
        try {
            var unused = asker.scheduleWithFixedDelay(this::ask, 0, AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            return ready.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            spec.commandLine().getErr().println("not ready after " + timeout + ": " + obstacle);
            return ExitCode.SOFTWARE;
        } finally {
            ready.cancel(false);
            asker.shutdownNow();
        }
    }

    private void ask() {
        try {
            if (client == null) {
                client = dynamo.connect();
            }
            obstacle(client.admin().status().toCompletableFuture().get())
                    .ifPresentOrElse(this::waitFor, () -> ready.complete(ExitCode.OK));
        } catch (ExecutionException | InterruptedException | RuntimeException e) {
            Throwable failure = e instanceof ExecutionException ? Objects.requireNonNull(e.getCause()) : e;
            if (failure instanceof UnavailableException || failure instanceof OverloadedException) {
                waitFor(String.valueOf(failure.getMessage()));
            } else {
                ready.completeExceptionally(failure);
            }
        }
    }

    private void waitFor(String reason) {
        obstacle = reason;
        // Times and counts change with every answer.
        String words = reason.replaceAll("[0-9.]", "");
        if (!words.equals(shown) && !ready.isDone()) {
            spec.commandLine().getErr().println("waiting: " + reason);
            shown = words;
        }
    }

    private static Optional<String> obstacle(ClusterStatus status) {
        if (!status.getSilentList().isEmpty()) {
            return Optional.of("no answer from " + String.join(", ", status.getSilentList()));
        }
        return status.getNodesList().stream()
                .filter(node -> !node.getReady() || node.getCountingHints())
                .map(node ->
                        node.getId() + (node.getReady() ? " is counting its hints" : " reports: " + node.getProblem()))
                .findFirst();
    }
}
