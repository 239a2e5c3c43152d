package io.dynamo.server;

import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.internal.store.TypedStore;
import java.util.NoSuchElementException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes an index. The records stay as they are. */
@Command(
        name = "drop-index",
        description = {
            "Deletes the index of a field, and keeps the records.",
            "An application that still has @Indexed on it scans instead, and declares the index again at its next start."
        },
        footer = {"%nExamples:", "  dynamo drop-index users email"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class DropIndexCommand extends DataCommand {
    @Parameters(index = "1", paramLabel = "FIELD", description = "The name under which the field is stored.")
    private String field;

    @Override
    void run(DynamoClient client, Store<byte[]> store) {
        missingIndex(client, field).ifPresent(reason -> {
            throw new NoSuchElementException(reason);
        });
        TypedStore.of(store).dropIndex(field);
        dynamo.out().println("Dropped the index of " + name + " by " + Escapes.key(field) + ".");
    }
}
