import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.backup.Backup;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Id;
import io.dynamo.json.Json;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.io.OutputStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the README's program, and then records on two nodes with RocksDB and gRPC, through a client. */
class Application {
    record Item(@Id String id, @Sum long count) {}

    sealed interface Payment {}

    record Card(String digits) implements Payment {}

    record Cart(@Sum long visits, Set<String> tags, List<Item> items) {
        public boolean isEmpty() {
            return items.isEmpty();
        }

        public int getSize() {
            return items.size();
        }
    }

    public static void main(String[] args) throws Exception {
        try {
            Json.codec(Cart.class);
        } catch (IllegalStateException refusal) {
            // Any other failure is a crash. The README's program must now be refused too.
        }
        Main.main(args);

        Cart empty = new Cart(0, Set.of(), List.of());
        Cart full = new Cart(1, new LinkedHashSet<>(List.of("b", "a")), List.of(new Item("book", 2)));
        expect(
                "{\"items\":[{\"count\":2,\"id\":\"book\"}],\"tags\":[\"a\",\"b\"],\"visits\":1}",
                new String(Json.codec(Cart.class).encode(full)));
        Codec<Payment> payments = Json.codec(Payment.class);
        expect(new Card("1"), payments.decode(payments.encode(new Card("1"))));

        DynamoConfig config = DynamoConfig.of(Map.of(
                "storage.engine", "rocksdb",
                "storage.rocksdb.path", "data",
                "transport.type", "grpc",
                "transport.grpc.port", "0",
                "request.timeout", "10s"));
        try (LocalCluster cluster = DynamoNode.local(2, config);
                DynamoClient client = DynamoClient.connect(DynamoConfig.of(Map.of(
                        "client.seeds", cluster.node("a").admin().members().members().get(0).address(),
                        "client.timeout", "10s")))) {
            Records.open(client, "carts", empty).update("alice", cart -> full);
            expect(full, Records.open(cluster.node("b"), "carts", empty).get("alice").orElseThrow());
            expect(full, Records.open(client, "carts", empty).get("alice").orElseThrow());
            expect(true, client.health().live());
            expect(1L, Backup.of(client).writeTo(OutputStream.nullOutputStream()).keys());
        }
    }

    private static void expect(Object expected, Object seen) {
        if (!expected.equals(seen)) {
            throw new AssertionError("expected " + expected + ", but saw " + seen);
        }
    }
}
