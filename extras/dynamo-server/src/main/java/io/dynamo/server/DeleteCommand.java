package io.dynamo.server;

import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.backup.Progress;
import io.dynamo.client.DynamoClient;
import io.dynamo.internal.bulk.PrefixDelete;
import io.dynamo.internal.store.TypedStore;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Deletes one key, or all keys with a prefix. It reads from a primary replica first, because a fallback node may not
 * know the key.
 */
@Command(
        name = "delete",
        description = "Deletes a value and its siblings, or all keys with a prefix.",
        footer = {"%nExamples:", "  dynamo delete notes todo", "  dynamo delete orders --prefix '{alice}' --dry-run"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class DeleteCommand extends DataCommand {

    @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable String key;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Deletes all keys with this prefix. If interrupted, run it again.")
    private @Nullable String prefix;

    @Option(names = "--dry-run", description = "Only counts the keys that --prefix would delete.")
    private boolean isDryRun;

    @Override
    void checkArguments() {
        if ((key == null) == (prefix == null)) {
            throw usageError("Give either KEY or --prefix PREFIX");
        }
        if (prefix == null && isDryRun) {
            throw usageError("--dry-run needs --prefix");
        }
        if (prefix != null && prefix.isEmpty()) {
            throw usageError("--prefix is empty; allowed: at least one character. To delete all keys, use dynamo drop");
        }
    }

    @Override
    void run(DynamoClient client, Store<byte[]> store) {
        if (key != null) {
            store.delete(
                    key,
                    getExisting(store, key, RequestOptions.needingPrimary()).context());
            return;
        }
        PrefixDelete delete = TypedStore.of(store).prepareDelete(Objects.requireNonNull(prefix));
        long keys;
        try (ProgressBar bar = new ProgressBar(dynamo.err())) {
            String step = isDryRun ? "counting" : "deleting";
            LongConsumer progress = done -> bar.accept(new Progress(step, done, /* total= */ 0));
            keys = isDryRun ? delete.dryRun(progress) : delete.block(progress);
        }
        dynamo.out().println((isDryRun ? "Would delete " : "Deleted ") + ProgressBar.keysText(keys) + ".");
    }
}
