package io.dynamo.core.embedded;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.ClusterAdmin;
import io.dynamo.api.Health;
import io.dynamo.api.Option;
import io.dynamo.api.StoreQuorum;
import io.dynamo.api.WriteId;
import io.dynamo.core.client.StoreClient;
import io.dynamo.core.client.TypedAsyncStore;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.coordinator.KeyPage;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.Ring;
import io.dynamo.spi.ClientService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves remote clients, whose calls a transport receives, on an embedded node. Thread: any. */
final class EmbeddedClientService implements ClientService {

    /** A page takes keys of further partitions until it has this many, or an eighth of the timeout has passed. */
    private static final int KEYS_PER_PAGE = 256;

    private final EmbeddedNode node;
    private final NodeCore core;

    EmbeddedClientService(EmbeddedNode node, NodeCore core) {
        this.node = node;
        this.core = core;
    }

    @Override
    public AsyncStore<byte[]> store(String name) {
        return node.bytes(name);
    }

    @Override
    public CompletionStage<Page> keys(String store, byte[] page, Option... options) {
        TypedAsyncStore<byte[]> bytes = node.bytes(store);
        Position first = Position.parse(page, core.partitions());
        ReadPlan plan = bytes.client().keysPlan(options);
        Gathering gathering = new Gathering(bytes.client(), plan, core.runtime().nanoTime());
        return bytes.admitted(
                () -> bytes.client().enter("keys", "", null),
                () -> bytes.deliver(gathering.from(first), Function.identity()));
    }

    @Override
    public WriteId newWriteId() {
        return node.newWriteId();
    }

    @Override
    public String cluster() {
        return core.settings().cluster().name();
    }

    @Override
    public Location locate(String key) {
        long position = Ring.position(key.getBytes(StandardCharsets.UTF_8));
        return new Location(position, Ring.partition(position, core.partitions()));
    }

    @Override
    public RingView ring() {
        List<ClusterState.Member> present = core.membership().state().members().stream()
                .filter(member -> member.standing() != ClusterState.Standing.REMOVED && !member.isExpected())
                .toList();
        List<String> ids = present.stream().map(ClusterState.Member::id).toList();
        RoutingTable routing = core.routing();
        List<List<Integer>> lists = new ArrayList<>(core.partitions());
        for (int partition = 0; partition < core.partitions(); partition++) {
            lists.add(Arrays.stream(routing.preferenceList(partition))
                    .map(Peer::id)
                    .map(ids::indexOf)
                    .toList());
        }
        List<Member> members = present.stream()
                .map(member -> new Member(member.id(), member.address(), member.zone()))
                .toList();
        List<StoreView> stores =
                node.admin().members().quorums().stream().map(this::view).toList();
        return new RingView(
                ringDigest(),
                core.runtime().wallMillis(),
                members,
                List.copyOf(lists),
                stores.subList(1, stores.size()),
                stores.get(0));
    }

    private StoreView view(StoreQuorum quorum) {
        NodeSettings.Mode mode = core.settings().store(quorum.store()).mode();
        return new StoreView(quorum.store(), quorum.n(), mode == NodeSettings.Mode.LWW);
    }

    @Override
    public long ringDigest() {
        // Clients need the addresses as well, which change with the number.
        return core.routing().digest() + core.membership().state().number();
    }

    @Override
    public ClusterAdmin admin() {
        return node.admin();
    }

    @Override
    public Health health() {
        return core.health();
    }

    /**
     * Marks where a page begins.
     *
     * @param partition the partition
     * @param after the last key before the page
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Position(int partition, byte[] after) {

        static Position parse(byte[] page, int partitions) {
            if (page.length == 0) {
                return new Position(0, KeyPage.first());
            }
            int partition =
                    page.length < Integer.BYTES ? -1 : ByteBuffer.wrap(page).getInt();
            if (partition < 0 || partition >= partitions) {
                throw new IllegalArgumentException("page (" + page.length
                        + " bytes) is not valid; allowed: empty, or next_page of the page before");
            }
            return new Position(partition, Arrays.copyOfRange(page, Integer.BYTES, page.length));
        }

        byte[] bytes(int partitions) {
            return partition == partitions
                    ? new byte[0]
                    : ByteBuffer.allocate(Integer.BYTES + after.length)
                            .putInt(partition)
                            .put(after)
                            .array();
        }
    }

    /** Collects the keys of several partitions in one page. */
    private final class Gathering {
        private final StoreClient<byte[]> client;
        private final ReadPlan plan;
        private final long startNanos;
        private final List<String> keys = new ArrayList<>();

        Gathering(StoreClient<byte[]> client, ReadPlan plan, long startNanos) {
            this.client = client;
            this.plan = plan;
            this.startNanos = startNanos;
        }

        CompletableFuture<Page> from(Position position) {
            return client.keys(position.partition(), position.after(), plan)
                    .thenComposeAsync(
                            page -> {
                                page.keys().forEach(key -> keys.add(new String(key, StandardCharsets.UTF_8)));
                                Position next = page.more()
                                        ? new Position(position.partition(), page.after())
                                        : new Position(position.partition() + 1, KeyPage.first());
                                boolean isFull = keys.size() >= KEYS_PER_PAGE
                                        || next.partition() == core.partitions()
                                        || elapsedNanos() >= plan.timeoutNanos() / 8;
                                return isFull
                                        ? CompletableFuture.completedFuture(
                                                new Page(List.copyOf(keys), next.bytes(core.partitions())))
                                        : from(next);
                            },
                            core.runtime().answers());
        }

        private long elapsedNanos() {
            return core.runtime().nanoTime() - startNanos;
        }
    }
}
