import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/**
 * Adds generated values to data directories, and reads those of all runs so far. The argument counts the earlier runs.
 * How RocksDB encodes a block depends on its keys, so there are data sets of many sizes.
 */
class ExistingData {
    public static void main(String[] args) {
        int run = Integer.parseInt(args[0]);
        for (int keys : new int[] {10, 30, 100, 300, 500, 1_000, 3_000, 10_000}) {
            DynamoConfig config = DynamoConfig.empty()
                    .with("storage.rocksdb.path", "existing/" + keys)
                    .with("request.timeout", "10s");
            Map<String, String> expected = new HashMap<>();
            for (int earlier = 0; earlier <= run; earlier++) {
                expected.putAll(generate(earlier, keys));
            }
            // The second start moves the values of the first into table and blob files, and leaves one in the log.
            for (int start = 0; start < 2; start++) {
                try (DynamoNode node = DynamoNode.open(config)) {
                    var store = node.store("values", Codec.utf8(), Reconciler.siblings());
                    store.putAll(generate(run, start == 0 ? keys : 1).entrySet().stream());
                    Map<String, String> found = new HashMap<>();
                    store.scan("").forEach(entry -> found.put(entry.key(), entry.read().value().orElseThrow()));
                    if (!found.equals(expected) || !node.health().ready()) {
                        throw new AssertionError("the data set of " + keys + " keys has changed: " + node.health());
                    }
                }
            }
        }
    }

    /** One value in 200 is large enough for a blob file. */
    private static Map<String, String> generate(int run, int keys) {
        Random random = new Random(run);
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < keys; i++) {
            values.put(run + "-" + i, new BigInteger(500, random).toString(32).repeat(i % 200 == 0 ? 500 : 1));
        }
        return values;
    }
}
