package io.dynamo.server;

import io.dynamo.api.admin.ClusterChange;
import io.dynamo.client.DynamoClient;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Previews a cluster change: prints the members and the data that would move, without applying the change. */
@Command(
        name = "plan",
        description = "Previews what a change would move or lose, without applying it.",
        footer = {"%nExamples:", "  dynamo plan leave d"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class PlanCommand extends ChangeCommands {

    @ParentCommand
    private DynamoCommand dynamo;

    @Override
    void run(ClusterChange change) throws ExecutionException, InterruptedException {
        try (DynamoClient client = dynamo.connect()) {
            MembershipText.printPlan(
                    client.admin().plan(change).toCompletableFuture().get(), dynamo.out());
        }
    }
}
