package game;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.client.DynamoClient;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.json.Counters;
import io.dynamo.json.Json;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import io.dynamo.json.Whole;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes records, counters and JSON values on a node with RocksDB. Reads them through gRPC, the dashboard and a backup.
 * Arguments: a directory and a port.
 */
public final class Game {
    record Player(String name, @Sum long coins) {}

    record Bag(@Whole List<Item> items) {}

    static final class Item {
        private String name = "";
    }

    public static void main(String[] args) throws IOException {
        Player nobody = new Player("", 0);
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.engine", "rocksdb")
                .with("storage.rocksdb.path", args[0])
                .with("transport.type", "grpc")
                .with("transport.grpc.port", args[1])
                .with("request.timeout", "10s");
        DynamoConfig remote =
                DynamoConfig.empty().with("client.seeds", "127.0.0.1:" + args[1]).with("client.timeout", "10s");
        try (DynamoNode node = DynamoNode.open(config);
                DynamoClient client = DynamoClient.connect(remote)) {
            Records.open(node, "players", nobody).update("alice", old -> new Player("Alice", old.coins() + 5));
            System.out.println(Records.open(client, "players", nobody).get("alice").orElseThrow());
            Counters.open(node, "likes").add("post", 2);
            Counters.open(client, "likes").add("post", 5);
            Item sword = new Item();
            sword.name = "sword";
            Records.open(client, "bags", new Bag(List.of())).put("alice", new Bag(List.of(sword)));
            items(client).put("best", sword);
            backUpAndRestore(client, Path.of(args[0] + ".jsonl.gz"));
            try (Dashboard dashboard = Dashboard.of(client).showValues("players").start(0)) {
                print(dashboard, "/", "");
                print(dashboard, "/api/overview", "healthy");
                print(dashboard, "/stores/players/api/cluster", "");
                print(dashboard, "/stores/players/api/data/alice", "");
            }
        }
    }

    private static Store<Item> items(Dynamo dynamo) {
        return dynamo.store("items", Json.codec(Item.class), Reconciler.lastWriteWins());
    }

    private static void backUpAndRestore(Dynamo from, Path file) throws IOException {
        Backup.of(from).writeTo(file);
        try (DynamoNode empty = DynamoNode.open(DynamoConfig.empty().with("request.timeout", "10s"))) {
            Restore.from(file).into(empty);
            Bag bag = Records.open(empty, "bags", new Bag(List.of())).get("alice").orElseThrow();
            System.out.println("restored: " + Counters.open(empty, "likes").get("post") + " likes, a "
                    + bag.items().get(0).name + " and a " + items(empty).get("best").value().orElseThrow().name);
        }
    }

    /** Prints the first answer that contains the text. */
    private static void print(Dashboard dashboard, String path, String text) throws IOException {
        String body;
        do {
            try (InputStream in = URI.create("http://127.0.0.1:" + dashboard.port() + path).toURL().openStream()) {
                body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        } while (!body.contains(text));
        System.out.println(body);
    }
}
