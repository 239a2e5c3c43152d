package io.dynamo.core.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.api.inspect.NodeInspector.Placement;
import io.dynamo.core.node.NodeCore;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.store.Stores;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminRequest.Subtree;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.AdminResponse.Batch;
import io.dynamo.spi.ByteStore;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.zip.CRC32;

/** Answers each kind of {@link AdminRequest} from the state of this node (ADR 0052). Thread-safe. */
final class AdminHandlers {

    /** The most keys in a request. */
    private static final int KEYS_MAX = 256;

    private static final int FEEDS_MAX = 32;
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** Identifies a feed. Store and flag are part of the id, so polling a feed needs the same rights as opening it. */
    private record FeedId(long number, String store, boolean withValues) {}

    private final NodeCore core;
    private final EmbeddedAdmin admin;
    private final StatusReporter reporter;
    private final BiFunction<String, Executor, ByteStore> stores;
    private final Executor answers;

    // Confined to the first lane.
    private final Map<FeedId, EventFeed> feeds = new LinkedHashMap<>();

    AdminHandlers(
            NodeCore core,
            EmbeddedAdmin admin,
            StatusReporter reporter,
            BiFunction<String, Executor, ByteStore> stores) {
        this.core = core;
        this.admin = admin;
        this.reporter = reporter;
        this.stores = stores;
        this.answers = core.runtime().answers();
    }

    /** Rejects a request that exceeds a limit, or whose required rights this version does not know. */
    void check(AdminRequest request) {
        // The page accepts keys of 1 KiB, whatever the limit is.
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
        // Status and size responses must not queue behind the responses to an overloaded application.
        Executor executor = request.hasStatus() || request.hasSize() ? Runnable::run : answers;
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(same -> fill(request, out), executor)
                .thenApply(filled -> out.build());
    }

    private CompletionStage<?> fill(AdminRequest request, AdminResponse.Builder out) {
        EmbeddedInspector inspector = admin.inspector();
        String store = request.getStore();
        Subtree at = request.hasTree() ? request.getTree() : request.getLeaves();
        return switch (request.getRequestCase()) {
            case STATUS -> reporter.withHints().thenAccept(out::setStatus);
            case SIZE -> {
                int partition = request.getSize();
                inspector.checkPartition(partition);
                yield core.read(partition, data -> out.setSize(SizeRequestHandler.measure(core.services(), partition)));
            }
            case MEMBERS ->
                CompletableFuture.completedFuture(out.setMembers(MembershipMapper.message(admin.members(), 0)));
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
                        .tree(store, at.getPartition(), at.getPath())
                        .thenAccept(all -> all.forEach(node -> out.addTree(hash(node.path(), node.hash()))));
            case LEAVES ->
                inspector
                        .leaves(store, at.getPartition(), at.getPath())
                        .thenAccept(all -> all.forEach(leaf -> out.addLeaves(hash(name(leaf, at), leaf.hash()))));
            case KEYS -> keys(request, out.getKeysBuilder());
            case GET -> get(request, out.getGetBuilder());
            case EVENTS -> {
                Stores.checkName(store);
                yield CompletableFuture.runAsync(
                        () -> out.setEvents(fetch(request)), core.firstLane().lane()::execute);
            }
            case REQUEST_NOT_SET -> throw unknownRequest();
        };
    }

    private static AdminResponse.Hash.Builder hash(String name, String hash) {
        return AdminResponse.Hash.newBuilder().setName(name).setHash(hash);
    }

    private static String name(Leaf leaf, Subtree asked) {
        CRC32 hash = new CRC32();
        hash.update(leaf.key().getBytes(StandardCharsets.UTF_8));
        return asked.getKnownList().contains(leaf.key())
                ? leaf.key()
                : "#" + HexFormat.of().toHexDigits(hash.getValue(), 6);
    }

    private CompletionStage<?> keys(AdminRequest request, AdminResponse.KeyPage.Builder out) {
        ByteStore store = stores.apply(request.getStore(), answers);
        long timeoutNanos = store.timeoutNanos(RequestOptions.NONE, false);
        return store.keys(request.getKeys().toByteArray(), RequestOptions.NONE, timeoutNanos)
                .thenAccept(page -> out.addAllKeys(page.items()).setNext(ByteString.copyFrom(page.next())));
    }

    private CompletionStage<?> get(AdminRequest request, AdminResponse.Siblings.Builder out) {
        ByteStore store = stores.apply(request.getStore(), answers);
        long timeoutNanos = store.timeoutNanos(RequestOptions.NONE, false);
        return store.get(request.getGet(), RequestOptions.NONE, timeoutNanos).thenAccept(read -> {
            out.setContext(read.context().toToken());
            for (var sibling : read.values()) {
                byte[] value = sibling.value();
                if (EventFeed.isWithheld(value.length, read.values().size(), request.getWithValues())) {
                    out.addWithheldBytes(value.length);
                } else {
                    out.addValues(UnsafeByteOperations.unsafeWrap(value));
                }
            }
        });
    }

    private Batch fetch(AdminRequest request) {
        FeedId id = new FeedId(request.getEvents().getFeed(), request.getStore(), request.getWithValues());
        EventFeed feed = feeds.get(id);
        if (feed == null) {
            if (feeds.size() == FEEDS_MAX) {
                throw new UnavailableException(
                        "node " + core.id() + " already serves " + FEEDS_MAX + " dashboard pages: close one");
            }
            feed = new EventFeed(core, id.store(), id.withValues());
            feeds.put(id, feed);
            endWhenIdle(id, feed);
        }
        return feed.fetch(request);
    }

    private void endWhenIdle(FeedId id, EventFeed feed) {
        long leftNanos = IDLE_NANOS_MAX - feed.idleNanos();
        if (leftNanos > 0) {
            core.runtime().schedule(leftNanos, () -> core.firstLane().lane().execute(() -> endWhenIdle(id, feed)));
        } else {
            feeds.remove(id);
            feed.close();
        }
    }
}
