package peers;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.Document;

/**
 * MongoDB as a replica set of three, with {@code mongod} from the PATH. A write waits until a majority has synced it to
 * the journal, and a read asks the primary. The documents have the fields of {@code DynamoPeer.Page}. The system
 * property {@code connections} limits the client's pool.
 */
final class MongoPeer implements Peer {
    private static final String REPLICA_SET = "peers";

    private MongoClient client;

    @Override
    public void join(Layout layout, int index) throws IOException, InterruptedException {
        startServer(layout, index);
        try (MongoClient own = MongoClients.create("mongodb://" + layout.addresses().get(index))) {
            MongoDatabase admin = own.getDatabase("admin");
            if (index == 0) {
                layout.addresses().forEach(MongoPeer::awaitServer);
                List<Document> members = IntStream.range(0, layout.nodes())
                        .mapToObj(i -> new Document("_id", i).append("host", layout.addresses().get(i)))
                        .toList();
                admin.runCommand(
                        new Document("replSetInitiate", new Document("_id", REPLICA_SET).append("members", members)));
            }
            Peer.await(() -> admin.runCommand(new Document("hello", 1)).containsKey("primary"));
        }
    }

    private static void startServer(Layout layout, int index) throws IOException {
        Path directory = Files.createDirectories(layout.directory(index));
        // setpriv makes the server end with this process, even if that is killed.
        new ProcessBuilder(
                        "setpriv",
                        "--pdeathsig=KILL",
                        "mongod",
                        "--replSet=" + REPLICA_SET,
                        "--bind_ip=" + Layout.HOST,
                        "--port=" + layout.port(index),
                        "--dbpath=" + directory,
                        "--logpath=" + layout.directory().resolveSibling("mongod-" + index + ".log"),
                        "--wiredTigerCacheSizeGB=1",
                        "--nounixsocket",
                        "--quiet")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static void awaitServer(String address) {
        try (MongoClient server = MongoClients.create("mongodb://" + address)) {
            server.getDatabase("admin").runCommand(new Document("ping", 1));
        }
    }

    @Override
    public void connect(Layout layout) {
        // By default, the driver opens only two connections at a time. A caller waits two minutes for one.
        int connections = Integer.getInteger("connections");
        client = MongoClients.create("mongodb://" + String.join(",", layout.addresses()) + "/?replicaSet=" + REPLICA_SET
                + "&w=majority&journal=true&readConcernLevel=majority"
                + "&maxPoolSize=" + connections + "&maxConnecting=" + connections);
    }

    @Override
    public Table table(String name) {
        MongoCollection<Document> pages = client.getDatabase("peers").getCollection(name);
        return new Table(
                key -> pages.find(Filters.eq(key)).first() != null,
                (key, value) -> pages.updateOne(
                        Filters.eq(key),
                        Updates.combine(Updates.inc("visits", 1L), Updates.set("text", Table.textOfSameSize(value))),
                        new UpdateOptions().upsert(true)));
    }
}
