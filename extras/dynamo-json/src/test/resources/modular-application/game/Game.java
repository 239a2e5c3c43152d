package game;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.client.DynamoClient;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Writes a record on a node with RocksDB, and reads it through gRPC and the dashboard. Arguments: a directory and a port. */
public final class Game {
    record Player(String name, @Sum long coins) {}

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
            try (Dashboard dashboard = Dashboard.of(client).showValues("players").start(0)) {
                print(dashboard, "/", "");
                print(dashboard, "/api/overview", "healthy");
                print(dashboard, "/stores/players/api/cluster", "");
                print(dashboard, "/stores/players/api/data/alice", "");
            }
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
