package io.dynamo.backup;

import io.dynamo.api.Entry;
import io.dynamo.api.Option;
import io.dynamo.internal.store.ScanPosition;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.spi.internal.ByteStore.Page;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Scans a store in several slices (ranges of the ring) at once, with one page request in flight for each. It returns
 * pages from the slices in turn, so restoring the keys in this order spreads the load over the nodes. Not thread-safe.
 */
final class ParallelScan {
    private final TypedStore<byte[]> store;
    private final String prefix;
    // The next position of each unfinished slice, in round-robin order. Request i reads the page at position i.
    private final List<byte[]> positions = new ArrayList<>();
    private final Deque<CompletionStage<Page<Entry<byte[]>>>> requests = new ArrayDeque<>();

    ParallelScan(TypedStore<byte[]> store, String prefix, int wantedSlices) {
        this.store = store;
        this.prefix = prefix;
        int slices = prefix.startsWith("{") ? 1 : wantedSlices; // a group lies in one partition
        for (int slice = 0; slice < slices; slice++) {
            positions.add(ScanPosition.startOf(slice, slices).bytes());
        }
    }

    boolean hasNext() {
        return !positions.isEmpty();
    }

    /** Returns the next page, which may be empty. After a failure, the next call requests the same page again. */
    List<Entry<byte[]>> next(Option... quorum) throws InterruptedIOException {
        while (requests.size() < positions.size()) {
            requests.add(store.scanPage(prefix, positions.get(requests.size()), quorum));
        }
        try {
            Page<Entry<byte[]>> page = Pace.await(store.writer().store.environment(), requests.element());
            var unused = requests.remove();
            positions.remove(0);
            if (page.next().length > 0) {
                positions.add(page.next());
            }
            return page.items();
        } catch (RuntimeException e) {
            requests.clear();
            throw e;
        }
    }
}
