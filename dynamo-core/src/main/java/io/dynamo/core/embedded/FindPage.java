package io.dynamo.core.embedded;

import io.dynamo.api.RequestOptions;
import io.dynamo.core.coordinator.LocalPage;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.index.Index;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.wire.ReplicaProtocol.CandidatesResponse;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.internal.store.ScanPosition;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Head;
import io.dynamo.spi.internal.ByteStore.Page;
import io.dynamo.spi.internal.ByteStore.Scanned;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.FieldQuery;
import io.dynamo.spi.internal.IndexTerms;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Assembles one page of a look-up by field (ADR 0079): it asks the indexes for candidates, and reads those. If an index is
 * not complete, it filters a page of a scan instead. Both visit the keys in the same order, so each page may do either.
 *
 * <p>The window of the {@link ScanPosition} is the number of candidates to read for the next page.
 */
final class FindPage {
    private static final int FIRST_CANDIDATES = 16;
    private static final int GROWTH = 4;
    private static final byte[] NONE = {};

    private final NodeCore node;
    private final String name;
    private final ByteStore store;
    private final FieldQuery query;
    private final RequestOptions options;
    // A get would also count fallbacks, and so could miss a record for which a scan fails.
    private final RequestOptions ofPrimaries;
    private final ReadPlan plan;
    private final long deadlineNanos;

    FindPage(NodeCore node, String name, ByteStore store, FieldQuery query, RequestOptions options, ReadPlan plan) {
        this.node = node;
        this.name = name;
        this.store = store;
        this.query = query;
        this.options = options;
        this.plan = plan;
        int members = node.routing().preferenceList(0).length;
        var read = new RequestOptions.Builder(RequestOptions.Verb.GET).pr(Math.min(plan.r(), members));
        if (options.r() != null) {
            read.r(options.r());
        }
        this.ofPrimaries = (options.askAll() ? read.askAll() : read).build();
        this.deadlineNanos = node.runtime().nanoTime() + plan.timeoutNanos();
    }

    /** Reads the page at a position, which is empty for the first one. For {@code declares}, see {@link ByteStore#find}. */
    CompletableFuture<Page<Scanned>> read(byte[] position, boolean declares) {
        if (declares && !node.services().stores().of(name).indexes().containsKey(query.field())) {
            store.declareIndexes(List.of(query.field()));
        }
        byte[] after = options.after().getBytes(StandardCharsets.UTF_8);
        ScanPosition start = position.length > 0
                ? ScanPosition.parse(position, node.services().partitions())
                : positionAfter(after, /* window= */ 0);
        if (start.slices() > 1) {
            return scan(position);
        }
        int limit = start.window() == 0 ? FIRST_CANDIDATES : Math.min(start.window(), LocalPage.RECORDS_MAX);
        // A node that does not know queries takes this for a scan, and withholds its page because of the tiny share.
        ScanRequest request = new ScanRequest(
                name,
                start.finished(),
                NONE,
                start.after(),
                ScanRequest.Detail.KEYS,
                /* shareBytes= */ 1,
                limit,
                Optional.of(query));
        return node.requests()
                .lookUp(request, plan)
                .thenComposeAsync(
                        found -> found.map(this::readCandidates).orElseGet(() -> scan(position)),
                        node.runtime().answers());
    }

    private ScanPosition positionAfter(byte[] key, int window) {
        int partition =
                key.length == 0 ? 0 : node.services().storedKeyOf(name, key).partition();
        return new ScanPosition(/* slice= */ 0, /* slices= */ 1, partition, window, key);
    }

    private long leftNanos() {
        return Math.max(1, deadlineNanos - node.runtime().nanoTime());
    }

    private CompletableFuture<Page<Scanned>> scan(byte[] position) {
        Set<Long> terms = query.terms();
        return store.scan("", position, options, leftNanos())
                .thenApply(page -> new Page<>(
                        page.items().stream()
                                .filter(entry -> mayMatch(entry.read(), terms))
                                .toList(),
                        page.next()));
    }

    private boolean mayMatch(Siblings read, Set<Long> terms) {
        return (query.includesAbsent() && !read.tombstoneMetadata().isEmpty())
                || read.values().stream()
                        .anyMatch(
                                sibling -> !Collections.disjoint(terms, IndexTerms.of(sibling.value(), query.field())));
    }

    private CompletableFuture<Page<Scanned>> readCandidates(CandidatesResponse found) {
        List<String> keys = found.positions().stream()
                .map(position -> new String(Index.keyAt(position), StandardCharsets.UTF_8))
                .toList();
        CompletableFuture<List<Optional<Head>>> batch = keys.size() > 1 && options.allowsBatch()
                ? store.readBatch(keys, /* withValues= */ true, ofPrimaries, leftNanos() / 2)
                : CompletableFuture.completedFuture(Collections.nCopies(keys.size(), Optional.empty()));
        return batch.thenCompose(heads -> {
            List<CompletableFuture<Siblings>> reads = IntStream.range(0, keys.size())
                    .mapToObj(i -> heads.get(i)
                            .map(head -> CompletableFuture.completedFuture(head.toSiblings()))
                            .orElseGet(() -> store.get(keys.get(i), ofPrimaries, leftNanos())))
                    .toList();
            return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                    .thenApply(_ -> toPage(
                            keys,
                            reads.stream().map(CompletableFuture::resultNow).toList(),
                            found.more()));
        });
    }

    /** Keeps the keys that exist, up to the size of a page. The next page reads only as many as have fitted. */
    private Page<Scanned> toPage(List<String> keys, List<Siblings> reads, boolean more) {
        List<Scanned> entries = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        for (; count < keys.size() && bytes < LocalPage.BYTES_MAX; count++) {
            Siblings read = reads.get(count);
            if (!read.values().isEmpty()) {
                entries.add(new Scanned(keys.get(count), read));
                bytes += read.values().stream()
                        .mapToLong(sibling -> sibling.bytes().remaining())
                        .sum();
            }
        }
        if (count == keys.size() && !more) {
            return new Page<>(entries, NONE);
        }
        int window = Math.clamp((long) count * LocalPage.BYTES_MAX / (bytes + 1), 1, GROWTH * count);
        return new Page<>(
                entries,
                positionAfter(keys.get(count - 1).getBytes(StandardCharsets.UTF_8), window)
                        .bytes());
    }
}
