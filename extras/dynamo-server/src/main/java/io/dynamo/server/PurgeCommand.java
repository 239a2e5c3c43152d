package io.dynamo.server;

import io.dynamo.api.Codec;
import io.dynamo.api.Entry;
import io.dynamo.api.Reconciler;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.document.Document;
import io.dynamo.client.DynamoClient;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.store.Stores;
import io.dynamo.json.internal.mapping.ZeroSums;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminRequest.Purge.Step;
import io.dynamo.proto.AdminResponse;
import io.dynamo.spi.internal.ConfigUnits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/**
 * Leads all members through the steps that remove deleted values from their files; see {@code PurgeSteps}. A membership
 * change moves data between members, so the steps count only if the membership stays the same throughout.
 */
@Command(
        name = "purge",
        description = {
            "Erases deleted keys and values from the files of all members.",
            "Rewrites all data files, and takes two minutes or more after a recent delete.",
            "Names the members that it waits for. Exits with status 1 after the timeout."
        },
        footer = {"%nExamples:", "  dynamo purge --wait"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class PurgeCommand implements Callable<Integer> {
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    @Spec
    private CommandSpec spec;

    @ParentCommand
    private DynamoCommand dynamo;

    @Option(
            names = "--wait",
            required = true,
            description = "Returns when no member's files hold a value that was deleted before the command began.")
    boolean waits;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "6h",
            description = "The maximum time to wait, such as 90s. Default: ${DEFAULT-VALUE}.")
    private String timeout;

    private final long startNanos = System.nanoTime();
    private Duration limit;
    private DynamoClient client;
    private Membership membership;
    private boolean hasMembershipChanged;
    private String awaited = "";

    @Override
    public Integer call() throws ExecutionException, InterruptedException {
        Duration parsed = ConfigUnits.duration(timeout);
        if (parsed == null) {
            throw new ParameterException(
                    spec.commandLine(), "--timeout " + timeout + "; allowed: a time such as 90s, 10m or 1h");
        }
        limit = parsed;
        try (DynamoClient connected = dynamo.connect()) {
            client = connected;
            do {
                await(this::findStableMembership);
                awaitStep(Step.HANDOFF, "is handing off writes");
                await(() -> hasMembershipChanged || deleteLeftovers());
                awaitStep(Step.COMPARE, "is comparing its data with the other replicas");
                awaitStep(Step.TOMBSTONES, "has tombstones that are not purged yet");
                awaitStep(Step.FILES, "is rewriting its files");
            } while (hasMembershipChanged);
        }
        dynamo.out().println("No member's files hold a value that was deleted before this command began.");
        return ExitCode.OK;
    }

    /** Polls until a condition holds. A transient failure counts as a reason to wait. */
    private void await(BooleanSupplier condition) throws ExecutionException, InterruptedException {
        while (true) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (RuntimeException e) {
                Throwable failure = Failures.unwrap(e);
                if (!Failures.isTransient(failure, /* isClosed= */ false)) {
                    throw Failures.unchecked(failure);
                }
                report(String.valueOf(failure.getMessage()));
            }
            checkTimeout();
            Stores.of(client).environment.runtime.delay(POLL_INTERVAL_NANOS).get();
        }
    }

    private void checkTimeout() {
        if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) >= 0) {
            throw new IllegalStateException("not purged after " + timeout + ": " + awaited);
        }
    }

    private void report(String reason) {
        if (!reason.equals(awaited)) {
            dynamo.err().println("waiting: " + Escapes.line(reason));
        }
        awaited = reason;
    }

    private boolean findStableMembership() {
        membership = client.admin().members();
        hasMembershipChanged = false;
        if (membership.phase() != Phase.STABLE) {
            String waitsFor = MembershipText.waitsForText(membership);
            report("a membership change is in progress" + (waitsFor.isEmpty() ? "" : "; it" + waitsFor));
        }
        return membership.phase() == Phase.STABLE;
    }

    private void awaitStep(Step step, String activity) throws ExecutionException, InterruptedException {
        AdminRequest.Builder request = AdminRequest.newBuilder();
        request.getPurgeBuilder().setId(ThreadLocalRandom.current().nextLong()).setStep(step);
        await(() -> {
            boolean isDone = !hasMembershipChanged && pollMembers(request.build(), activity);
            hasMembershipChanged |= client.admin().members().number() != membership.number();
            return isDone || hasMembershipChanged;
        });
    }

    /** Returns whether all members have finished a step. Those that have are asked too, as the others need them. */
    private boolean pollMembers(AdminRequest request, String activity) {
        Map<String, CompletableFuture<AdminResponse>> answers = new TreeMap<>();
        for (Member member : membership.members()) {
            if (!member.address().isEmpty()) { // a node that has never started has no files
                answers.put(member.id(), ((Inspection) client.admin()).ask(member.id(), request));
            }
        }
        Map<String, String> unreachable = new TreeMap<>();
        Map<String, String> busy = new TreeMap<>();
        answers.forEach((member, answer) -> {
            try {
                AdminResponse.Purge state = answer.join().getPurge();
                if (!state.getFailure().isEmpty()) {
                    throw new IllegalStateException("member " + member + " cannot purge: " + state.getFailure());
                } else if (!state.getDone()) {
                    busy.put(member, activity);
                }
            } catch (RuntimeException e) {
                if (!Failures.isTransient(Failures.unwrap(e), /* isClosed= */ false)) {
                    throw e;
                }
                unreachable.put(member, "does not answer: start it, or remove it and destroy its disk");
            }
        });
        Map<String, String> waiting = unreachable.isEmpty() ? busy : unreachable;
        if (!waiting.isEmpty()) {
            report(waiting.entrySet().stream()
                    .map(member -> "member " + member.getKey() + " " + member.getValue())
                    .collect(Collectors.joining("; ")));
        }
        return waiting.isEmpty();
    }

    /**
     * Erases what reads of records do not show. Nodes erase an update that has lost to a delete when they store it; if an
     * earlier build has stored it, that takes a read. A sum of 0 takes an update.
     */
    private boolean deleteLeftovers() {
        List<String> stores = DataCommand.status(client).getNodesList().stream()
                .flatMap(node -> node.getDocumentStoresList().stream())
                .distinct()
                .toList();
        for (String name : stores) {
            report("scanning store " + name + " for updates of deleted records, and sums of 0");
            client.store(name, Codec.bytes(), Reconciler.siblings())
                    .scan("", io.dynamo.api.Option.askAll())
                    .forEach(entry -> {
                        checkTimeout();
                        eraseZeroSums(name, entry);
                    });
        }
        return true;
    }

    private void eraseZeroSums(String store, Entry<byte[]> entry) {
        if (DataCommand.document(entry.read())
                .filter(document -> ZeroSums.erase(document).hasPendingChanges())
                .isPresent()) {
            client.store(store, Document.CODEC, Document.RECONCILER)
                    .update(entry.key(), found -> found.map(ZeroSums::erase), RequestOptions.needingPrimary());
        }
    }
}
