package io.dynamo.backup;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReadResult;
import io.dynamo.api.WriteId;
import io.dynamo.backup.Restore.Effect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads one key and, if need be, writes it. After a failure, the next attempt goes on where it was. Thread: one at a time. */
final class KeyRestore {
    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    final SavedKey wanted;
    private final AsyncStore<byte[]> store;
    private final boolean mayOverwrite;
    private final boolean isDryRun;
    private final Deque<SavedKey.Value> unwritten = new ArrayDeque<>();
    private @Nullable Context seen;
    private @Nullable WriteId unknown;
    private Effect effect = Effect.EQUAL;

    /** Without values, the key is deleted. */
    KeyRestore(AsyncStore<byte[]> store, SavedKey wanted, boolean mayOverwrite, boolean isDryRun) {
        this.store = store;
        this.wanted = wanted;
        this.mayOverwrite = mayOverwrite;
        this.isDryRun = isDryRun;
    }

    CompletableFuture<Effect> attempt() {
        CompletionStage<?> done =
                seen != null ? write(seen) : store.get(wanted.key()).thenCompose(this::decide);
        return done.thenApply(ignored -> effect).toCompletableFuture();
    }

    /** Notes a failed attempt, so that a write that may have been applied does not become its own sibling. */
    void failed(DynamoException failure) {
        if (failure.outcome() == Outcome.UNKNOWN) {
            unknown = failure.writeId().orElse(unknown);
        }
    }

    private CompletionStage<Void> decide(ReadResult<byte[]> read) {
        List<SavedKey.Value> found = SavedKey.values(read);
        // A key with only some of its siblings is what an interrupted restore leaves.
        boolean isPart = wanted.values().containsAll(found);
        if (isPart && found.size() == wanted.values().size()) {
            return DONE;
        }
        if (!isPart && !mayOverwrite) {
            effect = Effect.KEPT;
            return DONE;
        }
        effect = found.isEmpty() ? Effect.CREATED : wanted.values().isEmpty() ? Effect.DELETED : Effect.REPLACED;
        seen = read.context();
        unwritten.addAll(wanted.values());
        return isDryRun ? DONE : write(read.context());
    }

    /** Writes each value with the same context, so that they replace what was read, but not each other. */
    private CompletionStage<Void> write(Context context) {
        List<Option> options = new ArrayList<>();
        if (unknown != null) {
            options.add(Option.retryOf(unknown));
        }
        if (wanted.values().isEmpty()) {
            return store.delete(wanted.key(), context, options.toArray(Option[]::new))
                    .thenCompose(deleted -> DONE);
        }
        SavedKey.Value value = unwritten.element();
        options.add(value.expires() == null ? Option.neverExpires() : Option.expiresAt(value.expires()));
        return store.put(wanted.key(), value.bytes().array(), context, options.toArray(Option[]::new))
                .thenCompose(written -> {
                    unknown = null;
                    unwritten.remove();
                    return unwritten.isEmpty() ? DONE : write(context);
                });
    }
}
