package io.dynamo.core.embedded;

import static io.dynamo.core.versioning.ContextTokens.scope;

import io.dynamo.api.Context;
import io.dynamo.api.Expiry;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.document.Document;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.coordinator.CoordinatedWrite;
import io.dynamo.core.coordinator.PartitionPage;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.SessionGuarantee;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest.Detail;
import io.dynamo.internal.operation.Failures;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.ByteStore.Attempt;
import io.dynamo.spi.ByteStore.CompleteRead;
import io.dynamo.spi.ByteStore.Page;
import io.dynamo.spi.ByteStore.Scanned;
import io.dynamo.spi.ByteStore.Sibling;
import io.dynamo.spi.ByteStore.Siblings;
import io.dynamo.spi.ByteStore.Write;
import io.dynamo.spi.KeyGroups;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Translates between the keys, contexts and options of one store and the requests of the coordinator. Thread-safe. */
final class NodeByteStore implements ByteStore {

    private final NodeCore node;
    private final NodeSettings settings;
    private final String store;
    private final ContextTokens tokens;
    private final RequestOptionResolver resolver;
    private final SessionTokens sessions;
    private final StoreMode expected;
    private final Expiry expiry;
    private final long openedGeneration;
    private final boolean isForClient;

    /** {@code expected} is the mode that the caller needs; with {@code UNDECIDED}, only a write defines a new store. */
    NodeByteStore(NodeCore node, String store, StoreMode expected, ContextTokens tokens, boolean isForClient) {
        this.node = node;
        this.settings = node.settings();
        this.store = store;
        this.tokens = tokens;
        this.isForClient = isForClient;
        this.resolver = new RequestOptionResolver(node, store);
        this.sessions = new SessionTokens(
                settings,
                tokens,
                node.clock()::millis,
                node.services().incarnations().runs());
        this.expected = expected;
        this.openedGeneration = node.stores().generation(store);
        this.expiry = new Expiry(
                settings.store(store).expiresAfter().map(Duration::toMillis).orElse(0L), 0);
        checkMode();
    }

    /** Runs for each request, as another node may have defined the store differently since it was opened. */
    private void checkMode() {
        if (expected != StoreMode.UNDECIDED) {
            node.stores().use(store, expected);
        }
    }

    @Override
    public String reconciler() {
        return node.stores().ignoredReconciler(store).isPresent()
                ? ""
                : settings.store(store).reconciler().orElse("");
    }

    @Override
    public long generation() {
        return openedGeneration;
    }

    @Override
    public long timeoutNanos(RequestOptions options, boolean isWrite) {
        return resolver.timeoutNanos(options, isWrite);
    }

    @Override
    public CompletableFuture<Siblings> get(String key, RequestOptions options, long leftNanos) {
        return read(key, options.session(), options, leftNanos);
    }

    @Override
    public CompletableFuture<Siblings> getAnnounced(
            String key, Context announced, RequestOptions options, long leftNanos) {
        byte[] keyBytes = bytes(key);
        String scope = scope(store, node.stores().generation(store));
        ContextTokens.Seen news = tokens.open(announced, scope, keyBytes);
        Context seen = options.session().isNone() ? news : SessionTokens.unwrap(options.session(), false);
        Context session = joined(scope, keyBytes, tokens.open(seen, scope, keyBytes), news.causal());
        return read(key, session, options, leftNanos);
    }

    private CompletableFuture<Siblings> read(String key, Context token, RequestOptions options, long leftNanos) {
        byte[] keyBytes = bytes(key);
        checkMode();
        long generation = node.stores().generation(store);
        SessionGuarantee session =
                token.isNone() ? SessionGuarantee.NONE : sessions.of(token, store, generation, keyBytes);
        ReadPlan plan = resolver.read(options, leftNanos, session);
        return converted(node.get(store, keyBytes, plan), read -> siblings(generation, keyBytes, read), () -> {});
    }

    @Override
    public CompletableFuture<CompleteRead> getComplete(String key, long leftNanos) {
        byte[] keyBytes = bytes(key);
        checkMode();
        long generation = node.stores().generation(store);
        long beforeMillis = node.lowWatermark().completeMillis();
        return converted(
                node.getComplete(store, keyBytes, leftNanos).whenComplete((read, failure) -> {
                    node.lowWatermark().countRead(failure != null);
                    node.membership().advanceLowWatermark();
                }),
                read -> new CompleteRead(siblings(generation, keyBytes, read), beforeMillis),
                () -> {});
    }

    /**
     * {@code generation} is the store's generation when the read began, so that its result cannot be written back after
     * a drop.
     */
    private Siblings siblings(long generation, byte[] key, CoordinatedRead read) {
        StoreMode mode =
                expected == StoreMode.UNDECIDED ? node.stores().of(store).mode() : expected;
        VersionSet visible = mode == StoreMode.LWW ? read.set().lastWriteOnly() : read.set();
        List<Sibling> values = new ArrayList<>(1);
        long endMillis = visible.expiresAtMillis();
        for (Version version : visible.asOf(node.clock().earliestMillis()).distinctWrites()) {
            Slice value = version.content();
            if (value != null) {
                ByteBuffer bytes = ByteBuffer.wrap(value.array(), value.from(), value.length());
                values.add(new Sibling(bytes, endMillis == Long.MAX_VALUE ? 0 : endMillis));
            }
        }
        Context context = tokens.context(
                scope(store, generation), key, read.set().context(), read.set().highestTimestamp());
        return new Siblings(
                values,
                context,
                read.isConverged(),
                read.sessionExpired(),
                read.answered(),
                read.trace(),
                node.lowWatermark().writersMillis(),
                visible.tombstoneMetadataSeenBy(visible.context()));
    }

    @Override
    public CompletableFuture<Context> awaitChange(String key, Context seen, long nanos) {
        byte[] keyBytes = bytes(key);
        String scope = scope(store, node.stores().generation(store));
        ContextTokens.Seen known = tokens.open(SessionTokens.unwrap(seen, false), scope, keyBytes);
        CompletableFuture<CausalContext> wait = node.awaitChange(store, keyBytes, known.causal(), nanos, isForClient);
        return Failures.cancelling(
                wait, wait.thenApply(news -> news.isEmpty() ? seen : joined(scope, keyBytes, known, news)));
    }

    /** Returns the session of a read that must include both what a watch has seen and what an owner has announced. */
    private Context joined(String scope, byte[] key, ContextTokens.Seen known, CausalContext news) {
        // A young session makes the read insist on it. That is futile if the owner has purged a part of it.
        long timestamp =
                news.covers(known.causal()) ? HybridClock.at(node.clock().micros()) : known.highestTimestamp();
        return tokens.context(scope, key, news.join(known.causal()), timestamp);
    }

    @Override
    public CompletableFuture<GroupChanges> awaitGroup(String prefix, int rank, long cursor, long nanos) {
        if (KeyGroups.of(bytes(prefix)) == null) {
            throw new IllegalArgumentException("prefix '" + prefix + "' must begin with a group, such as {room-7}");
        }
        sessions.checkSupported(store);
        String scope = scope(store, node.stores().generation(store));
        var wait = node.awaitGroup(node.place(store, bytes(prefix)), rank, cursor, nanos, isForClient);
        return Failures.cancelling(wait, wait.thenApply(page -> {
            Map<String, Context> contexts = new LinkedHashMap<>();
            for (GroupChangesResponse.Change change : page.changes()) {
                byte[] key = change.key().getBytes(StandardCharsets.UTF_8);
                contexts.put(change.key(), tokens.context(scope, key, change.context(), change.timestamp()));
            }
            return new GroupChanges(page.cursor(), page.isReset(), contexts);
        }));
    }

    @Override
    public CompletableFuture<WriteResult> write(String key, Write write, RequestOptions options, long leftNanos) {
        byte[] keyBytes = bytes(key);
        WritePlan plan = resolver.write(options, leftNanos);
        check(key, write);
        long generation = node.stores().generation(store);
        WriteCommand command = command(generation, keyBytes, write, options);
        node.stores().use(store, expected);
        CompletableFuture<CoordinatedWrite> sent = node.put(store, generation, keyBytes, command, plan);
        return converted(sent, done -> receipt(generation, keyBytes, command, done), () -> {
            // Its caller learns the id from an exception, and may retry.
            if (command.attempt() == Attempt.ANONYMOUS) {
                node.remember(store, keyBytes, command.id(), sent);
            }
        });
    }

    private WriteCommand command(long generation, byte[] keyBytes, Write write, RequestOptions options) {
        ContextTokens.Seen seen = write.seen().isNone()
                ? null
                : tokens.open(SessionTokens.unwrap(write.seen(), true), scope(store, generation), keyBytes);
        // Tombstone metadata above the limit is dropped, so that a key can always be deleted.
        byte[] tombstoneMetadata = write.tombstoneMetadata();
        boolean keepsTombstoneMetadata = tombstoneMetadata != null
                && tombstoneMetadata.length <= settings.limits().valueBytesMax();
        return new WriteCommand(
                write.id(),
                seen == null ? CausalContext.EMPTY : seen.causal(),
                seen == null,
                seen == null ? 0 : seen.highestTimestamp(),
                write.value(),
                Objects.requireNonNullElse(write.expiry(), expiry),
                write.attempt(),
                options.restored(),
                write.sinceMillis(),
                keepsTombstoneMetadata ? tombstoneMetadata : null);
    }

    @Override
    public CompletableFuture<List<Optional<Head>>> readBatch(
            List<String> keys, boolean withValues, RequestOptions options, long leftNanos) {
        List<StoredKey> placed =
                keys.stream().map(key -> node.place(store, bytes(key))).toList();
        checkMode();
        long generation = node.stores().generation(store);
        return node.batches()
                .read(store, placed, withValues, resolver.read(options, leftNanos, SessionGuarantee.NONE))
                .thenApply(found -> IntStream.range(0, keys.size())
                        .mapToObj(i -> found.get(i).map(read -> head(generation, placed.get(i), read, withValues)))
                        .toList());
    }

    private Head head(long generation, StoredKey key, CoordinatedRead found, boolean withValues) {
        Siblings read = siblings(generation, key.key(), found);
        return new Head(read.context(), !found.set().isEmpty(), read.lowWatermarkMillis(), withValues ? read : null);
    }

    @Override
    public CompletableFuture<List<Fate>> writeBatch(List<Put> puts, RequestOptions options, long leftNanos) {
        WritePlan plan = resolver.write(options, leftNanos);
        long generation = node.stores().generation(store);
        List<Map.Entry<StoredKey, WriteCommand>> commands = new ArrayList<>();
        for (Put put : puts) {
            byte[] key = bytes(put.key());
            check(put.key(), put.write());
            commands.add(Map.entry(node.place(store, key), command(generation, key, put.write(), options)));
        }
        node.stores().use(store, expected);
        return node.batches().write(store, generation, commands, plan);
    }

    private void check(String key, Write write) {
        int valueMax = settings.limits().valueBytesMax();
        if (write.value() != null && write.value().length > valueMax) {
            String obstacle = Document.isEncoded(write.value()) ? node.routing().obstacle() : "";
            throw new IllegalArgumentException("the value of " + store + "/" + key + " has " + write.value().length
                    + " bytes; limits.value is " + valueMax + " bytes"
                    + (obstacle.isEmpty() ? "" : "; a document cannot compact its metadata while " + obstacle));
        }
        if (write.attempt() == Attempt.ANONYMOUS) {
            return;
        }
        long age = node.clock().millis() - write.id().epochMillis();
        long retentionMillis = settings.requests().idTtl().toMillis();
        long skewMillis = settings.requests().clockSkewMax().toMillis();
        // The coordinator judges the age of a retry, as it may know the first attempt.
        if (-age > skewMillis || (age > retentionMillis && !write.attempt().isRetry())) {
            throw new WriteIdException(
                    "write id " + write.id() + " is " + age + " ms old; allowed: up to write-id.retention = "
                            + retentionMillis + " ms, and ahead by up to clock.skew-max = " + skewMillis + " ms",
                    Outcome.NOT_APPLIED,
                    write.id());
        }
    }

    /** The context of a receipt is the caller's plus the new dot, without other versions that the coordinator knows. */
    private WriteResult receipt(long generation, byte[] key, WriteCommand command, CoordinatedWrite done) {
        Context context = tokens.context(
                scope(store, generation),
                key,
                command.seen().with(done.dot()),
                Math.max(command.seenTimestamp(), done.timestamp()));
        List<String> acknowledged = new ArrayList<>(3);
        List<String> hinted = new ArrayList<>(0);
        for (ReplicaAnswer answer : done.answers()) {
            boolean isHinted = answer.status() == ReplicaAnswer.Status.HINTED;
            if (isHinted) {
                hinted.add(answer.node());
            }
            // An owner answers twice if it also stores a hint.
            if ((isHinted || answer.status() == ReplicaAnswer.Status.ACKNOWLEDGED)
                    && !acknowledged.contains(answer.node())) {
                acknowledged.add(answer.node());
            }
        }
        return new WriteResult(context, command.id(), done.coordinator(), acknowledged, hinted, done.trace());
    }

    @Override
    public CompletableFuture<Page<String>> keys(byte[] page, RequestOptions options, long leftNanos) {
        ReadPlan plan = resolver.read(options, leftNanos, SessionGuarantee.NONE);
        return converted(
                new ClusterPage(node, store, new byte[0], Detail.KEYS, plan, page, new byte[0]).read(),
                read -> new Page<>(read.entries.stream().map(NodeByteStore::key).toList(), read.next),
                () -> {});
    }

    @Override
    public CompletableFuture<Page<Scanned>> scan(String prefix, byte[] page, RequestOptions options, long leftNanos) {
        checkMode();
        ReadPlan plan = resolver.read(options, leftNanos, SessionGuarantee.NONE);
        long generation = node.stores().generation(store);
        return converted(
                new ClusterPage(node, store, bytes(prefix), Detail.VALUES, plan, page, bytes(options.after())).read(),
                read -> new Page<>(scanned(generation, read.entries), read.next),
                () -> {});
    }

    private List<Scanned> scanned(long generation, List<PartitionPage.Entry> entries) {
        return entries.stream()
                .map(entry -> new Scanned(key(entry), siblings(generation, entry.key(), entry.read())))
                // A value may have expired since its partition was read.
                .filter(entry -> !entry.read().values().isEmpty())
                .toList();
    }

    private static String key(PartitionPage.Entry entry) {
        return new String(entry.key(), StandardCharsets.UTF_8);
    }

    /** Converts a result. A request whose caller gives up continues, and still counts towards the limit of the node. */
    private <T, R> CompletableFuture<R> converted(
            CompletableFuture<T> request, Function<T, R> convert, Runnable abandoned) {
        CompletableFuture<R> result = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterrupt) {
                node.limit().keepUntil(request);
                abandoned.run();
                return super.cancel(mayInterrupt);
            }
        };
        var unused = request.thenApply(convert).whenComplete((done, failure) -> {
            if (failure == null) {
                result.complete(done);
            } else {
                result.completeExceptionally(Failures.unwrap(failure));
            }
        });
        return result;
    }

    private byte[] bytes(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        int max = settings.limits().keyBytesMax();
        if (bytes.length > max) {
            throw new IllegalArgumentException("a key of " + bytes.length + " bytes in store " + store + "; 1 to " + max
                    + " bytes (limits.key) are allowed");
        }
        return bytes;
    }
}
