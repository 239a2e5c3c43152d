package io.dynamo.core.node;

import io.dynamo.core.index.Index;
import io.dynamo.core.index.Indexes;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.StoredDigest;
import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.RecordCodec;
import io.dynamo.core.replica.StoredRecord;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies everything that is still readable from a damaged storage engine, and finds the partitions that lose records.
 * Merkle tree digests are recomputed, so that anti-entropy sees which records are missing, and so are index entries.
 *
 * <p>Runs on the thread of {@link StorageEngine#rebuild}.
 */
final class Salvage {

    private final StorageEngine engine;
    private final Indexes indexes;
    private final StorageEngine.Sink sink;
    private final BitSet incomplete = new BitSet();

    private Salvage(StorageEngine engine, Indexes indexes, StorageEngine.Sink sink) {
        this.indexes = indexes;
        this.engine = engine;
        this.sink = sink;
    }

    /**
     * Copies the data of all partitions, and the node's own state.
     *
     * @return the partitions that may have lost records
     * @throws StorageException if the node's own state is damaged, or if anything fails for a reason other than damage
     */
    static BitSet copy(StorageEngine engine, Indexes indexes, int partitions, StorageEngine.Sink sink) {
        try (StorageEngine.Scan scan = engine.scan(KeySpace.META, new byte[0], null)) {
            scan.forEachRemaining(entry -> sink.put(KeySpace.META, entry.getKey(), entry.getValue()));
        }
        Salvage salvage = new Salvage(engine, indexes, sink);
        for (int partition = 0; partition < partitions; partition++) {
            salvage.copyPartition(partition);
        }
        return salvage.incomplete;
    }

    private void copyPartition(int partition) {
        byte[] start = StoredKey.partitionRange(partition);
        byte[] digests = StoredKey.firstDigestKey(partition);
        byte[] end = StoredKey.endOfPartition(partition);
        scan(KeySpace.HINTS, start, end, (key, hint) -> copyHint(StoredKey.parse(key), hint));
        copyRange(KeySpace.WRITE_IDS, start, end);
        copyRange(KeySpace.MERKLE, start, StoredKey.endOfQueues(partition));
        if (!scan(KeySpace.RECORDS, start, end, (key, record) -> copyRecord(StoredKey.parse(key), record))) {
            incomplete.set(partition);
            // A scan cannot get past a damaged block, but the digests list the records after it.
            scan(KeySpace.MERKLE, digests, end, (key, digest) -> copyIfReadable(StoredKey.ofTreeKey(key)));
        }
    }

    private void copyRange(KeySpace space, byte[] from, byte @Nullable [] to) {
        scan(space, from, to, (key, value) -> sink.put(space, key, value));
    }

    /** Passes the entries of a range to the reader, up to the first damage. Returns whether the range was intact. */
    private boolean scan(KeySpace space, byte[] from, byte @Nullable [] to, BiConsumer<byte[], byte[]> reader) {
        try (StorageEngine.Scan scan = engine.scan(space, from, to)) {
            for (Optional<Boolean> more = read(scan::hasNext); more.isPresent(); more = read(scan::hasNext)) {
                if (!more.get()) {
                    return true;
                }
                Map.Entry<byte[], byte[]> entry = scan.next();
                reader.accept(entry.getKey(), entry.getValue());
            }
            return false;
        }
    }

    private void copyHint(StoredKey key, byte[] hint) {
        sink.put(KeySpace.HINTS, key.bytes(), hint);
        read(() -> HintCodec.decode(key, hint)).ifPresent(decoded -> addEntries(key, decoded, /* isOwned= */ false));
    }

    private void addEntries(StoredKey key, StoredRecord record, boolean isOwned) {
        for (Index index : indexes.of(key.store())) {
            index.termsOf(record.set())
                    .forEach(term -> sink.put(KeySpace.MERKLE, index.entry(term, key, isOwned), Index.NOTHING));
        }
    }

    private void copyIfReadable(StoredKey key) {
        read(() -> engine.get(KeySpace.RECORDS, key.bytes())).ifPresent(record -> copyRecord(key, record));
    }

    private void copyRecord(StoredKey key, byte[] bytes) {
        Optional<StoredRecord> record = read(() -> RecordCodec.decode(key, bytes));
        if (record.isEmpty()) {
            incomplete.set(key.partition());
            return;
        }
        sink.put(KeySpace.RECORDS, key.bytes(), bytes);
        addEntries(key, record.get(), /* isOwned= */ true);
        Digest digest = record.get().digest(key);
        if (!digest.equals(Digest.NONE)) {
            sink.put(
                    KeySpace.MERKLE,
                    key.treeKey(),
                    StoredDigest.encode(digest, record.get().set()));
        }
    }

    /** Returns the result of a read; empty if it meets damage. Any other failure ends the salvage. */
    private static <T> Optional<T> read(Supplier<@Nullable T> read) {
        try {
            return Optional.ofNullable(read.get());
        } catch (StorageException e) {
            if (e.isDamage()) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
