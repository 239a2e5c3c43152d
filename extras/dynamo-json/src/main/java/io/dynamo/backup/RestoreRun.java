package io.dynamo.backup;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Entry;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreView;
import io.dynamo.api.document.Document;
import io.dynamo.backup.Restore.Effect;
import io.dynamo.backup.Restore.Summary;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.bulk.Bulk.Task;
import io.dynamo.internal.bulk.PatientLoad;
import io.dynamo.internal.bulk.Reachability;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.StoreHandle;
import io.dynamo.internal.store.StoreContent;
import io.dynamo.internal.store.Stores;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.spi.internal.Hashes;
import io.dynamo.spi.internal.RestoreLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Executes one restore, in these steps:
 *
 * <ol>
 *   <li>Read the whole file to validate it, and open the target stores.
 *   <li>Read the file again, and run a {@link KeyRestore} for each key as a task of a {@link PatientLoad}.
 *   <li>For an exact restore, delete the keys that are not in the file.
 * </ol>
 *
 * <p>A concurrent update may undo a write that replaces or deletes a value. Such keys stay <em>unverified</em>
 * until {@link #verify} has read them again, which it does whenever they take too much memory, and at the end.
 */
final class RestoreRun {
    private static final int KEYS_PER_NODE = 32;
    private static final int BYTES_PER_NODE = 256 << 10;
    private static final int UNVERIFIED_BYTES = 4 << 20;
    private static final Duration VERIFY_AFTER = Duration.ofMillis(200);
    private static final int PROBLEMS_MAX = 1_000;
    private static final String WRITTEN_AGAIN =
            "it was modified during the restore; check it, or stop its writers and restore it again";

    // The options; see Restore.
    private final Path file;
    private final @Nullable String store;
    private final @Nullable String key;
    private final @Nullable String newName;
    private final boolean mayOverwrite;
    private final boolean isExact;
    private final boolean skipsVerification;
    private final Duration maxWait;
    private final Consumer<Progress> listener;
    private final Consumer<String> problemListener;
    private final int hashesMax;

    private final Dynamo dynamo;
    private final SeekableByteChannel content;
    private final boolean isDryRun;
    private final Pace pace;
    private final Map<Effect, Long> effects = new EnumMap<>(Effect.class);
    // Keyed by the store's name in the file. A dry run omits missing stores, since opening would define them.
    private final Map<String, TypedStore<byte[]>> targets = new TreeMap<>();
    private final Set<String> running = new TreeSet<>();
    // Filled by any thread, and emptied by the restore's own, which alone calls the listeners.
    private final Queue<Runnable> endedAttempts = new ConcurrentLinkedQueue<>();
    private final Map<String, KeyRestore.Documents> documents = new TreeMap<>();

    private final Map<String, KeyRestore> unverified = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final ClusterStatus status;
    private final ClusterAdmin.Membership membership;
    private final RestoreLimits limits;
    private final int concurrency;
    private final long verifyAfterNanos;
    private final CRC32C passChecksum = new CRC32C();
    private String prefix; // empty for all keys; narrowed to the file's own prefix once that is known
    private long firstPassChecksum = -1;
    private long unverifiedBytes;
    private @Nullable UnavailableException lastFailure;
    private long total; // the number of selected keys in the file

    /** Supplies the keys to restore, and then null. */
    private interface Keys {
        @Nullable
        SavedKey next() throws IOException;
    }

    RestoreRun(Restore options, Dynamo dynamo, SeekableByteChannel content, boolean isDryRun) throws IOException {
        this.file = options.file;
        this.store = options.store;
        this.key = options.key;
        this.prefix = Objects.requireNonNullElse(options.prefix, "");
        this.newName = options.newName;
        this.mayOverwrite = options.mayOverwrite;
        this.isExact = options.isExact;
        this.skipsVerification = options.skipsVerification;
        this.maxWait = options.maxWait;
        this.listener = options.listener;
        this.problemListener = options.problemListener;
        this.hashesMax = options.hashesMax;
        this.dynamo = dynamo;
        this.content = content;
        this.isDryRun = isDryRun;
        this.pace = new Pace(dynamo, maxWait);
        this.status = pace.status();
        this.membership = MembershipMapper.toMembership(status.getMembership());
        this.limits = MembershipMapper.restoreLimits(status);
        this.concurrency = Pace.concurrency(status, options.isFullSpeed);
        // A concurrent update needs one round trip to read and one to write, so allow for two slow responses.
        this.verifyAfterNanos = VERIFY_AFTER.toNanos()
                + 2
                        * status.getNodesList().stream()
                                .flatMap(node -> node.getMembersList().stream())
                                .mapToLong(member -> member.getOverdueAfterNanos())
                                .max()
                                .orElse(0);
    }

    Summary restore() throws IOException {
        Optional<Instant> completeBefore = checkFileAndOpenStores();
        List<DropCheck> checks = new ArrayList<>();
        targets.forEach((name, opened) -> checks.add(new DropCheck(targetName(name), opened)));
        try (BackupReader reader = readFromStart()) {
            restoreAll(() -> {
                SavedKey saved = next(reader);
                while (saved != null && skip(saved)) {
                    saved = next(reader);
                }
                return saved;
            });
        }
        long slices = isExact ? total / hashesMax + 1 : 0; // only an exact restore deletes keys
        for (long slice = 0; slice < slices; slice++) {
            deleteKeysNotInFile(slice, slices);
        }
        verify();
        checks.forEach(check -> check.verify("restore"));
        return new Summary(Collections.unmodifiableMap(effects), completeBefore, List.copyOf(problems));
    }

    /** Counts a key that needs no request, because it has expired or is too large. Returns false for any other. */
    private boolean skip(SavedKey saved) {
        Optional<String> excess = saved.excess(limits);
        if (saved.values().isEmpty()) {
            recordEffect(Effect.EXPIRED);
        } else if (excess.isPresent()) {
            reportProblem(Effect.REFUSED, nameOf(saved), excess.get());
            recordEffect(Effect.REFUSED);
        }
        return saved.values().isEmpty() || excess.isPresent();
    }

    private void reportProblem(Effect effect, String name, String problem) {
        String line = effect.name().toLowerCase(Locale.ROOT) + " " + name + ": " + problem;
        problemListener.accept(line);
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(line);
        }
    }

    private BackupReader readFromStart() throws IOException {
        InputStream pass = BackupReader.fromStart(content);
        passChecksum.reset();
        int bytesMax = Math.max(limits.keyBytes(), limits.valueBytes());
        return new BackupReader(file, new CheckedInputStream(pass, passChecksum), skipsVerification, bytesMax);
    }

    /** Returns the next selected key, without its expired values; null at the end of the file. */
    private @Nullable SavedKey next(BackupReader reader) throws IOException {
        for (SavedKey saved = reader.next(); saved != null; saved = reader.next()) {
            boolean isSelected = key == null ? saved.key().startsWith(prefix) : key.equals(saved.key());
            if (isSelected && (store == null || store.equals(saved.store()))) {
                return saved.asOf(pace.now());
            }
        }
        // Shell redirection overwrites the open file in place.
        if (firstPassChecksum >= 0 && firstPassChecksum != passChecksum.getValue()) {
            throw new IOException(file + " was modified during the restore: run it again, from a copy of the backup");
        }
        firstPassChecksum = passChecksum.getValue();
        return null;
    }

    /** Validates the file and opens the stores. Returns the time up to which the backup is complete. */
    private Optional<Instant> checkFileAndOpenStores() throws IOException {
        try (BackupReader reader = readFromStart()) {
            Set<String> withSiblings = new TreeSet<>();
            DocumentFormatCheck formats = new DocumentFormatCheck();
            PlainValueCheck plainValues = new PlainValueCheck();
            for (SavedKey saved = next(reader); saved != null; saved = next(reader)) {
                listener.accept(new Progress("checking the file", ++total, /* total= */ 0));
                if (saved.excess(limits).isPresent()) {
                    continue; // It may have been truncated, and will be refused.
                }
                if (saved.values().size() > 1) {
                    withSiblings.add(saved.store());
                }
                formats.add(saved);
                plainValues.add(saved);
            }
            if (!skipsVerification) {
                formats.verify(file);
            }
            // An unverified file may be several backups in a row. It is never restored exactly.
            prefix = skipsVerification ? prefix : Prefixes.intersect(prefix, reader.prefix());
            if (isExact && reader.completeBefore().isEmpty()) {
                throw new IllegalArgumentException("--exact deletes every key that the file lacks, and " + file
                        + " is a degraded backup, which may lack keys: use --overwrite instead");
            }
            if (store != null && !reader.stores.containsKey(store)) {
                throw new IllegalArgumentException("store = " + store + "; the backup has: " + reader.stores.keySet());
            }
            if (key != null && total == 0) {
                throw new IllegalArgumentException(
                        "key = " + DynamoException.escape(key) + "; the backup has no such key in store " + store);
            }
            reader.stores.keySet().removeIf(name -> store != null && !store.equals(name));
            refuseUnreadableValues(plainValues);
            open(reader.stores, withSiblings);
            reader.documentStores.removeIf(name -> plainValues.hasOtherThan(StoreContent.DOCUMENTS, name));
            declareDocuments(reader.documentStores, reader.indexes);
            return reader.completeBefore();
        }
    }

    /** Keeps an empty store of records protected and indexed until the application opens it in this cluster. */
    private void declareDocuments(Set<String> names, Map<String, List<String>> indexes) {
        targets.forEach((name, target) -> {
            if (!isDryRun && key == null && names.contains(name) && documents.containsKey(name)) {
                target.declareDocuments();
                target.declareIndexes(indexes.getOrDefault(name, List.of()));
            }
        });
    }

    private void refuseUnreadableValues(PlainValueCheck values) throws IOException {
        for (String name : values.stores()) {
            String target = targetName(name);
            StoreContent declared = StoreContent.declaredIn(status, target);
            // A store that had several kinds of value gets them back from its own, unedited backup.
            boolean isOwnBackup = !skipsVerification && target.equals(name);
            boolean isSuspect =
                    !isOwnBackup || (key == null && values.hasOtherThan(declared, name) && !values.has(declared, name));
            StoreContent content = isSuspect ? contentOf(target, declared) : StoreContent.PLAIN;
            if (values.hasOtherThan(content, name)) {
                throw values.refusal(content, name, target);
            }
        }
    }

    private StoreContent contentOf(String name, StoreContent declared) throws IOException {
        if (dynamo.admin().stores().stream()
                .noneMatch(view -> view.name().equals(name) && view.mode() == StoreMode.SIBLINGS)) {
            return StoreContent.PLAIN;
        }
        while (true) {
            try {
                StoreContent result = StoreContent.of(SavedKey.open(dynamo, name, StoreMode.SIBLINGS), () -> declared);
                pace.recordSuccess();
                return result;
            } catch (LimitExceededException e) { // the first entries are too large for this client
                return declared;
            } catch (DynamoException e) {
                reportWaiting();
                if (!pace.isTransient(e) || !pace.awaitRetry()) {
                    throw stoppedException("while it checked whether store " + name + " holds records", e);
                }
            }
        }
    }

    /** Checks that each target store has a known mode that can hold the saved values, and then opens the stores. */
    private void open(Map<String, StoreMode> saved, Set<String> withSiblings) {
        Map<String, StoreMode> defined = dynamo.admin().stores().stream()
                .filter(view -> view.mode() != StoreMode.UNDECIDED)
                .collect(Collectors.toMap(StoreView::name, StoreView::mode));
        saved.forEach((name, mode) -> {
            if (defined.getOrDefault(targetName(name), mode) == StoreMode.UNDECIDED) {
                throw new IllegalArgumentException("neither the file nor the cluster has the mode of store "
                        + targetName(name) + "; begin the file with this line, where MODE is siblings or lww: "
                        + "{\"format\":\"dynamo-backup\",\"version\":1,\"stores\":{\"" + name + "\":\"MODE\"}}");
            }
        });
        for (String name : withSiblings) {
            if (defined.getOrDefault(targetName(name), saved.get(name)) == StoreMode.LWW) {
                throw new IllegalArgumentException("store " + targetName(name) + " has the mode lww, and would lose"
                        + " siblings that the backup has; restore into a store with another name");
            }
        }
        saved.forEach((name, mode) -> {
            if (!isDryRun || defined.containsKey(targetName(name))) {
                TypedStore<byte[]> opened =
                        SavedKey.open(dynamo, targetName(name), defined.getOrDefault(targetName(name), mode));
                targets.put(name, opened);

                if (defined.getOrDefault(targetName(name), mode) == StoreMode.SIBLINGS) {
                    documents.put(name, openDocuments(targetName(name)));
                }
            }
        });
    }

    private KeyRestore.Documents openDocuments(String name) {
        Store<Document> opened = TypedStore.of(dynamo.store(name, Stores.RESTORED_DOCUMENTS, Document.RECONCILER));
        int replicas = dynamo.admin().stores().stream()
                .filter(view -> view.name().equals(name))
                .mapToInt(StoreView::n)
                .findAny()
                .orElse(1);
        int members = dynamo.admin().members().members().size();
        return new KeyRestore.Documents(opened.async(), Math.min(replicas, members) / 2 + 1);
    }

    /** An exact restore reads enough primaries to overlap every write quorum, whatever the store's R is. */
    private Option readQuorum(String name) {
        if (!isExact) {
            return RequestOptions.needingPrimary();
        }
        var quorum = membership.quorum(targetName(name));
        int primaries = Math.min(quorum.n(), membership.members().size());
        return Option.pr(Math.max(1, primaries - quorum.w() + 1));
    }

    private String targetName(String name) {
        return newName == null ? name : newName;
    }

    private String nameOf(SavedKey saved) {
        return targetName(saved.store()) + "/" + saved.key();
    }

    /** Restores keys, and pauses for a verification whenever the next one has to wait for it. */
    private void restoreAll(Keys keys) throws IOException {
        var tasks = new Iterator<Task>() {
            @Nullable
            SavedKey ahead = keys.next();

            boolean isTaken;

            @Override
            public boolean hasNext() {
                try {
                    ahead = isTaken ? keys.next() : ahead;
                    isTaken = false;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                // A file may list a key twice. The first entry must then be finished before the second starts.
                return ahead != null
                        && !running.contains(nameOf(ahead))
                        && !unverified.containsKey(nameOf(ahead))
                        && unverifiedBytes < UNVERIFIED_BYTES;
            }

            @Override
            public Task next() {
                isTaken = true;
                return task(prepare(Objects.requireNonNull(ahead)));
            }
        };
        load(tasks);
        while (tasks.ahead != null) {
            verify();
            load(tasks);
        }
    }

    private KeyRestore prepare(SavedKey saved) {
        Store<byte[]> target = targets.get(saved.store());
        var into = new KeyRestore.Target(
                target == null ? null : target.async(),
                documents.get(saved.store()),
                readQuorum(saved.store()),
                limits,
                pace::now);
        return new KeyRestore(into, saved, mayOverwrite, isDryRun);
    }

    /** Waits for concurrent updates that may have read the old values, and then rereads the unverified keys. */
    private void verify() throws IOException {
        if (!unverified.isEmpty()) {
            pace.sleep(verifyAfterNanos);
            load(List.copyOf(unverified.values()).stream().map(this::task).iterator());
        }
        unverifiedBytes = 0;
    }

    private void load(Iterator<Task> tasks) throws IOException {
        var load = new PatientLoad(
                pace.environment,
                targets.values().stream()
                        .<StoreHandle<?>>map(target -> target.writer().store)
                        .toList(),
                maxWait,
                concurrency * KEYS_PER_NODE,
                (long) concurrency * BYTES_PER_NODE);
        lastFailure = null;
        try {
            Optional<DynamoException> failure = load.run(tasks, () -> {
                for (Runnable ended = endedAttempts.poll(); ended != null; ended = endedAttempts.poll()) {
                    ended.run();
                }
            });
            Pace.stopIfInterrupted();
            if (failure.isPresent()) {
                throw lastFailure != null ? lastFailure : stoppedException("early", failure.get());
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException("interrupted");
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    /** Makes the task of a key. It fails only if another attempt may succeed. */
    private Task task(KeyRestore restore) {
        running.add(nameOf(restore.wanted));
        return new Task(
                nameOf(restore.wanted),
                _ -> restore.attempt()
                        .thenAccept(effect -> endedAttempts.add(
                                () -> finish(restore, effect, effect == Effect.UNSURE ? WRITTEN_AGAIN : null)))
                        .exceptionally(failure -> onFailure(restore, failure)),
                (int) Math.min(Integer.MAX_VALUE - 1, SavedKey.bytes(restore.wanted.values())));
    }

    private @Nullable Void onFailure(KeyRestore restore, Throwable thrown) {
        Throwable cause = Failures.unwrap(thrown);
        if (cause instanceof DynamoException failure && pace.isTransient(failure)) {
            recordRetry(restore, failure);
            throw failure;
        }
        endedAttempts.add(() -> {
            if (!KeyRestore.isRefusal(cause) || isCausedByLowerN(cause)) {
                throw stoppedException("at " + nameOf(restore.wanted), cause);
            }
            finish(restore, Effect.REFUSED, String.valueOf(cause.getMessage()));
        });
        return null;
    }

    private void recordRetry(KeyRestore restore, DynamoException failure) {
        restore.recordFailure(failure);
        endedAttempts.add(() -> {
            lastFailure = stoppedException("at " + nameOf(restore.wanted), failure);
            reportWaiting();
        });
    }

    /** Either counts the effect on a key, or queues the key for verification. */
    private void finish(KeyRestore restore, Effect effect, @Nullable String problem) {
        String name = nameOf(restore.wanted);
        running.remove(name);
        unverified.remove(name);
        if (problem != null) {
            reportProblem(effect, name, problem);
        } else if (restore.recordSuccess()) {
            unverified.put(name, restore);
            unverifiedBytes += restore.bytes();
            listener.accept(new Progress("restoring", doneCount(), total));
            return;
        }
        recordEffect(effect);
    }

    /**
     * Returns whether a request may have failed because N fell below a quorum computed at the start. N may have
     * been raised again since, so any change of the cluster counts.
     */
    private boolean isCausedByLowerN(Throwable failure) {
        return failure instanceof IllegalArgumentException
                && dynamo.admin().members().number() != membership.number();
    }

    /** Deletes keys that are not in the file. Handles one slice of the hash space at a time, to bound memory. */
    private void deleteKeysNotInFile(long slice, long slices) throws IOException {
        MessageDigest digest = Hashes.sha256();
        LongStream.Builder inFile = LongStream.builder();
        try (BackupReader reader = readFromStart()) {
            for (SavedKey saved = next(reader); saved != null; saved = next(reader)) {
                long hash = hash(digest, saved.store(), saved.key());
                if (Math.floorMod(hash, slices) == slice && !saved.values().isEmpty()) {
                    inFile.add(hash);
                }
            }
        }
        long[] kept = inFile.build().sorted().toArray();
        for (Map.Entry<String, TypedStore<byte[]>> target : targets.entrySet()) {
            var _ = awaitWriteQuorums(target.getKey());
            // A listing may have missed keys if members were unreachable at its end. A dry run would count keys twice.
            do {
                deleteListedKeys(target.getKey(), target.getValue(), found -> {
                    long hash = hash(digest, target.getKey(), found);
                    return Math.floorMod(hash, slices) == slice && Arrays.binarySearch(kept, hash) < 0;
                });
            } while (!isDryRun && awaitWriteQuorums(target.getKey()));
        }
    }

    private void deleteListedKeys(String name, Store<byte[]> target, Predicate<String> isSurplus) throws IOException {
        try (Stream<String> keys = listKeys(target, readQuorum(name))) {
            Iterator<String> listed = keys.iterator();
            restoreAll(() -> {
                while (listed.hasNext()) {
                    Pace.stopIfInterrupted();
                    String found = listed.next();
                    if (isSurplus.test(found)) {
                        return new SavedKey(name, found, List.of()); // no values means delete
                    }
                }
                return null;
            });
        } catch (QuorumException | OverloadedException | IllegalArgumentException e) { // or N was lowered
            throw stoppedException("while it listed the keys", e);
        }
    }

    /** Waits until a listing can find every key. Returns whether it had to wait. */
    private boolean awaitWriteQuorums(String name) throws IOException {
        for (boolean hasWaited = false; ; hasWaited = true) {
            try {
                var _ = Reachability.check(pace.status(), "listing", targetName(name));
                pace.recordSuccess();
                return hasWaited;
            } catch (DynamoException e) {
                reportWaiting();
                if (!pace.isTransient(e) || !pace.awaitRetry()) {
                    throw stoppedException("while it listed the keys", e);
                }
            }
        }
    }

    private Stream<String> listKeys(Store<byte[]> target, Option quorum) {
        return prefix.isEmpty()
                ? target.keys(quorum)
                : target.scan(prefix, quorum).map(Entry::key);
    }

    private static long hash(MessageDigest digest, String store, String key) {
        return ByteBuffer.wrap(digest.digest((store + "/" + key).getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    private void recordEffect(Effect effect) {
        effects.merge(effect, 1L, Long::sum);
        listener.accept(new Progress(isDryRun ? "comparing" : "restoring", doneCount(), total));
    }

    private long doneCount() {
        return effects.values().stream().mapToLong(Long::longValue).sum() + unverified.size();
    }

    private void reportWaiting() {
        listener.accept(new Progress("waiting for the cluster", doneCount(), total));
    }

    private UnavailableException stoppedException(String where, Throwable cause) {
        return new UnavailableException(
                "the restore has stopped " + where + ": " + cause.getMessage()
                        + ". Once that is fixed, run it again: it skips what is done",
                isDryRun ? Outcome.NOT_APPLIED : Outcome.UNKNOWN,
                /* writeId= */ null,
                cause);
    }
}
