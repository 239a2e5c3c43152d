package io.dynamo.server;

import io.dynamo.client.DynamoClient;
import io.dynamo.internal.operation.Failures;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.spi.internal.ConfigUnits;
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

/**
 * Waits until every member answers and is {@linkplain io.dynamo.api.admin.Health#ready ready}. A separate thread polls
 * the cluster, so that the timeout also applies while a connection attempt or a request blocks.
 */
@Command(
        name = "wait-ready",
        description = {
            "Waits until all members are up and in sync, so that one may be stopped.",
            "Also waits for a node that does not listen yet. Exits with status 1 after the timeout."
        },
        footer = {"%nExamples:", "  dynamo wait-ready --timeout 2m"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class WaitReadyCommand implements Callable<Integer> {

    private static final long POLL_INTERVAL_MILLIS = 250;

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
    private volatile String notReadyReason = "no node has answered";
    // Confined to the polling thread.
    private @Nullable DynamoClient client;
    private String lastPrintedReason = "";

    @Override
    public Integer call() throws ExecutionException, InterruptedException {
        Duration limit = ConfigUnits.duration(timeout);
        if (limit == null) {
            throw new ParameterException(
                    spec.commandLine(), "--timeout " + timeout + "; allowed: a time such as 90s, 10m or 1h");
        }
        ScheduledThreadPoolExecutor poller = new ScheduledThreadPoolExecutor(1) {
            @Override
            protected void terminated() {
                Optional.ofNullable(client).ifPresent(DynamoClient::close);
            }
        };
        try {
            var unused =
                    poller.scheduleWithFixedDelay(this::pollStatus, 0, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            return ready.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            spec.commandLine().getErr().println("not ready after " + timeout + ": " + notReadyReason);
            return ExitCode.SOFTWARE;
        } finally {
            ready.cancel(false);
            poller.shutdownNow();
        }
    }

    private void pollStatus() {
        try {
            if (client == null) {
                client = dynamo.connect();
            }
            notReadyReason(client.admin().status().toCompletableFuture().get())
                    .ifPresentOrElse(this::reportNotReady, () -> ready.complete(ExitCode.OK));
        } catch (ExecutionException | InterruptedException | RuntimeException e) {
            Throwable failure = e instanceof ExecutionException ? Objects.requireNonNull(e.getCause()) : e;
            if (Failures.isTransient(failure, /* isClosed= */ false)) {
                reportNotReady(String.valueOf(failure.getMessage()));
            } else {
                ready.completeExceptionally(failure);
            }
        }
    }

    private void reportNotReady(String reason) {
        notReadyReason = reason;
        // Print a reason only when it changes. Ignore its times and counts, which differ in every response.
        String withoutNumbers = reason.replaceAll("[0-9.]", "");
        if (!withoutNumbers.equals(lastPrintedReason) && !ready.isDone()) {
            spec.commandLine().getErr().println("waiting: " + reason);
            lastPrintedReason = withoutNumbers;
        }
    }

    private static Optional<String> notReadyReason(ClusterStatus status) {
        if (!status.getUnresponsiveList().isEmpty()) {
            return Optional.of("no answer from " + String.join(", ", status.getUnresponsiveList()));
        }
        // A node that is still counting its stored hints may have some to deliver, so wait for it too.
        return status.getNodesList().stream()
                .filter(node -> !node.getReady() || node.getCountingHints())
                .map(node ->
                        node.getId() + (node.getReady() ? " is counting its hints" : " reports: " + node.getProblem()))
                .findFirst();
    }
}
