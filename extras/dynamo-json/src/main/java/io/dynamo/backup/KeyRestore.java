package io.dynamo.backup;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.ValueException;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.backup.Restore.Effect;
import io.dynamo.internal.operation.DocumentContext;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.spi.internal.RestoreLimits;
import java.time.InstantSource;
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
 * Restores one key from a backup. After a failure, the next attempt resumes where the previous one stopped. Not
 * thread-safe. A <em>document</em> is a CRDT value, whose siblings merge by the timestamps inside them. The steps are:
 *
 * <ol>
 *   <li>Read the key, compare it with the saved values, and decide on the {@link Effect}.
 *   <li>Put each saved sibling, or delete the key. If the saved bytes of a document would not merge correctly, write it
 *       as an update instead ({@link DocumentRestore}).
 *   <li>If {@link #recordSuccess} asks for it, one more attempt checks that no concurrent write has undone the restore.
 * </ol>
 */
final class KeyRestore {
    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);
    private static final Option IN_BULK = RequestOptions.inBulk();
    private static final int OVERHEAD_BYTES = 1024;

    final SavedKey wanted;
    private final Target target;
    private final boolean mayOverwrite;
    private final boolean isDryRun;
    private final Deque<SavedKey.Value> unwritten = new ArrayDeque<>();
    // The context to write with; null while the key has yet to be read.
    private @Nullable Context readContext;
    // The id of a write whose outcome is unknown, which the next write retries; null if there is none.
    private @Nullable WriteId uncertainWriteId;
    private Effect effect = Effect.EQUAL; // until a difference is found
    // Non-null if the key is restored by a document update, rather than by putting the saved bytes.
    private @Nullable DocumentRestore documentRestore;
    // Whether the saved document has timestamps in this cluster's future. Put as bytes, it could hide later changes.
    private boolean isAhead;
    // Whether the key holds the tombstone of a document. A concurrent update carries that document's removals along,
    // and would remove the saved content again if it were put as bytes.
    private boolean isDeletedDocument;
    private boolean isWritten;
    private long foundBytes; // the size of the current document, whose paths documentRestore may retain

    /**
     * The store that a key is restored into.
     *
     * @param store null in a dry run if the store does not exist, since opening would define it
     * @param documents the same store; also null if it does not merge siblings
     *
     */
    record Target(
            @Nullable AsyncStore<byte[]> store,
            @Nullable Documents documents,

            Option readQuorum,
            RestoreLimits limits,
            InstantSource clock) {}

    /**
     * A view of the target store that reads and writes documents.
     *
     * @param majority the number of primary replicas that an update must reach. An update increments counters by their
     *     saved totals, so two restores on opposite sides of a network partition would otherwise double them
     */
    record Documents(AsyncStore<Document> store, int majority) {}

    /** Prepares the restore of a key. If {@code wanted} has no values, the key is deleted. */
    KeyRestore(Target target, SavedKey wanted, boolean mayOverwrite, boolean isDryRun) {
        this.target = target;
        this.wanted = wanted;
        this.mayOverwrite = mayOverwrite;
        this.isDryRun = isDryRun;
    }

    /** Restores the key. An attempt after a successful one reads it again, to see whether the write has survived. */
    CompletableFuture<Effect> attempt() {
        return DONE.thenCompose(start -> resume()).thenApply(ignored -> effect).toCompletableFuture();
    }

    private CompletionStage<Void> resume() {
        if (target.store == null) { // a dry run, and the store does not exist
            return compareAndWrite(List.of(), Context.none());
        }
        if (isWritten) {
            return store().get(wanted.key(), IN_BULK).thenAccept(read -> verify(SavedKey.values(read)));
        }
        return readContext != null
                ? write(readContext)
                : store().get(wanted.key(), target.readQuorum, IN_BULK).thenCompose(read -> {
                    isAhead = target.documents != null
                            && DocumentRestore.merge(wanted.values())
                                    .filter(saved -> TypedStore.isAhead(saved, read))
                                    .isPresent();
                    isDeletedDocument = read.siblings().isEmpty() && read.context() instanceof DocumentContext;
                    if (isDeletedDocument && target.documents != null) {
                        documentRestore = DocumentRestore.merge(wanted.values())
                                .map(saved -> new DocumentRestore())
                                .orElse(null);
                    }
                    return compareAndWrite(SavedKey.values(read), read.context());
                });
    }

    private AsyncStore<byte[]> store() {
        return Objects.requireNonNull(target.store);
    }

    /** Records a successful attempt. Returns whether another attempt must verify that no other write undid it. */
    boolean recordSuccess() {
        boolean isFirst = !isWritten;
        isWritten = true;
        boolean isRecreated = effect == Effect.CREATED && isDeletedDocument;
        return isFirst && !isDryRun && (effect == Effect.REPLACED || effect == Effect.DELETED || isRecreated);
    }

    /** Returns an estimate of the memory that this object holds. */
    long bytes() {
        return OVERHEAD_BYTES + SavedKey.bytes(wanted.values()) + foundBytes;
    }

    /** Returns whether a failure concerns this key alone, and would recur. */
    static boolean isRefusal(@Nullable Throwable failure) {
        return failure instanceof LimitExceededException || failure instanceof IllegalArgumentException;
    }

    /** Records a failed attempt, so that the retry of a write with an unknown outcome creates no second sibling. */
    void recordFailure(DynamoException failure) {
        if (failure.outcome() == Outcome.UNKNOWN) {
            uncertainWriteId = failure.writeId().orElse(uncertainWriteId);
        }
    }

    /** Compares the values found in the cluster with the saved ones, sets the effect, and writes if necessary. */
    private CompletionStage<Void> compareAndWrite(List<SavedKey.Value> found, Context context) {
        // An interrupted restore may leave only some of the siblings. Completing them does not count as overwriting.
        boolean isSubset = wanted.values().containsAll(found);
        if (isSubset && found.size() == wanted.values().size()) {
            return DONE;
        }
        Document saved = isSubset || target.documents == null
                ? null
                : DocumentRestore.merge(wanted.values()).orElse(null);
        Document current = saved == null ? null : DocumentRestore.merge(found).orElse(null);
        // Two documents may differ in their bytes and still have the same content.
        if (saved != null && current != null) {
            documentRestore = new DocumentRestore();
            foundBytes = SavedKey.bytes(found);
            if (!documentRestore.change(current, saved).hasPendingChanges()
                    && Objects.equals(SavedKey.latestExpiry(found), SavedKey.latestExpiry(wanted.values()))) {
                return DONE;
            }
        }
        if (!isSubset && !mayOverwrite) {
            effect = Effect.KEPT;
            return DONE;
        }
        wanted.checkSiblings(target.limits);
        if (isAhead) {
            documentRestore = new DocumentRestore();
        }
        effect = found.isEmpty() ? Effect.CREATED : wanted.values().isEmpty() ? Effect.DELETED : Effect.REPLACED;
        readContext = context;
        unwritten.addAll(wanted.values());
        return isDryRun ? DONE : write(context);
    }

    private void verify(List<SavedKey.Value> found) {
        boolean hasSurvived = documentRestore == null
                ? Set.copyOf(found)
                        .equals(Set.copyOf(wanted.asOf(target.clock.instant()).values()))
                : DocumentRestore.merge(found)
                        .filter(documentRestore::isPreservedIn)
                        .isPresent();
        effect = hasSurvived ? effect : Effect.UNSURE;
    }

    /** Updates the document. Puts the saved bytes instead if it is too large, or the value is no longer a document. */
    private CompletionStage<Void> updateDocument(DocumentRestore restore, Context context, Option... options) {
        Document saved = DocumentRestore.merge(wanted.values()).orElseThrow();
        return Objects.requireNonNull(target.documents)
                .store
                .update(wanted.key(), old -> Optional.of(changeUnlessKept(restore, old, saved)), options)
                .thenCompose(updated -> DONE)
                .exceptionallyCompose(failure -> {
                    if (effect == Effect.KEPT) { // changeUnlessKept has aborted the update
                        return DONE;
                    }
                    Throwable cause = failure.getCause();
                    if (!(cause instanceof LimitExceededException || cause instanceof ValueException)) {
                        return CompletableFuture.failedStage(failure);
                    }
                    if (isAhead) {
                        throw new IllegalArgumentException(
                                "its document is ahead of this cluster's time, and cannot be written as a change: "
                                        + cause);
                    }
                    documentRestore = null;
                    uncertainWriteId = null;
                    return write(context);
                });
    }

    /** Applies the change, but aborts if the key was created since it was read and must not be overwritten. */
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
        List<Option> options = new ArrayList<>(List.of(IN_BULK));
        if (uncertainWriteId != null) {
            options.add(Option.retryOf(uncertainWriteId));
        }
        if (wanted.values().isEmpty()) {
            return store().delete(wanted.key(), context, options.toArray(Option[]::new))
                    .thenCompose(deleted -> DONE);
        }
        if (documentRestore != null) {
            int majority = Objects.requireNonNull(target.documents).majority;
            options.addAll(List.of(SavedKey.expiryOption(wanted.values()), Option.pr(majority), Option.pw(majority)));
            return updateDocument(documentRestore, context, options.toArray(Option[]::new));
        }
        SavedKey.Value value = unwritten.element();
        options.addAll(List.of(SavedKey.expiryOption(List.of(value)), Option.restored()));
        return store().put(wanted.key(), value.bytes().array(), context, options.toArray(Option[]::new))
                .thenCompose(written -> {
                    uncertainWriteId = null;
                    unwritten.remove();
                    return unwritten.isEmpty() ? DONE : write(context);
                });
    }
}
