package io.dynamo.core.coordinator;

import io.dynamo.core.index.Index;
import io.dynamo.core.merkle.StoredDigest;
import io.dynamo.core.peer.LaneServices;
import io.dynamo.core.replica.RecordCodec;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.runtime.TimeSlice;
import io.dynamo.core.versioning.StoredDocuments;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CandidatesResponse;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest.Detail;
import io.dynamo.core.wire.ReplicaProtocol.ScanResponse;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a scan from the records of this node. A page is bounded by the number of records that it visits,
 * tombstones included, by their bytes, and by a {@link TimeSlice}.
 *
 * <p>It merges two sorted sources: the storage engine, and the {@linkplain Replica staged} records. A staged record
 * replaces the stored one. The page is returned only once its staged records are committed, so that it shows nothing
 * that may still be lost.
 *
 * <p>A fallback answers with its hints. Like staged records, they are loaded one by one.
 *
 * <p>A scan for values reads the records in key order. Other scans read the smaller entries of the Merkle tree, in tree
 * order, and load a record only if its versions are needed.
 */
public final class LocalPage {

    /** The maximum number of records in a page. It is small because reading a page blocks other requests. */
    public static final int RECORDS_MAX = 256;

    /** A page ends with the record that brings it to this size. */
    public static final int BYTES_MAX = 256 << 10;

    private final LaneServices services;
    private final ScanRequest request;
    private final List<ScanResponse.Entry> entries = new ArrayList<>();
    private final Answer answer;
    private long bytes;
    private boolean more;
    // The staged records that are not durable yet, plus one until the page is read.
    private int pending = 1;
    private @Nullable StorageException lastFailure;

    /** Receives a page, or the failure: exactly one of the two is not null. */
    @FunctionalInterface
    public interface Answer {
        void answer(@Nullable ScanResponse page, @Nullable StorageException failure);
    }

    private LocalPage(LaneServices services, ScanRequest request, Answer answer) {
        this.answer = answer;
        this.services = services;
        this.request = request;
    }

    static void read(LaneServices services, ScanRequest request, Answer answer) {
        LocalPage page = new LocalPage(services, request, answer);
        try {
            page.read();
        } catch (StorageException e) {
            page.lastFailure = e;
        }
        page.countDown(/* failure= */ null);
    }

    private static int recordsMax(ScanRequest request) {
        return request.recordsMax() > 0 ? Math.min(request.recordsMax(), RECORDS_MAX) : RECORDS_MAX;
    }

    /**
     * Answers a query from this node's index, for all partitions.
     *
     * @return an empty page of a scan if the index is not complete
     * @throws StorageException if the index cannot be read
     */
    public static Message.Response candidates(NodeServices node, ScanRequest request) {
        BitSet lost = new BitSet();
        if (node.recovery().isAfterLoss()) {
            IntStream.range(0, node.partitions())
                    .filter(node.recovery()::hasLost)
                    .forEach(lost::set);
        }
        byte[] after = Index.position(request.partition(), request.after());
        // One position beyond the page shows that more follow.
        var found = node.indexes().read(request.store(), request.query().orElseThrow(), after, recordsMax(request) + 1);
        if (found.isEmpty()) {
            return new ScanResponse(List.of(), /* more= */ true);
        }
        List<byte[]> page = new ArrayList<>();
        long bytes = 0;
        for (byte[] position : found.get()) {
            if (page.size() < recordsMax(request) && bytes < BYTES_MAX) {
                page.add(position);
                bytes += position.length;
            }
        }
        return new CandidatesResponse(page, page.size() < found.get().size(), lost);
    }

    /** Returns the engine's key under which a scan finds a record. Pages are sorted by it. */
    static byte[] sortKey(ScanRequest request, byte[] key) {
        byte[] stored = StoredKey.engineKey(request.store(), request.partition(), key);
        return request.detail() == Detail.VALUES
                ? stored
                : StoredKey.parse(stored).treeKey();
    }

    private void read() {
        byte[] range = StoredKey.engineKey(request.store(), request.partition(), request.prefix());
        byte[] next = request.after().length == 0 ? range : StoredKey.after(sortKey(request, request.after()));
        byte[] from = Arrays.compareUnsigned(next, range) > 0 ? next : range;
        byte[] to = StoredKey.endOf(range);
        NavigableMap<byte[], StoredKey> staged = stagedKeysIn(from, to);
        boolean isPrimary = services.replica().owns(StoredKey.parse(range));
        if (!isPrimary) {
            addHintKeys(staged, request.detail() == Detail.VALUES ? from : range, from, to);
        }
        KeySpace space = request.detail() == Detail.VALUES ? KeySpace.RECORDS : KeySpace.MERKLE;
        try (StorageEngine.Scan scan = services.engine().scan(space, from, to)) {
            Map.Entry<byte[], byte[]> stored = isPrimary && scan.hasNext() ? scan.next() : null;
            TimeSlice slice = services.startSlice();
            while ((stored != null || !staged.isEmpty())
                    && entries.size() < recordsMax(request)
                    && bytes < BYTES_MAX
                    && slice.hasTime()) {
                // Negative if the stored record is next, positive if the staged one is, and 0 if they have the same
                // key.
                int order = stored == null
                        ? 1
                        : staged.isEmpty() ? -1 : Arrays.compareUnsigned(stored.getKey(), staged.firstKey());
                if (stored != null && order < 0) {
                    addStored(stored.getKey(), stored.getValue());
                } else {
                    addStaged(staged.pollFirstEntry().getValue());
                }
                // A read-ahead has a size limit, shareBytes. A larger page is withheld: no entries, and more = true.
                if (request.shareBytes() > 0 && bytes > request.shareBytes()) {
                    entries.clear();
                    more = true;
                    return;
                }
                if (order <= 0) {
                    stored = scan.hasNext() ? scan.next() : null;
                }
            }
            more = stored != null || !staged.isEmpty();
        }
    }

    private NavigableMap<byte[], StoredKey> stagedKeysIn(byte[] from, byte[] to) {
        NavigableMap<byte[], StoredKey> staged = new TreeMap<>(Arrays::compareUnsigned);
        for (StoredKey key : services.replica().stagedKeys()) {
            byte[] engineKey = sortKey(key);
            if (Arrays.compareUnsigned(from, engineKey) <= 0 && Arrays.compareUnsigned(engineKey, to) < 0) {
                staged.put(engineKey, key);
            }
        }
        return staged;
    }

    /** Adds the keys of the next hints. Hints are stored in key order, so a scan in tree order has to visit all of them. */
    private void addHintKeys(NavigableMap<byte[], StoredKey> keys, byte[] start, byte[] from, byte[] to) {
        try (StorageEngine.Scan hints = services.engine().scan(KeySpace.HINTS, start, to)) {
            for (int count = 0;
                    hints.hasNext() && (count <= RECORDS_MAX || request.detail() != Detail.VALUES);
                    count++) {
                StoredKey key = StoredKey.parse(hints.next().getKey());
                if (Arrays.compareUnsigned(from, sortKey(key)) <= 0) {
                    keys.put(sortKey(key), key);
                }
                // One key beyond the page shows that more follow.
                if (keys.size() > RECORDS_MAX + 1) {
                    keys.pollLastEntry();
                }
            }
        }
    }

    private byte[] sortKey(StoredKey key) {
        return request.detail() == Detail.VALUES ? key.bytes() : key.treeKey();
    }

    private void addStored(byte[] engineKey, byte[] value) {
        if (request.detail() == Detail.VALUES) {
            StoredKey key = StoredKey.parse(engineKey);
            add(key, RecordCodec.decode(key, value).set());
            return;
        }
        StoredKey key = StoredKey.ofTreeKey(engineKey);
        if (request.detail() == Detail.KEYS
                && StoredDigest.hasOnlyValues(value, services.node().clock().earliestMillis())) {
            // No version is deleted or expired, so the key is listed without loading its record.
            entries.add(new ScanResponse.Entry(key.key(), Optional.empty()));
            bytes += engineKey.length;
        } else {
            add(key, services.replica().loadUncached(key).set());
        }
    }

    private void addStaged(StoredKey key) {
        add(key, services.replica().loadUncached(key).set());
        pending++;
        services.replica().readUncached(key, (set, failure) -> countDown(failure));
    }

    private void add(StoredKey key, VersionSet set) {
        // Only the merge of its documents shows whether a key exists.
        boolean needsValues = request.detail() == Detail.VALUES || StoredDocuments.isAnyIn(set);
        entries.add(new ScanResponse.Entry(key.key(), Optional.of(needsValues ? set : set.withoutValues())));
        bytes += key.bytes().length + set.encodedBytes();
    }

    private void countDown(@Nullable StorageException failure) {
        lastFailure = failure == null ? lastFailure : failure;
        if (--pending == 0) {
            answer.answer(lastFailure == null ? new ScanResponse(entries, more) : null, lastFailure);
        }
    }
}
