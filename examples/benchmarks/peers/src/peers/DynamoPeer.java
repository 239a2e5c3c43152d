package peers;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Dynamo over gRPC, with N = 3 and R = W = 2. System properties that begin with "dynamo." are settings of the nodes. */
final class DynamoPeer implements Peer {
    private static final String TIMEOUT = "5s"; // Cold JVMs on shared cores miss the default.

    record Page(@Sum long visits, String text) {}

    private Dynamo dynamo;
    private DynamoConfig clientConfig;
    private Path backup;

    @Override
    public void join(Layout layout, int index) throws InterruptedException {
        DynamoConfig config = DynamoConfig.empty()
                .with("node.id", "node" + index)
                .with("transport.grpc.port", layout.port(index))
                .with("cluster.ready-timeout", "2m")
                .with("request.timeout", TIMEOUT)
                .withSystemProperties();
        for (int i = 0; i < layout.nodes(); i++) { // All are seeds, so they found the cluster together.
            config = config.with("cluster.seeds." + i, layout.addresses().get(i));
        }
        config = config.with("storage.engine", config.storageEngine()); // memory, unless a property selects RocksDB
        if (config.get("storage.engine").equals(Optional.of("rocksdb"))) {
            config = config.with("storage.rocksdb.path", layout.directory(index));
        }
        DynamoNode node = DynamoNode.open(config);
        Peer.await(() -> node.status().getMembersList().size() == layout.nodes()
                && node.health().ready()
                && node.health().missing().isEmpty());
        dynamo = node;
    }

    @Override
    public void connect(Layout layout) {
        backup = Path.of(layout.directory(0) + "-backup.gz");
        clientConfig = DynamoConfig.empty()
                .with("client.seeds", String.join(",", layout.addresses()))
                .with("client.timeout", TIMEOUT);
        dynamo = DynamoClient.connect(clientConfig);
    }

    @Override
    public Table table(String name) {
        return switch (name) {
            case "values" ->
                Boolean.getBoolean("records")
                        ? pages()
                        : Boolean.getBoolean("siblings") ? siblings("values") : lastWriteWins(dynamo);
            case "values/r1" -> lastWriteWins(dynamo, new Option[] {Option.r(1)});
            case "values/r1w3" -> lastWriteWins(dynamo, new Option[] {Option.r(1)}, Option.w(3));
            case "values/any" -> lastWriteWins(DynamoClient.connect(clientConfig.with("client.routing", "any")));
            case "mixed" -> mixed(lastWriteWins(dynamo), siblings("siblings"));
            case "records" -> records();
            case "counters" -> counters();
            default -> throw new IllegalArgumentException("Dynamo has no table " + name);
        };
    }

    @Override
    public Numbers numbers() {
        Store<String> store = dynamo.store("numbers", Codec.utf8(), Reconciler.lastWriteWins());
        return new Numbers(
                key -> Long.parseLong(store.get(key).value().orElseThrow()),
                (key, value) -> store.put(key, Long.toString(value), Context.none()),
                (key, listener) ->
                        store.watch(key, read -> read.value().map(Long::valueOf).ifPresent(listener::accept)));
    }

    @Override
    public long bulk(String job, Map<String, byte[]> entries) throws IOException {
        Store<byte[]> store = dynamo.store("values", Codec.bytes(), Reconciler.lastWriteWins());
        return switch (job) {
            case "putAll" -> store.putAll(entries.entrySet().stream());
            case "getAll" ->
                store.getAll(entries.keySet()).reads().values().stream()
                        .filter(read -> read.value().isPresent())
                        .count();
            case "backup" -> Backup.of(dynamo).writeTo(backup).keys();
            default ->
                Restore.from(backup).store("values").as("restored").into(dynamo).keys().get(Restore.Effect.CREATED);
        };
    }

    private static Table lastWriteWins(Dynamo dynamo) {
        return lastWriteWins(dynamo, new Option[0]);
    }

    private static Table lastWriteWins(Dynamo dynamo, Option[] readOptions, Option... writeOptions) {
        Store<byte[]> store = dynamo.store("values", Codec.bytes(), Reconciler.lastWriteWins());
        return new Table(
                key -> store.get(key, readOptions).value().isPresent(),
                (key, value) -> store.put(key, value, Context.none(), writeOptions));
    }

    /** Keeps half of the keys in each of two tables. */
    private static Table mixed(Table even, Table odd) {
        Function<String, Table> tableOf = key -> key.hashCode() % 2 == 0 ? even : odd;
        return new Table(
                key -> tableOf.apply(key).read().test(key),
                (key, value) -> tableOf.apply(key).write().accept(key, value));
    }

    private Table siblings(String name) {
        Store<byte[]> store = dynamo.store(name, Codec.bytes(), (first, second) -> first);
        return new Table(
                key -> store.get(key).value().isPresent(),
                (key, value) -> store.update(key, old -> Optional.of(value)));
    }

    /** Stores Java records, as the README does. */
    private Table pages() {
        Records<Page> pages = Records.open(dynamo, "values", new Page(0, ""));
        return new Table(
                key -> pages.get(key).isPresent(),
                (key, value) -> pages.update(key, page -> new Page(page.visits() + 1, Table.textOfSameSize(value))));
    }

    private Table records() {
        Store<Document> store = dynamo.store("records", Document.CODEC, Document.RECONCILER);
        return new Table(
                key -> store.get(key).value().isPresent(),
                (key, value) -> {
                    String field = Table.anyField();
                    store.update(key, old -> Optional.of(old.orElseThrow().set(field, Table.text(value))));
                },
                (key, value) -> store.update(key, old -> Optional.of(withAllFields(Table.text(value)))));
    }

    private static Document withAllFields(String text) {
        Document document = Document.EMPTY;
        for (String field : Table.FIELDS) {
            document = document.set(field, text);
        }
        return document;
    }

    private Table counters() {
        Counters counters = Counters.open(dynamo, "counters");
        return new Table(key -> counters.get(key) > 0, (key, value) -> counters.add(key, 1));
    }
}
