package io.dynamo.server;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.client.DynamoClient;
import io.dynamo.internal.store.StoreContent;
import io.dynamo.json.Counters;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Adds to one counter. The client retries under one write id, so the amount never counts twice. */
@Command(
        name = "increment",
        description = "Adds to a counter, and prints its total. Keeps the expiry. A missing key starts at 0.",
        footer = {"%nExamples:", "  dynamo increment likes post-7 1", "  dynamo increment credits alice -250"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class IncrementCommand extends DataCommand {

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Parameters(index = "2", paramLabel = "N", description = "The amount; negative to subtract.")
    private long amount;

    @Override
    void run(DynamoClient client, Store<byte[]> store) {
        // Check first, because opening a store for counters declares that it holds them.
        ReadResult<byte[]> read = store.get(key, RequestOptions.needingPrimary());
        refuseClaim(key, read);
        StoreContent content = content(client, store, read);
        if (content != StoreContent.DOCUMENTS) {
            throw new IllegalArgumentException("store " + name + " holds "
                    + (content == StoreContent.CLAIMS ? "claims" : "plain values") + ", not counters");
        }
        long total;
        try {
            total = Counters.open(client, name).add(key, amount, RequestOptions.needingPrimary());
        } catch (ValueException e) {
            throw new IllegalArgumentException(name + "/" + key + " is not a counter: its count is not a long", e);
        } catch (DynamoException e) {
            if (e.outcome() == Outcome.UNKNOWN) {
                dynamo.err().println("the amount may have been added: check with get before you run this again");
            }
            throw e;
        }
        dynamo.out().println(total);
    }
}
