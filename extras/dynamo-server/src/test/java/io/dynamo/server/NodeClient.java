package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;

import com.google.protobuf.ByteString;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.HealthRequest;
import io.dynamo.client.proto.HealthResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.MembersRequest;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.ReadOptions;
import io.dynamo.client.proto.RingRequest;
import io.dynamo.client.proto.Seen;
import io.dynamo.proto.Membership;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.AbstractStub;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Sends each request once, to one node: unlike {@code DynamoClient}, it hides no refusal. Its values are carts, which are
 * sets of items and merge by union.
 */
final class NodeClient implements AutoCloseable {

    private static final String STORE = "carts";

    private final ManagedChannel channel;

    /** The result of a read. */
    record Cart(String key, Set<String> items, Seen seen) {

        /** Returns the cart of a client that has not read it. */
        static Cart unread(String key) {
            return new Cart(key, Set.of(), Seen.newBuilder().setBlind(true).build());
        }
    }

    NodeClient(String address) {
        channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .disableRetry()
                .directExecutor()
                .build();
    }

    Cart get(String key) {
        return get(key, ReadOptions.newBuilder());
    }

    /** Reads a cart in order to add to it. As in the shop, that needs no primary replica. */
    Cart getToAdd(String key) {
        return get(key, ReadOptions.newBuilder().setPr(0));
    }

    private Cart get(String key, ReadOptions.Builder options) {
        GetResponse read = limited(KeyValueGrpc.newBlockingStub(channel))
                .get(GetRequest.newBuilder()
                        .setStore(STORE)
                        .setKey(key)
                        .setOptions(options)
                        .build());
        Set<String> items = new TreeSet<>();
        read.getValuesList()
                .forEach(value -> value.getData().toStringUtf8().lines().forEach(items::add));
        return new Cart(
                key, items, Seen.newBuilder().setContext(read.getContext()).build());
    }

    /** Writes a cart with one more item. */
    void put(Cart cart, String item) {
        Set<String> items = new TreeSet<>(cart.items());
        items.add(item);
        limited(KeyValueGrpc.newBlockingStub(channel))
                .put(PutRequest.newBuilder()
                        .setStore(STORE)
                        .setKey(cart.key())
                        .setValue(ByteString.copyFromUtf8(String.join("\n", items)))
                        .setSeen(cart.seen())
                        .build());
    }

    void add(String key, String item) {
        put(get(key), item);
    }

    void delete(String key) {
        limited(KeyValueGrpc.newBlockingStub(channel))
                .delete(DeleteRequest.newBuilder()
                        .setStore(STORE)
                        .setKey(key)
                        .setSeen(get(key).seen())
                        .build());
    }

    Membership members() {
        return limited(AdminGrpc.newBlockingStub(channel)).members(MembersRequest.getDefaultInstance());
    }

    /** Returns the node's time, which follows the median of the members' clocks. */
    Instant now() {
        return Instant.ofEpochMilli(limited(AdminGrpc.newBlockingStub(channel))
                .ring(RingRequest.getDefaultInstance())
                .getNowMillis());
    }

    void awaitHealth(Predicate<HealthResponse> wanted) {
        patiently("the health of " + channel.authority()).until(this::health, wanted);
    }

    HealthResponse health() {
        return limited(AdminGrpc.newBlockingStub(channel))
                .withWaitForReady()
                .health(HealthRequest.getDefaultInstance());
    }

    private static <S extends AbstractStub<S>> S limited(S stub) {
        return stub.withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
