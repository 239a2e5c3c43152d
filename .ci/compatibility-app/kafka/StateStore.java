import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Counts words in a RocksDB state store of Kafka Streams, and copies the counts to a node on RocksDB in the same process. */
class StateStore {
    public static void main(String[] args) {
        var text = Serdes.String();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("words", Consumed.with(text, text))
                .groupByKey()
                .count(Materialized.as(Stores.persistentKeyValueStore("counts")));
        Properties settings = new Properties();
        settings.put("state.dir", args[0] + "/kafka");
        DynamoConfig config = DynamoConfig.empty()
                .with("storage.rocksdb.path", args[0] + "/dynamo")
                .with("request.timeout", "10s");

        try (DynamoNode node = DynamoNode.open(config);
                TopologyTestDriver driver = new TopologyTestDriver(builder.build(), settings)) {
            var words = driver.createInputTopic("words", text.serializer(), text.serializer());
            for (int i = 0; i < 100; i++) {
                words.pipeInput("word" + i % 10, "");
            }
            var copy = node.store("counts", Codec.utf8(), Reconciler.siblings());
            try (var counts = driver.<String, Long>getKeyValueStore("counts").all()) {
                counts.forEachRemaining(count -> copy.put(count.key, count.value.toString()));
            }
            if (copy.scan("").filter(entry -> entry.read().siblings().contains("10")).count() != 10) {
                throw new AssertionError("expected ten words, each counted ten times");
            }
        }
    }
}
