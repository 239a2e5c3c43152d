package io.dynamo.server;

import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.internal.store.Stores;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Declares the subcommands that change a cluster. Each builds a change and passes it to {@link #run}, which applies it
 * in {@link DynamoCommand} and only previews it in {@link PlanCommand}.
 */
abstract class ChangeCommands {

    private static final String FORCE_DESCRIPTION = "Proceeds despite the risks that dynamo plan reports.";

    abstract void run(ClusterChange change) throws ExecutionException, InterruptedException;

    @Command(
            description = "Adds a node. While this waits, start the node with the settings that it prints.",
            footer = {"%nExamples:", "  ${COMMAND-FULL-NAME} d --zone west"})
    void add(
            @Parameters(paramLabel = "NEW", description = "The id of the new node.") String id,
            @Option(names = "--weight", paramLabel = "WEIGHT", defaultValue = "1", description = "Its node.weight.")
                    int weight,
            @Option(names = "--zone", paramLabel = "ZONE", defaultValue = "", description = "Its node.zone.")
                    String zone)
            throws ExecutionException, InterruptedException {
        run(MembershipChange.join(id, weight, zone));
    }

    @Command(
            description = "Decommissions a member: moves its data to the others. Stop it afterwards.",
            footer = {"%nExamples:", "  ${COMMAND-FULL-NAME} d"})
    void leave(
            @Parameters(paramLabel = "ID", description = "The id of the member.") String id,
            @Option(names = "--force", description = FORCE_DESCRIPTION) boolean isForced)
            throws ExecutionException, InterruptedException {
        MembershipChange leave = MembershipChange.leave(id);
        run(isForced ? leave.forced() : leave);
    }

    @Command(
            description = "Replaces a member with a new node. Start the new node while this waits.",
            footer = {"%nExamples:", "  ${COMMAND-FULL-NAME} c d"})
    void replace(
            @Parameters(paramLabel = "ID", description = "The id of the member.") String id,
            @Parameters(paramLabel = "NEW", description = "The id of the new node.") String successor)
            throws ExecutionException, InterruptedException {
        run(MembershipChange.replace(id, successor));
    }

    @Command(
            description = "Removes dead members. Stop their processes first.",
            footer = {"%nExamples:", "  ${COMMAND-FULL-NAME} c"})
    void remove(
            @Parameters(
                            paramLabel = "ID",
                            arity = "1..*",
                            description = "The ids of the members. If no majority is up, list all that are down.")
                    String[] ids,
            @Option(names = "--force", description = FORCE_DESCRIPTION) boolean isForced)
            throws ExecutionException, InterruptedException {
        MembershipChange remove = MembershipChange.remove(ids);
        run(isForced ? remove.forced() : remove);
    }

    @Command(
            description = "Aborts the current membership change.",
            footer = {"%nExamples:", "  ${COMMAND-FULL-NAME}"})
    void abort() throws ExecutionException, InterruptedException {
        run(MembershipChange.abort());
    }

    @Command(
            description = "Changes N, R and W of a store.",
            footer = {"%nExamples:", "  ${COMMAND-FULL-NAME} --store carts 5 3 3"})
    void quorum(
            @Option(
                            names = "--store",
                            paramLabel = "STORE",
                            description = "The store to change. Default: all stores without their own N, R and W.")
                    @Nullable
                    String store,
            @Parameters(paramLabel = "N", description = "The number of replicas of each key.") int n,
            @Parameters(paramLabel = "R", description = "The number of replicas that must answer a read.") int r,
            @Parameters(paramLabel = "W", description = "The number of replicas that must acknowledge a write.") int w)
            throws ExecutionException, InterruptedException {
        if (store != null) {
            Stores.checkName(store); // To StoreQuorum, an empty name means all stores.
        }
        run(new StoreQuorum(Objects.requireNonNullElse(store, ""), n, r, w));
    }

    @Command(
            description = "Permanently deletes a store and all its keys. Stop its applications first.",
            footer = {"%nExamples:", "  ${COMMAND-FULL-NAME} carts-monday --force"})
    void drop(
            @Parameters(paramLabel = "STORE", description = "The name of the store.") String store,
            @Option(names = "--force", description = FORCE_DESCRIPTION) boolean isForced)
            throws ExecutionException, InterruptedException {
        run(new StoreDrop(store, isForced));
    }
}
