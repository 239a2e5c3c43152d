package io.dynamo.core.embedded;

import static io.dynamo.core.versioning.ContextTokens.scope;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Expiry;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Trace;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.document.Document;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.coordinator.CoordinatedWrite;
import io.dynamo.core.coordinator.PartitionPage;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.SessionGuarantee;
import io.dynamo.core.coordinator.TurnRefusedException;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.datadir.StoreDefinitions;
import io.dynamo.core.metrics.KeyObservers;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.runtime.NodeServices;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.HybridClock;
import io.dynamo.core.versioning.Observed;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.StoredDocuments;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest.Detail;
import io.dynamo.internal.operation.Failures;
import io.dynamo.spi.internal.ByteStore;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.CompleteRead;
import io.dynamo.spi.internal.ByteStore.Page;
import io.dynamo.spi.internal.ByteStore.Scanned;
import io.dynamo.spi.internal.ByteStore.Sibling;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import io.dynamo.spi.internal.FieldQuery;
import io.dynamo.spi.internal.KeyGroups;
import io.dynamo.spi.internal.TurnRefusal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Implements one store on a node: translates keys, contexts and options into coordinator requests, and their results
 * back. Thread-safe.
 *
 * <p>Each context is bound to a <em>scope</em>, the store's name and {@linkplain StoreDefinitions generation}, so that
 * a value read before a drop cannot be written back after it. A <em>session</em> is a context whose writes a read must
 * wait for. A watch learns of new versions from a primary, which <em>announces</em> them, and then reads them with such
 * a session.
 */
final class NodeByteStore implements ByteStore {

    /** The highest {@code limits.key}. A key that was stored under a higher limit can still be read and deleted. */
    private static final int STORED_KEY_BYTES_MAX = 32 << 10;

    private final NodeCore node;
    private final NodeServices services;
    private final NodeSettings settings;
    private final String store;
    private final ContextTokens tokens;
    private final RequestOptionResolver resolver;
    private final SessionTokens sessions;
    private final StoreMode expectedMode;
    private final Expiry defaultExpiry;
    private final long openedGeneration;
    private final boolean isForClient;
    private final KeyObservers observers;
    private final WriteCommands commands;

    /** {@code expected} is the conflict mode that the caller needs (siblings or LWW), or {@code UNDECIDED} for any. */
    NodeByteStore(NodeCore node, String store, StoreMode expected, ContextTokens tokens, boolean isForClient) {
        this.node = node;
        this.services = node.services();
        this.settings = node.settings();
        this.store = store;
        this.tokens = tokens;
        this.isForClient = isForClient;
        this.observers = services.stats().keyObservers();
        this.resolver = new RequestOptionResolver(node, store, isForClient);
        this.sessions = new SessionTokens(
                settings,
                tokens,
                services.clock()::millis,
                services.incarnations().knownIncarnations());
        this.expectedMode = expected;
        this.openedGeneration = services.stores().generation(store);
        this.defaultExpiry = new Expiry(
                settings.store(store).expiresAfter().map(Duration::toMillis).orElse(0L), /* atMillis= */ 0);
        this.commands = new WriteCommands(node, store, defaultExpiry, this::mode);
        checkMode();
    }

    /** Checks the mode, and defines the store if it is new. Runs per request: another node may have redefined it. */
    private void checkMode() {
        if (expectedMode != StoreMode.UNDECIDED) {
            services.stores().ensureDefined(store, expectedMode);
        }
    }

    @Override
    public String reconciler() {
        return services.stores().ignoredReconciler(store).isPresent()
                ? ""
                : settings.store(store).reconciler().orElse("");
    }

    @Override
    public int valueBytesMax() {
        return settings.limits().valueBytesMax();
    }

    @Override
    public boolean refusesBlindPuts() {
        return !settings.store(store).blindPut();
    }

    @Override
    public void declareClaims() {
        services.stores().declareClaims(store);
    }

    @Override
    public void declareDocuments() {
        services.stores().declareDocuments(store);
    }

    @Override
    public void declareIndexes(List<String> fields) {
        fields.forEach(field -> services.stores().declareIndex(store, field));
    }

    @Override
    public void dropIndex(String field) {
        services.stores().dropIndex(store, field);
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
        byte[] keyBytes = encodeKey(key);
        String scope = scope(store, services.stores().generation(store));
        ContextTokens.Seen change = tokens.verify(announced, scope, keyBytes);
        Context seen = options.session().isNone() ? change : SessionTokens.unwrap(options.session(), false);
        Context session = joinedSession(scope, keyBytes, tokens.verify(seen, scope, keyBytes), change.causal());
        return read(key, session, options, leftNanos);
    }

    private CompletableFuture<Siblings> read(String key, Context token, RequestOptions options, long leftNanos) {
        byte[] keyBytes = encodeKey(key);
        checkMode();
        long generation = services.stores().generation(store);
        SessionGuarantee session =
                token.isNone() ? SessionGuarantee.NONE : sessions.guaranteeOf(token, store, generation, keyBytes);
        ReadPlan plan = resolver.read(options, leftNanos, session);
        observers.onRead(store, key);
        return convertResult(
                node.requests().get(store, keyBytes, plan), read -> siblings(generation, keyBytes, read), () -> {});
    }

    /** Reads a key from every member, not just a quorum, which shows what CRDT metadata is safe to drop. */
    @Override
    public CompletableFuture<CompleteRead> getComplete(String key, long leftNanos) {
        byte[] keyBytes = encodeKey(key);
        checkMode();
        long generation = services.stores().generation(store);
        long beforeMillis = services.lowWatermark().completeMillis();
        return convertResult(
                node.requests().getFromAll(store, keyBytes, leftNanos).whenComplete((read, failure) -> {
                    services.lowWatermark().countRead(failure != null);
                    node.membership().advanceLowWatermark();
                }),
                read -> new CompleteRead(siblings(generation, keyBytes, read), beforeMillis),
                () -> {});
    }

    @Override
    public CompletableFuture<TimedRead> getTimed(String key, RequestOptions options, long leftNanos) {
        CompletableFuture<Siblings> get = get(key, options, leftNanos);
        return Failures.cancelling(
                get,
                get.thenApply(read -> new TimedRead(
                        read,
                        services.clock().earliestMillis() - skewMillis(),
                        services.clock().latestMillis() + skewMillis(),
                        defaultExpiry.afterMillis())));
    }

    /** Converts the result of a read. {@code generation} is the store's generation when the read began. */
    private Siblings siblings(long generation, byte[] key, CoordinatedRead read) {
        VersionSet visible = visible(read.set());
        List<Sibling> values = new ArrayList<>(1);
        long nowMillis = services.clock().earliestMillis();
        VersionSet withLeftovers = visible.asOf(nowMillis);
        VersionSet erased = node.leftovers().erase(store, generation, key, withLeftovers);
        // A value may have outlived its expiry only because of an edit that has lost to a delete.
        VersionSet unexpired = erased == withLeftovers ? erased : erased.asOf(nowMillis);
        // A key that is created again must not keep the expiry of an edit that has lost to a delete.
        Observed observed = Observed.of(
                unexpired.hasValue() ? visible : unexpired, read.set().highestTimestamp(), nowMillis);
        long expiryMillis = observed.endMillis();
        for (Version version : unexpired.distinctWrites()) {
            Slice value = version.content();
            if (value != null) {
                ByteBuffer bytes = ByteBuffer.wrap(value.array(), value.from(), value.length());
                values.add(new Sibling(bytes, expiryMillis == Long.MAX_VALUE ? 0 : expiryMillis));
            }
        }
        boolean hasDocument = StoredDocuments.isAnyIn(unexpired) && mode() != StoreMode.LWW;
        Context context =
                tokens.context(scope(store, generation), key, read.set().context(), observed, hasDocument);
        return new Siblings(
                values,
                context,
                read.isConverged(),
                hasDocument && mayMissDelete(read),
                read.sessionExpired(),
                read.answered(),
                read.trace(),
                services.lowWatermark().writersMillis(),
                StoredDocuments.tombstoneMetadata(unexpired));
    }

    private VersionSet visible(VersionSet set) {
        return mode() == StoreMode.LWW ? set.lastWriteOnly() : set;
    }

    /** A delete that several primaries lack is acknowledged only once all nodes notice the outage (ADR 0076). */
    private boolean mayMissDelete(CoordinatedRead read) {
        RoutingTable routing = node.routing();
        for (Peer member : routing.members()) {
            if (!member.isSelf() && !(member.isUp() && member.isHeartbeatOnTime())) {
                return true;
            }
        }
        StoreQuorum quorum = routing.quorum(store);
        return read.answered().size() + quorum.w() <= quorum.n();
    }

    private long skewMillis() {
        return settings.requests().clockSkewMax().toMillis();
    }

    private StoreMode mode() {
        return expectedMode == StoreMode.UNDECIDED ? services.stores().of(store).mode() : expectedMode;
    }

    /** Waits until a key has versions that {@code seen} lacks. Returns a session for reading them, or {@code seen}. */
    @Override
    public CompletableFuture<Context> awaitChange(String key, Context seen, long nanos) {
        byte[] keyBytes = encodeKey(key);
        String scope = scope(store, services.stores().generation(store));
        ContextTokens.Seen known = tokens.verify(SessionTokens.unwrap(seen, /* isWrite= */ false), scope, keyBytes);
        CompletableFuture<CausalContext> longPoll =
                node.requests().awaitChange(store, keyBytes, known.causal(), nanos, isForClient);
        return Failures.cancelling(
                longPoll,
                longPoll.thenApply(newer -> newer.isEmpty() ? seen : joinedSession(scope, keyBytes, known, newer)));
    }

    /** Returns the session of a read that must include both what a watch has seen and what a primary has announced. */
    private Context joinedSession(String scope, byte[] key, ContextTokens.Seen known, CausalContext announced) {
        // A read waits for a session's writes only if its timestamp is recent, so normally use the current time. But if
        // the primary lacks writes that the watch has seen, they may be gone for good, so keep the old timestamp.
        long timestamp = announced.covers(known.causal())
                ? HybridClock.at(services.clock().micros())
                : known.highestTimestamp();
        return tokens.context(scope, key, announced.join(known.causal()), timestamp);
    }

    /** Waits for changes in a {@linkplain KeyGroups group} since the position {@code cursor}. */
    @Override
    public CompletableFuture<GroupChanges> awaitGroup(String prefix, int rank, long cursor, long nanos) {
        if (KeyGroups.of(encodeKey(prefix)) == null) {
            throw new IllegalArgumentException(
                    "prefix '" + DynamoException.escape(prefix) + "' must begin with a group, such as {room-7}");
        }
        sessions.checkSupported(store);
        String scope = scope(store, services.stores().generation(store));
        var longPoll = node.requests()
                .awaitGroup(services.storedKeyOf(store, encodeKey(prefix)), rank, cursor, nanos, isForClient);
        return Failures.cancelling(longPoll, longPoll.thenApply(page -> {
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
        if (write.value() != null
                || write.tombstoneMetadata() != null
                || write.seen().isNone()) {
            return send(key, write, options, leftNanos);
        }
        ContextTokens.Seen seen = verify(write, services.stores().generation(store), encodeKey(key));
        Write delete = write.after(seen);
        if (!seen.hasDocument()) {
            return send(key, delete, options, leftNanos);
        }
        TokenDelete byToken = new TokenDelete(node, delete, seen);
        Optional<Write> outlined = byToken.fromOutline();
        if (outlined.isPresent()) {
            return send(key, outlined.get(), options, leftNanos);
        }
        long endNanos = node.runtime().nanoTime() + leftNanos;
        return read(key, Context.none(), options, leftNanos / 2)
                .thenComposeAsync(
                        read -> send(
                                key,
                                byToken.fromRead(read, store + "/" + key),
                                options,
                                endNanos - node.runtime().nanoTime()),
                        node.runtime().answers());
    }

    @Override
    public void rememberWriteId(String key, WriteId id) {
        node.requests().rememberBatchedWriteId(store, encodeKey(key), id);
    }

    @Override
    public void endTurn(String key, long caller) {
        node.requests().endTurn(store, encodeKey(key), caller);
    }

    private ContextTokens.Seen verify(Write write, long generation, byte[] key) {
        return tokens.verify(SessionTokens.unwrap(write.seen(), /* isWrite= */ true), scope(store, generation), key);
    }

    private CompletableFuture<WriteResult> send(String key, Write write, RequestOptions options, long leftNanos) {
        byte[] keyBytes = encodeKey(key, write);
        if (options.ticket() == null) {
            observers.onWrite(store, key, write, options);
        }
        WritePlan plan = resolver.write(options, leftNanos, write.isRemoval());
        commands.check(key, write);
        long generation = services.stores().generation(store);
        WriteCommand command = command(generation, keyBytes, write, options);
        services.stores().ensureDefined(store, expectedMode);
        CompletableFuture<CoordinatedWrite> sent = node.requests().put(store, generation, keyBytes, command, plan);
        CompletableFuture<CoordinatedWrite> answered = options.ticket() == null
                ? sent
                : sent.handle((done, failure) -> {
                    if (failure instanceof TurnRefusedException refused) {
                        throw refusal(generation, keyBytes, refused);
                    }
                    // Only the last write of an update stands for a call.
                    observers.onWrite(store, key, write, options);
                    if (failure != null) {
                        throw Failures.unchecked(failure);
                    }
                    return done;
                });
        return convertResult(answered, done -> writeResult(generation, keyBytes, command, done), () -> {
            // A generated write id is normally not stored. But a caller that gives up learns it, and may retry with it.
            if (command.attempt() == Attempt.ANONYMOUS) {
                node.requests().rememberWriteId(store, keyBytes, command.id(), sent);
            }
        });
    }

    private WriteCommand command(long generation, byte[] key, Write write, RequestOptions options) {
        return commands.of(write, write.seen().isNone() ? null : verify(write, generation, key), options);
    }

    /** The versions may be on the sequencer alone, so they do not count as converged. */
    private TurnRefusal refusal(long generation, byte[] key, TurnRefusedException refused) {
        return new TurnRefusal(refused.current()
                .map(set -> new CoordinatedRead(
                        set, List.of(), /* isConverged= */ false, Trace.EMPTY, /* sessionExpired= */ false))
                .map(read -> siblings(generation, key, read)));
    }

    @Override
    public Function<String, ?> batchDestinations(RequestOptions options, boolean isWrite) {
        RoutingTable routing = node.routing();
        boolean ownsAll =
                routing.preferenceList(0).length <= routing.quorum(store).n();
        if (!isWrite || (ownsAll && options.ticket() == null)) {
            return ByteStore.super.batchDestinations(options, isWrite);
        }
        var place = StoredKey.factory(store, services.partitions());
        Function<StoredKey, Peer> coordinators = node.forwardedBatches().coordinators(options.ticket() != null);
        // A key that is too long is refused when its batch is written.
        return key -> key.length() > STORED_KEY_BYTES_MAX / 3 ? "" : coordinators.apply(place.apply(encodeKey(key)));
    }

    @Override
    public CompletableFuture<List<Optional<Head>>> readBatch(
            List<String> keys, boolean withValues, RequestOptions options, long leftNanos) {
        List<byte[]> encoded = keys.stream().map(this::encodeKey).toList();
        List<StoredKey> placed = encoded.stream()
                .map(StoredKey.factory(store, services.partitions()))
                .toList();
        checkMode();
        long generation = services.stores().generation(store);
        return node.batches()
                .read(
                        store,
                        placed,
                        withValues,
                        resolver.read(options, leftNanos, SessionGuarantee.NONE),
                        options.isBulk())
                .thenApply(found -> IntStream.range(0, keys.size())
                        .mapToObj(i -> found.get(i).map(read -> head(generation, encoded.get(i), read, withValues)))
                        .toList())
                .thenApply(heads -> observers.onBatchRead(store, keys, heads));
    }

    private Head head(long generation, byte[] key, CoordinatedRead found, boolean withValues) {
        VersionSet set = found.set();
        if (withValues) {
            Siblings read = siblings(generation, key, found);
            return new Head(read.context(), !set.isEmpty(), read.lowWatermarkMillis(), read);
        }
        // The write that follows needs no outline of a document.
        Observed observed = Observed.of(
                visible(set), set.highestTimestamp(), services.clock().earliestMillis());
        Context context =
                tokens.context(scope(store, generation), key, set.context(), observed, /* hasDocument= */ false);
        return new Head(context, !set.isEmpty(), services.lowWatermark().writersMillis(), /* read= */ null);
    }

    @Override
    public CompletableFuture<List<Written<WriteResult>>> writeBatch(
            List<Put> puts, RequestOptions options, long leftNanos) {
        WritePlan plan = resolver.write(options, leftNanos);
        boolean awaitsRemovals =
                resolver.write(options, leftNanos, /* isRemoval= */ true).awaitsAll();
        long generation = services.stores().generation(store);
        List<Map.Entry<StoredKey, WriteCommand>> batch = new ArrayList<>(puts.size());
        BitSet isSent = new BitSet();
        var place = StoredKey.factory(store, services.partitions());
        for (int i = 0; i < puts.size(); i++) {
            Put put = puts.get(i);
            byte[] key = encodeKey(put.key(), put.write());
            commands.check(put.key(), put.write());
            if (!(awaitsRemovals && put.write().isRemoval()) && !isTokenDelete(put.write(), generation, key)) {
                isSent.set(i);
                batch.add(Map.entry(place.apply(key), command(generation, key, put.write(), options)));
            }
        }
        services.stores().ensureDefined(store, expectedMode);
        return node.forwardedBatches()
                .write(store, generation, batch, plan, options.isBulk())
                .thenApply(written -> {
                    List<Written<WriteResult>> results =
                            new ArrayList<>(Collections.nCopies(puts.size(), Written.of(Fate.NOT_APPLIED)));
                    for (int i = isSent.nextSetBit(0), sent = 0; i >= 0; i = isSent.nextSetBit(i + 1), sent++) {
                        CoordinatedWrite done =
                                options.isBulk() ? null : written.get(sent).result();
                        var command = batch.get(sent);
                        results.set(
                                i,
                                new Written<>(
                                        written.get(sent).fate(),
                                        done == null
                                                ? null
                                                : writeResult(
                                                        generation,
                                                        command.getKey().key(),
                                                        command.getValue(),
                                                        done)));
                    }
                    return observers.onBatchWrite(store, puts, results);
                });
    }

    /** Returns whether a write is the delete of a document that still needs its {@link TokenDelete tombstone}. */
    private boolean isTokenDelete(Write write, long generation, byte[] key) {
        return write.value() == null
                && write.tombstoneMetadata() == null
                && !write.seen().isNone()
                && verify(write, generation, key).hasDocument();
    }

    /** The result's context is the caller's plus the new version's id (dot), so it covers no unseen sibling. */
    private WriteResult writeResult(long generation, byte[] key, WriteCommand command, CoordinatedWrite done) {
        Observed observed = Observed.after(command, done.timestamp());
        byte[] value = command.value();
        boolean hasDocument = value != null && Document.isEncoded(value) && mode() != StoreMode.LWW;
        Context context =
                tokens.context(scope(store, generation), key, command.seen().with(done.dot()), observed, hasDocument);
        List<String> acknowledged = new ArrayList<>(3);
        List<String> hinted = new ArrayList<>(0);
        for (ReplicaAnswer answer : done.answers()) {
            boolean isHinted = answer.status() == ReplicaAnswer.Status.HINTED;
            if (isHinted) {
                hinted.add(answer.node());
            }
            // A primary answers twice if it also stores a hint.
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
        return convertResult(
                new ClusterPage(node, store, new byte[0], Detail.KEYS, plan, page, new byte[0]).read(),
                read -> new Page<>(
                        read.entries.stream()
                                .filter(this::exists)
                                .map(ClusterPage::keyOf)
                                .toList(),
                        read.next),
                () -> {});
    }

    /** Returns whether a get finds a listed key, whose documents may have lost their root to a delete. */
    private boolean exists(PartitionPage.Entry entry) {
        return !StoredDocuments.isAnyIn(entry.read().set())
                || !siblings(openedGeneration, entry.key(), entry.read())
                        .values()
                        .isEmpty();
    }

    @Override
    public CompletableFuture<Page<Scanned>> scan(String prefix, byte[] page, RequestOptions options, long leftNanos) {
        checkMode();
        ReadPlan plan = resolver.read(options, leftNanos, SessionGuarantee.NONE);
        long generation = services.stores().generation(store);
        return convertResult(
                new ClusterPage(node, store, encodeKey(prefix), Detail.VALUES, plan, page, encodeKey(options.after()))
                        .readForCaller(/* isFirstPage= */ page.length == 0),
                read -> new Page<>(scanned(generation, read.entries), read.next),
                () -> {});
    }

    @Override
    public CompletableFuture<Page<Scanned>> find(
            FieldQuery query, boolean declares, byte[] page, RequestOptions options, long leftNanos) {
        checkMode();

        ReadPlan plan = resolver.read(options, leftNanos, SessionGuarantee.NONE);
        var found = new FindPage(node, store, this, query, options, plan).read(page, declares);
        return convertResult(found, Function.identity(), () -> {});
    }

    @Override
    public CompletableFuture<Page<Integer>> count(String prefix, byte[] page, RequestOptions options, long leftNanos) {
        checkMode();
        ReadPlan plan = resolver.read(options, leftNanos, SessionGuarantee.NONE);
        Detail detail = ClusterPage.detailToCount(prefix, options.after());
        return convertResult(
                new ClusterPage(node, store, encodeKey(prefix), detail, plan, page, encodeKey(options.after())).read(),
                read -> new Page<>(
                        List.of((int) read.entries.stream().filter(this::exists).count()), read.next),
                () -> {});
    }

    private List<Scanned> scanned(long generation, List<PartitionPage.Entry> entries) {
        return entries.stream()
                .map(entry -> new Scanned(ClusterPage.keyOf(entry), siblings(generation, entry.key(), entry.read())))
                // A value may have lost to a delete, or have expired since its partition was read.
                .filter(entry -> !entry.read().values().isEmpty())
                .toList();
    }

    /**
     * Converts the result of a request. If the caller cancels the returned future, {@code onCancel} runs. The request
     * itself continues, and still counts towards the node's in-flight limit.
     */
    private <T, R> CompletableFuture<R> convertResult(
            CompletableFuture<T> request, Function<T, R> convert, Runnable onCancel) {
        CompletableFuture<R> result = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterrupt) {
                node.limit().keepUntil(request);
                onCancel.run();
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

    private byte[] encodeKey(String key) {
        return encodeKey(key, STORED_KEY_BYTES_MAX);
    }

    private byte[] encodeKey(String key, Write write) {
        return encodeKey(
                key,
                write.value() == null ? STORED_KEY_BYTES_MAX : settings.limits().keyBytesMax());
    }

    private byte[] encodeKey(String key, int refusedAbove) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > refusedAbove) {
            int max = settings.limits().keyBytesMax();
            throw new IllegalArgumentException("a key of " + bytes.length + " bytes in store " + store + "; 1 to " + max
                    + " bytes (limits.key) are allowed");
        }
        return bytes;
    }
}
