package game;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;

/** Writes a record on a node with RocksDB, and reads it through gRPC. Arguments: a directory and a port. */
public final class Game {
    record Player(String name, @Sum long coins) {}

    public static void main(String[] args) {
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
        }
    }
}
