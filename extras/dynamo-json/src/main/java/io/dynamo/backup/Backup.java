package io.dynamo.backup;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Entry;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.internal.Dependency;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.NodeStatus;
import io.dynamo.spi.internal.RestoreLimits;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the stores of a running cluster to one gzipped JSON Lines file, which {@link Restore} reads.
 *
 * <pre>{@code
 * Backup.Summary saved = Backup.of(dynamo).writeTo(Path.of("shop.jsonl.gz"));
 * }</pre>
 *
 * <p>Each key is saved as it was at some moment of the backup, with its siblings and their expiry times. The file has
 * every write that was acknowledged before {@link Summary#completeBefore()}. It is not a point-in-time snapshot. Memory
 * use is independent of the amount of data.
 *
 * <p>Not thread-safe. Writing blocks; an interrupt ends it with {@link InterruptedIOException}.
 */
public final class Backup {
    private static final int SYMBOLIC_LINKS_MAX = 40;

    private final Dynamo dynamo;
    private final Set<String> selectedStores = new TreeSet<>();
    private String prefix = "";
    private boolean mayDegrade;
    private boolean isFullSpeed;
    private Duration maxWait = Duration.ofSeconds(30);
    private Consumer<Progress> listener = progress -> {};

    /**
     * The result of a backup.
     *
     * @param completeBefore the file has every write that was acknowledged before this time, by this machine's clock;
     *     empty if the backup is {@linkplain Backup#degraded() degraded}
     * @param keptFile the new name of the previous file, if {@link Backup#writeTo(Path)} has kept it
     */
    public record Summary(List<String> stores, long keys, Optional<Instant> completeBefore, Optional<Path> keptFile) {
        /** Creates the result of a backup that has kept no previous file. */
        public Summary(List<String> stores, long keys, Optional<Instant> completeBefore) {
            this(stores, keys, completeBefore, Optional.empty());
        }
    }

    private Backup(Dynamo dynamo) {
        this.dynamo = dynamo;
    }

    /** {@return a backup of all stores, through a node or a client} */
    public static Backup of(Dynamo dynamo) {
        Dependency.JACKSON.check(Backup.class);
        return new Backup(Objects.requireNonNull(dynamo, "dynamo"));
    }

    /** Restricts the backup to the given store. Call this method again to include more stores. */
    public Backup store(String name) {
        selectedStores.add(name);
        return this;
    }

    /**
     * Restricts the backup to the keys with a prefix, in each of its stores. The file records the prefix, so an {@linkplain
     * Restore#exact() exact} restore deletes no other key.
     *
     * @throws IllegalArgumentException if the prefix is empty
     * @throws IllegalStateException if another prefix is already selected
     */
    public Backup prefix(String prefix) {
        if (!this.prefix.isEmpty() && !this.prefix.equals(prefix)) {
            throw new IllegalStateException(DynamoException.escape("prefix = " + prefix
                    + "; this backup already has the prefix " + this.prefix + ": call Backup.of once for each prefix"));
        }
        this.prefix = Prefixes.check(prefix);
        return this;
    }

    /**
     * {@return the prefix to which a backup file is restricted; empty if it covers all keys} The file is not verified.
     *
     * @throws IOException if its first line cannot be read
     */
    public static Optional<String> prefixOf(Path file) throws IOException {
        Dependency.JACKSON.check(Backup.class);
        return Optional.of(BackupReader.prefixOf(file)).filter(found -> !found.isEmpty());
    }

    /**
     * {@return the names of the stores that a backup file covers} The file is not verified.
     *
     * @throws IOException if its first line cannot be read
     */
    public static Set<String> storesOf(Path file) throws IOException {
        Dependency.JACKSON.check(Backup.class);
        return BackupReader.storesOf(file);
    }

    /**
     * Allows the backup to proceed while members are down, provided that one primary replica of each key is available.
     * The file may then lack recent writes.
     */
    public Backup degraded() {
        mayDegrade = true;
        return this;
    }

    /** Reads four times as many pages at once, even if that slows other requests. The default is one per node. */
    public Backup fullSpeed() {
        isFullSpeed = true;
        return this;
    }

    /** Sets how long to wait for a member that is down, as during a restart; by default 30 s. */
    public Backup maxWait(Duration limit) {
        maxWait = Pace.checkMaxWait(limit);
        return this;
    }

    /**
     * Sets a progress listener, which is called after each key and each failed attempt, on the thread that runs the
     * operation.
     */
    public Backup onProgress(Consumer<Progress> listener) {
        this.listener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Writes the backup to a file that only its owner may read. It replaces an earlier file only once it is complete
     * and synced to disk. A symbolic link is followed, even if its target does not exist yet.
     *
     * <p>If a store has lost more than a quarter of its keys since the earlier file was written, that file is
     * {@linkplain Summary#keptFile() kept} under another name. Partial files of killed backups are deleted.
     *
     * @throws IllegalArgumentException if this backup has a {@link #prefix}, and the earlier file covers other keys
     * @see #writeTo(OutputStream)
     */
    public Summary writeTo(Path file) throws IOException {
        Path target = file.toAbsolutePath();
        for (int i = 0; i < SYMBOLIC_LINKS_MAX && Files.isSymbolicLink(target); i++) {
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        Path directory = target.getParent();
        if (directory == null
                || !Files.isDirectory(directory)
                || Files.isSymbolicLink(target)
                || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw new IOException(file + "; allowed: a regular file in a directory that exists");
        }
        PreviousBackup.checkReplaceable(target, prefix);
        try (PartialFile part = PartialFile.create(directory)) {
            Run run = new Run();
            Summary saved = run.write(Channels.newOutputStream(part.channel()));
            part.channel().force(true);
            PreviousBackup.checkReplaceable(target, prefix); // another backup may have written it meanwhile
            Optional<Path> kept = PreviousBackup.keepIfNeeded(target, run.keysByStore, run.pace.now());
            Files.move(part.path(), target, StandardCopyOption.ATOMIC_MOVE);
            return new Summary(saved.stores(), saved.keys(), saved.completeBefore(), kept);
        } catch (IOException e) {
            Pace.stopIfInterrupted(); // an interrupt closes the file
            throw e;
        }
    }

    /**
     * Writes the backup to a stream, and leaves it open. The output of a failed backup cannot be restored.
     *
     * @throws UnavailableException if a member stays down or recovering for longer than {@link #maxWait}
     * @throws IllegalArgumentException if the cluster lacks a store that was named
     * @throws IllegalStateException if a store is dropped before it is saved
     */
    public Summary writeTo(OutputStream out) throws IOException {
        return new Run().write(Objects.requireNonNull(out, "out"));
    }

    /** Executes one backup: waits for hinted handoff, and then scans each store into the file. */
    private final class Run {
        private final Pace pace = new Pace(dynamo, maxWait);
        private Optional<Instant> completeBefore = Optional.empty();
        private final Map<String, Long> keysByStore = new TreeMap<>();
        private long savedKeys;
        private long total; // the estimated number of keys; 0 (unknown) if only some keys are saved

        Summary write(OutputStream out) throws IOException {
            ClusterStatus status = awaitHints();
            Map<String, StoreMode> stores = stores(status);
            List<DropCheck> checks = new ArrayList<>();
            stores.forEach((name, mode) -> checks.add(new DropCheck(name, SavedKey.open(dynamo, name, mode))));
            Map<String, List<String>> documentStores = new TreeMap<>();
            stores.keySet().stream()
                    .filter(name -> MembershipMapper.isDocumentStore(status, name))
                    .forEach(name -> documentStores.put(name, MembershipMapper.indexedFields(status, name)));
            BackupWriter writer = new BackupWriter(out, stores, documentStores, prefix);
            if (selectedStores.isEmpty() && prefix.isEmpty()) {
                long copies = status.getNodesList().stream()
                        .mapToLong(node -> node.getEntries())
                        .sum();
                total = copies / copiesPerKey(status);
            }
            for (DropCheck check : checks) {
                // Check before the scan as well, because scanning a dropped store would create it again.
                check.verify("backup");
                save(check.name(), Objects.requireNonNull(stores.get(check.name())), status, writer);
                check.verify("backup");
            }
            Summary summary = new Summary(List.copyOf(stores.keySet()), savedKeys, completeBefore);
            writer.finish(summary);
            return summary;
        }

        /**
         * Waits until the hints from before the backup are delivered, because a scan would miss the hints of an
         * unreachable node (ADR 0049). Sets {@code completeBefore} to the start of the backup, or to the time of the
         * oldest hint if the maximum wait ends first. It stays empty if the hints of some member are unknown.
         */
        private ClusterStatus awaitHints() throws IOException {
            Instant start = pace.now();
            while (true) {
                Instant requestedAt = pace.now();
                ClusterStatus status = pace.status();
                // The members whose hints are unknown: they do not respond, or are still counting the hints on disk.
                List<String> unknown = new ArrayList<>(status.getUnresponsiveList());
                status.getNodesList().stream()
                        .filter(NodeStatus::getCountingHints)
                        .forEach(node -> unknown.add(node.getId()));
                Instant oldest = status.getNodesList().stream()
                        .flatMap(node -> node.getHintsList().stream())
                        .map(hints -> requestedAt.minusMillis(hints.getOldestMillis()))
                        .reduce(start, BinaryOperator.minBy(Comparator.naturalOrder()));
                if (mayDegrade && !status.getUnresponsiveList().isEmpty()) {
                    return status;
                }
                // Stop if no hint is older than the backup, or if the maximum wait is over.
                if ((unknown.isEmpty() && oldest.equals(start)) || !awaitRetry(waitingFor(unknown))) {
                    if (!unknown.isEmpty() && !mayDegrade) {
                        throw failedException("no answer from " + String.join(", ", unknown), /* cause= */ null);
                    }
                    completeBefore =
                            unknown.isEmpty() ? Optional.of(oldest.truncatedTo(ChronoUnit.MILLIS)) : Optional.empty();
                    pace.recordSuccess();
                    return status;
                }
            }
        }

        private static String waitingFor(List<String> members) {
            return members.isEmpty() ? "hints to be handed off" : "member " + String.join(", ", members);
        }

        private Map<String, StoreMode> stores(ClusterStatus status) {
            Map<String, StoreMode> stores = new TreeMap<>();
            status.getNodesList().stream()
                    .flatMap(node -> node.getStoresList().stream())
                    .map(MembershipMapper::toStoreView)
                    .filter(store -> store.mode() != StoreMode.UNDECIDED)
                    .forEach(store -> stores.putIfAbsent(store.name(), store.mode()));
            if (!stores.keySet().containsAll(selectedStores)) {
                throw new IllegalArgumentException(
                        "stores = " + selectedStores + "; the cluster has: " + stores.keySet());
            }
            stores.keySet().removeIf(name -> !selectedStores.isEmpty() && !selectedStores.contains(name));
            return stores;
        }

        /** Scans all primaries of each key. After a failure it resumes with the page that has failed. */
        private void save(String name, StoreMode mode, ClusterStatus status, BackupWriter writer) throws IOException {
            RestoreLimits limits = MembershipMapper.restoreLimits(status);
            // Slices are ranges of the ring that are scanned in parallel. Each keeps N nodes busy, hence the division.
            int slices = Math.max(1, Pace.concurrency(status, isFullSpeed) / copiesPerKey(status));
            ParallelScan scan = new ParallelScan(SavedKey.open(dynamo, name, mode), prefix, slices);
            // A degraded backup lowers the read quorum by one after each quorum failure.
            int skippedReplicas = 0;
            int replicas = 0; // the read quorum; 0 means that it must be computed
            while (scan.hasNext()) {
                List<Entry<byte[]>> page = List.of();
                try {
                    if (replicas == 0) {
                        replicas = Math.max(1, primaryCount(name) - skippedReplicas);
                    }
                    page = scan.next(Option.r(replicas), Option.pr(replicas));
                    pace.recordSuccess();
                } catch (DynamoException | IllegalArgumentException e) { // the latter: N has fallen below the quorum
                    if (mayDegrade && replicas > 1 && e instanceof QuorumException) {
                        skippedReplicas++;
                        completeBefore = Optional.empty();
                    } else if (e instanceof DynamoException && !pace.isTransient(e)) {
                        throw e;
                    } else if (!awaitRetry("the cluster: " + e.getMessage())) {
                        throw failedException(String.valueOf(e.getMessage()), e);
                    }
                    // The membership may have changed, so compute the quorum again.
                    replicas = 0;
                }
                for (Entry<byte[]> entry : page) {
                    writer.write(SavedKey.of(name, entry, limits));
                    keysByStore.merge(name, 1L, Long::sum);
                    listener.accept(new Progress("saving " + name, ++savedKeys, total));
                    pace.recordSuccess();
                }
            }
        }

        private static int copiesPerKey(ClusterStatus status) {
            return Math.min(
                    status.getNodesCount(), status.getMembership().getQuorums(0).getN());
        }

        /**
         * Returns how many primary replicas serve the reads of a key: N, or fewer in a small cluster. While a
         * membership change is still copying data, reads go to the old replicas, and afterwards to the new ones.
         */
        private int primaryCount(String store) {
            ClusterAdmin.Membership now = dynamo.admin().members();
            long nodes = now.moves().isEmpty()
                    ? now.members().size()
                    : now.moves().stream()
                            .flatMap(move ->
                                    (now.phase() == ClusterAdmin.Phase.COPYING ? move.from() : move.to()).stream())
                            .distinct()
                            .count();
            return (int) Math.min(now.quorum(store).n(), nodes);
        }

        private boolean awaitRetry(String awaited) throws InterruptedIOException {
            listener.accept(new Progress("waiting for " + awaited, savedKeys, total));
            return pace.awaitRetry();
        }

        private UnavailableException failedException(String reason, @Nullable RuntimeException cause)
                throws InterruptedIOException {
            return new UnavailableException(
                    "the backup has failed, and must be run again: " + reason
                            + ". " + pace.advice()
                            + (mayDegrade ? "" : ", or ask for a degraded backup, which may lack recent writes"),
                    Outcome.NOT_APPLIED,
                    /* writeId= */ null,
                    cause);
        }
    }
}
