package io.dynamo.backup;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Expiry;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.ValueException;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.RestoreLimits;
import io.dynamo.api.document.Document;
import io.dynamo.backup.Restore.Effect;
import io.dynamo.internal.operation.DocumentContext;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.internal.update.BatchWriter;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads one key and, if need be, writes it. After a failure, the next attempt resumes where it stopped. Thread: one at
 * a time.
 */
final class KeyRestore {
    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);
    private static final int OVERHEAD_BYTES = 1024;

    final SavedKey wanted;
    private final Target target;
    private final boolean mayOverwrite;
    private final boolean isDryRun;
    private final Deque<SavedKey.Value> unwritten = new ArrayDeque<>();
    private @Nullable Context seen;
    private @Nullable WriteId unknown;
    private Effect effect = Effect.EQUAL;
    private @Nullable DocumentRestore change;
    // The saved bytes would claim to have seen changes that this cluster has yet to make (ADR 0049).
    private boolean isAhead;
    // A concurrent update repeats the delete that it has read, which would remove the saved bytes again.
    private boolean isDeletedDocument;
    private boolean isWritten;
    private boolean hasTriedBatch;
    private long foundBytes;

    /**
     * The store that a key goes into.
     *
     * @param store null in a dry run if the cluster lacks it, since opening would define it
     * @param documents the same store; also null if it does not merge siblings
     * @param batches writes to the same store; null in a dry run
     */
    record Target(
            @Nullable AsyncStore<byte[]> store,
            @Nullable Documents documents,
            @Nullable BatchWriter<byte[]> batches,
            RestoreLimits limits) {}

    /**
     * A store as documents.
     *
     * @param majority more than half of the primary replicas of a key. A change adds the saved sums, so two restores that do
     *     not see each other, as on both sides of a network partition, would double them
     */
    record Documents(AsyncStore<Document> store, int majority) {}

    /** Without values, the key is deleted. */
    KeyRestore(Target target, SavedKey wanted, boolean mayOverwrite, boolean isDryRun) {
        this.target = target;
        this.wanted = wanted;
        this.mayOverwrite = mayOverwrite;
        this.isDryRun = isDryRun;
    }

    /** Restores the key. An attempt after a successful one reads it again, to see whether the write has survived. */
    CompletableFuture<Effect> attempt() {
        return DONE.thenCompose(start -> next()).thenApply(ignored -> effect).toCompletableFuture();
    }

    private CompletionStage<Void> next() {
        if (target.store == null) {
            return decide(List.of(), Context.none());
        }
        if (isWritten) {
            return store().get(wanted.key()).thenAccept(read -> verify(SavedKey.values(read)));
        }
        if (!hasTriedBatch && target.batches != null && wanted.values().size() == 1) {
            hasTriedBatch = true;
            return createInBatch(target.batches);
        }
        return seen != null
                ? write(seen)
                : store().get(wanted.key(), RequestOptions.needingPrimary()).thenCompose(read -> {
                    isAhead = target.documents != null
                            && DocumentRestore.merge(wanted.values())
                                    .filter(saved -> TypedStore.isAhead(saved, read))
                                    .isPresent();
                    isDeletedDocument = read.siblings().isEmpty() && read.context() instanceof DocumentContext;
                    if (isDeletedDocument && target.documents != null) {
                        change = DocumentRestore.merge(wanted.values())
                                .map(saved -> new DocumentRestore())
                                .orElse(null);
                    }
                    return decide(SavedKey.values(read), read.context());
                });
    }

    /** Writes the key in a batch if it has no record, and continues with single requests otherwise (ADR 0060). */
    private CompletionStage<Void> createInBatch(BatchWriter<byte[]> batches) {
        SavedKey.Value value = wanted.values().get(0);
        Expiry expiry =
                RequestOptions.of(Verb.PUT, SavedKey.expiry(wanted.values())).expiry();
        Optional<CompletableFuture<Boolean>> batched =
                batches.put(wanted.key(), value.bytes().array(), expiry, head -> {
                    seen = head.context();
                    return !head.hasRecord()
                            && DocumentRestore.merge(wanted.values())
                                    .filter(saved -> batches.isAhead(saved, head))
                                    .isEmpty();
                });
        if (batched.isEmpty()) {
            return next();
        }
        return batched.get()
                .handle((isStored, failure) -> {
                    if (failure == null && !isStored) {
                        seen = null;
                        return next();
                    }
                    effect = Effect.CREATED;
                    if (failure == null) {
                        return DONE;
                    }
                    failed((DynamoException) failure);
                    unwritten.add(value);
                    return next();
                })
                .thenCompose(rest -> rest);
    }

    private AsyncStore<byte[]> store() {
        return Objects.requireNonNull(target.store);
    }

    /** Notes a successful attempt, and returns whether another attempt has to verify that no other write undid it. */
    boolean succeeded() {
        boolean isFirst = !isWritten;
        isWritten = true;
        boolean isRecreated = effect == Effect.CREATED && isDeletedDocument;
        return isFirst && !isDryRun && (effect == Effect.REPLACED || effect == Effect.DELETED || isRecreated);
    }

    /** Returns about how much memory this object holds. */
    long bytes() {
        return OVERHEAD_BYTES + SavedKey.bytes(wanted.values()) + foundBytes;
    }

    /** Returns whether a failure concerns this key alone, and would recur. */
    static boolean isRefusal(@Nullable Throwable failure) {
        return failure instanceof LimitExceededException || failure instanceof IllegalArgumentException;
    }

    /** Notes a failed attempt, so that a write that may have been applied does not become its own sibling. */
    void failed(DynamoException failure) {
        if (failure.outcome() == Outcome.UNKNOWN) {
            unknown = failure.writeId().orElse(unknown);
        }
    }

    private CompletionStage<Void> decide(List<SavedKey.Value> found, Context context) {
        // An interrupted restore may leave a key with only some of its siblings.
        boolean isPart = wanted.values().containsAll(found);
        if (isPart && found.size() == wanted.values().size()) {
            return DONE;
        }
        Document saved = isPart || target.documents == null
                ? null
                : DocumentRestore.merge(wanted.values()).orElse(null);
        Document current = saved == null ? null : DocumentRestore.merge(found).orElse(null);
        if (saved != null && current != null) {
            change = new DocumentRestore();
            foundBytes = SavedKey.bytes(found);
            if (!change.change(current, saved).hasPendingChanges()
                    && Objects.equals(SavedKey.end(found), SavedKey.end(wanted.values()))) {
                return DONE;
            }
        }
        if (!isPart && !mayOverwrite) {
            effect = Effect.KEPT;
            return DONE;
        }
        wanted.check(target.limits);
        if (isAhead) {
            change = new DocumentRestore();
        }
        effect = found.isEmpty() ? Effect.CREATED : wanted.values().isEmpty() ? Effect.DELETED : Effect.REPLACED;
        seen = context;
        unwritten.addAll(wanted.values());
        return isDryRun ? DONE : write(context);
    }

    private void verify(List<SavedKey.Value> found) {
        boolean holds = change == null
                ? Set.copyOf(found).equals(Set.copyOf(wanted.at(Instant.now()).values()))
                : DocumentRestore.merge(found).filter(change::holdsIn).isPresent();
        effect = holds ? effect : Effect.UNSURE;
    }

    /** Writes the saved bytes instead if the changed document is too large, or the key has ceased to be a document. */
    private CompletionStage<Void> update(DocumentRestore restore, Context context, Option... options) {
        Document saved = DocumentRestore.merge(wanted.values()).orElseThrow();
        return Objects.requireNonNull(target.documents)
                .store
                .update(wanted.key(), old -> Optional.of(changeUnlessKept(restore, old, saved)), options)
                .thenCompose(updated -> DONE)
                .exceptionallyCompose(failure -> {
                    if (effect == Effect.KEPT) {
                        return DONE;
                    }
                    if (!isRefusal(failure.getCause()) && !(failure.getCause() instanceof ValueException)) {
                        return CompletableFuture.failedStage(failure);
                    }
                    if (isAhead) {
                        throw new IllegalArgumentException(
                                "its document is ahead of this cluster's time, and cannot be written as a change: "
                                        + failure.getCause());
                    }
                    change = null;
                    unknown = null;
                    return write(context);
                });
    }

    /** Aborts the update if the application has created the key since it was read, unless the restore may overwrite it. */
    private Document changeUnlessKept(DocumentRestore restore, Optional<Document> current, Document saved) {
        Document changed = restore.change(current.orElse(Document.EMPTY), saved);
        if (effect == Effect.CREATED && !mayOverwrite && current.isPresent() && changed.hasPendingChanges()) {
            effect = Effect.KEPT;
            throw new IllegalStateException("the key has been created meanwhile");
        }
        return changed;
    }

    /** Writes each value with the same context, so that they replace what was read, but not each other. */
    private CompletionStage<Void> write(Context context) {
        List<Option> options = new ArrayList<>();
        if (unknown != null) {
            options.add(Option.retryOf(unknown));
        }
        if (wanted.values().isEmpty()) {
            return store().delete(wanted.key(), context, options.toArray(Option[]::new))
                    .thenCompose(deleted -> DONE);
        }
        if (change != null) {
            int majority = Objects.requireNonNull(target.documents).majority;
            options.addAll(List.of(SavedKey.expiry(wanted.values()), Option.pr(majority), Option.pw(majority)));
            return update(change, context, options.toArray(Option[]::new));
        }
        SavedKey.Value value = unwritten.element();
        options.addAll(List.of(SavedKey.expiry(List.of(value)), Option.restored()));
        return store().put(wanted.key(), value.bytes().array(), context, options.toArray(Option[]::new))
                .thenCompose(written -> {
                    unknown = null;
                    unwritten.remove();
                    return unwritten.isEmpty() ? DONE : write(context);
                });
    }
}
