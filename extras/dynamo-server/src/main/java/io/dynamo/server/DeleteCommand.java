package io.dynamo.server;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes one key. It reads from a primary replica first, because a fallback node may not know the key. */
@Command(
        name = "delete",
        description = "Deletes a value and its siblings.",
        footer = {"%nExamples:", "  dynamo delete notes todo"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class DeleteCommand extends DataCommand {

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Override
    void run(DynamoClient client, Store<byte[]> store) {
        store.delete(
                key, getExisting(store, key, RequestOptions.needingPrimary()).context());
    }
}
