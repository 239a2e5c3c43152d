package io.dynamo.core.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.document.Document;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.core.node.NodeCore;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.operation.TombstoneMetadata;
import io.dynamo.internal.store.StoreContent;
import io.dynamo.internal.store.Stores;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminRequest.Subtree;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.AdminResponse.Batch;
import io.dynamo.spi.internal.ByteStore;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.zip.CRC32;

/** Answers the {@link AdminRequest}s of dashboards and members from the state of this node. Thread-safe. */
final class AdminHandlers {

    private static final int KEYS_MAX = 256;

    private static final int FEEDS_MAX = 32;
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** Identifies one dashboard page's event buffer. A poll must repeat all fields, so it needs the same access. */
    private record FeedId(long number, String store, boolean withValues) {}

    private final NodeCore core;
    private final EmbeddedAdmin admin;
    private final StatusReporter reporter;
    private final BiFunction<String, Executor, ByteStore> stores;
    private final Executor answers;
    private final PurgeSteps purge;

    // Accessed only on the node's first lane, so it needs no lock.
    private final Map<FeedId, EventFeed> feeds = new LinkedHashMap<>();

    AdminHandlers(
            NodeCore core,
            EmbeddedAdmin admin,
            StatusReporter reporter,
            BiFunction<String, Executor, ByteStore> stores) {
        this.core = core;
        this.admin = admin;
        this.reporter = reporter;
        this.purge = new PurgeSteps(core);
        this.stores = stores;
        this.answers = core.runtime().answers();
    }

    /** Rejects a request that exceeds a limit, or whose required permissions this version does not know. */
    void check(AdminRequest request) {
        // Allow at least 1 KiB per key: the dashboard accepts keys of that size even if limits.key is lower.
        int max = KEYS_MAX * Math.max(1 << 10, core.settings().limits().keyBytesMax());
        int keys = request.getPlaces().getKeysCount() + request.getLeaves().getKnownCount();
        int watched = request.getEvents().getKeysCount();
        if (request.getSerializedSize() > max) {
            throw new IllegalArgumentException("request of " + request.getSerializedSize() + " bytes; allowed: " + max
                    + ", which follows from limits.key");
        } else if (keys > KEYS_MAX) {
            throw new IllegalArgumentException("a list of " + keys + " elements; allowed: " + KEYS_MAX);
        } else if (watched > Inspection.WATCHED_MAX) {
            throw new IllegalArgumentException(
                    "watched keys = " + watched + "; allowed: at most " + Inspection.WATCHED_MAX);
        } else if (request.getUnknownFields().getSerializedSize() > 0) {
            throw unknownRequest();
        }
    }

    private static IllegalArgumentException unknownRequest() {
        return new IllegalArgumentException(
                "the node does not know this request: use the same version for the dashboard and the node");
    }

    CompletableFuture<AdminResponse> answer(AdminRequest request) {
        check(request);
        AdminResponse.Builder out = AdminResponse.newBuilder();
        // The "answers" executor also serves the application. Status and size bypass it, to work under overload.
        Executor executor = request.hasStatus() || request.hasSize() ? Runnable::run : answers;
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(same -> fillResponse(request, out), executor)
                .thenApply(filled -> out.build());
    }

    private CompletionStage<?> fillResponse(AdminRequest request, AdminResponse.Builder out) {
        EmbeddedInspector inspector = admin.inspector();
        String store = request.getStore();
        Subtree subtree = request.hasTree() ? request.getTree() : request.getLeaves();
        return switch (request.getRequestCase()) {
            case STATUS -> reporter.statusWithHints().thenAccept(out::setStatus);
            case SIZE -> {
                int partition = request.getSize();
                inspector.checkPartition(partition);
                yield core.read(partition, data -> out.setSize(SizeRequestHandler.measure(core.services(), partition)));
            }
            case MEMBERS ->
                CompletableFuture.completedFuture(
                        out.setMembers(MembershipMapper.toProto(admin.members(), /* ring= */ 0)));
            case OWNERS -> {
                Placement placement = inspector.placement();
                out.getOwnersBuilder().addAllMembers(placement.members()).addAllOwners(placement.owners());
                yield CompletableFuture.completedFuture(out);
            }
            case PLACES -> {
                for (String key : request.getPlaces().getKeysList()) {
                    PlacedKey place = inspector.place(store, key);
                    out.addPlacesBuilder()
                            .setPosition(place.position())
                            .setPartition(place.partition())
                            .addAllPreferenceList(place.preferenceList())
                            .setN(place.n());
                }
                yield CompletableFuture.completedFuture(out);
            }
            case ROOTS ->
                inspector
                        .roots(store)
                        .thenAccept(all -> all.forEach(root -> out.putRoots(root.partition(), root.hash())));
            case TREE ->
                inspector
                        .tree(store, subtree.getPartition(), subtree.getPath())
                        .thenAccept(all -> all.forEach(node -> out.addTree(hash(node.path(), node.hash()))));
            case LEAVES ->
                inspector
                        .leaves(store, subtree.getPartition(), subtree.getPath())
                        .thenAccept(all ->
                                all.forEach(leaf -> out.addLeaves(hash(leafLabel(leaf, subtree), leaf.hash()))));
            case KEYS -> fillKeyPage(request, out.getKeysBuilder());
            case GET -> fillSiblings(request, out.getGetBuilder());
            case EVENTS -> {
                Stores.checkName(store);
                yield CompletableFuture.runAsync(
                        () -> out.setEvents(fetchEvents(request)),
                        core.firstLane().lane()::execute);
            }
            case PURGE -> purge.poll(request.getPurge()).thenAccept(out::setPurge);
            case REQUEST_NOT_SET -> throw unknownRequest();
        };
    }

    private static AdminResponse.Hash.Builder hash(String name, String hash) {
        return AdminResponse.Hash.newBuilder().setName(name).setHash(hash);
    }

    /** Returns a leaf's key if the caller already knows it, and otherwise a short hash that hides the key. */
    private static String leafLabel(Leaf leaf, Subtree asked) {
        CRC32 hash = new CRC32();
        hash.update(leaf.key().getBytes(StandardCharsets.UTF_8));
        return asked.getKnownList().contains(leaf.key())
                ? leaf.key()
                : "#" + HexFormat.of().toHexDigits(hash.getValue(), 6);
    }

    private CompletionStage<?> fillKeyPage(AdminRequest request, AdminResponse.KeyPage.Builder out) {
        ByteStore store = stores.apply(request.getStore(), answers);
        long timeoutNanos = store.timeoutNanos(RequestOptions.NONE, /* isWrite= */ false);
        return store.keys(request.getKeys().toByteArray(), RequestOptions.NONE, timeoutNanos)
                .thenAccept(page -> out.addAllKeys(page.items()).setNext(ByteString.copyFrom(page.next())));
    }

    /** Answers with what an application would read. Documents are merged here, so that only one counts for the limit. */
    private CompletionStage<?> fillSiblings(AdminRequest request, AdminResponse.Siblings.Builder out) {
        ByteStore store = stores.apply(request.getStore(), answers);
        long timeoutNanos = store.timeoutNanos(RequestOptions.NONE, /* isWrite= */ false);
        return store.getTimed(request.getGet(), RequestOptions.NONE, timeoutNanos)
                .thenAccept(read -> {
                    out.setContext(read.siblings().context().toToken()).setEarliestMillis(read.earliestMillis());
                    List<byte[]> siblings = TombstoneMetadata.applyTo(read.siblings());
                    List<byte[]> values = StoreContent.mergedDocument(siblings)
                            .map(merged -> List.of(Document.CODEC.encode(merged)))
                            .orElse(siblings);
                    for (byte[] value : values) {
                        if (EventFeed.isWithheld(value.length, values.size(), request.getWithValues())) {
                            out.addWithheldBytes(value.length);
                        } else {
                            out.addValues(UnsafeByteOperations.unsafeWrap(value));
                        }
                    }
                });
    }

    /** Returns the next events for a dashboard page, and opens its feed on the first poll. */
    private Batch fetchEvents(AdminRequest request) {
        FeedId id = new FeedId(request.getEvents().getFeed(), request.getStore(), request.getWithValues());
        EventFeed feed = feeds.get(id);
        if (feed == null) {
            if (feeds.size() == FEEDS_MAX) {
                throw new UnavailableException(
                        "node " + core.id() + " already serves " + FEEDS_MAX + " dashboard pages: close one");
            }
            feed = new EventFeed(core, id.store(), id.withValues());
            feeds.put(id, feed);
            closeWhenIdle(id, feed);
        }
        return feed.fetch(request);
    }

    private void closeWhenIdle(FeedId id, EventFeed feed) {
        long leftNanos = IDLE_NANOS_MAX - feed.idleNanos();
        if (leftNanos > 0) {
            core.runtime().schedule(leftNanos, () -> core.firstLane().lane().execute(() -> closeWhenIdle(id, feed)));
        } else {
            feeds.remove(id);
            feed.close();
        }
    }
}
