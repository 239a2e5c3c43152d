import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import java.util.List;

/** Adds values to a data directory, and reads those of all runs so far. The argument counts the earlier runs. */
class ExistingData {
    /** RocksDB keeps the first in a table file, and the second in a blob file. */
    private static final List<String> VALUES = List.of("small", "large".repeat(10_000));

    public static void main(String[] args) {
        int run = Integer.parseInt(args[0]);
        DynamoConfig config =
                DynamoConfig.empty().with("storage.rocksdb.path", "existing").with("request.timeout", "10s");
        // The second start moves the values of the first into those files, and leaves its own in the log.
        for (int start = 2 * run; start < 2 * run + 2; start++) {
            try (DynamoNode node = DynamoNode.open(config)) {
                var store = node.store("values", Codec.utf8(), Reconciler.siblings());
                for (String value : VALUES) {
                    store.put(start + "-" + value.length(), value);
                    for (int earlier = 0; earlier <= start; earlier++) {
                        String key = earlier + "-" + value.length();
                        if (!store.get(key).value().orElseThrow().equals(value)) {
                            throw new AssertionError("the value of " + key + " has changed");
                        }
                    }
                }
            }
        }
    }
}
