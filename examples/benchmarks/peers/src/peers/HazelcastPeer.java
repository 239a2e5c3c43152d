package peers;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.EntryEvent;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import com.hazelcast.map.listener.EntryAddedListener;
import com.hazelcast.map.listener.EntryUpdatedListener;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.DataSerializable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/** Hazelcast with three copies in memory. A write to a map waits for all three, and a read asks the primary. */
final class HazelcastPeer implements Peer {
    private HazelcastInstance hazelcast;

    @Override
    public void join(Layout layout, int index) throws InterruptedException {
        Config config = new Config()
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .addMapConfig(new MapConfig("values").setBackupCount(2))
                .addMapConfig(new MapConfig("numbers").setBackupCount(2))
                .addMapConfig(new MapConfig("counters").setBackupCount(2))
                .addMapConfig(new MapConfig("records").setBackupCount(2).setInMemoryFormat(InMemoryFormat.OBJECT));
        NetworkConfig network = config.getNetworkConfig().setPort(layout.port(index));
        network.getInterfaces().setEnabled(true).addInterface(Layout.HOST);
        network.getJoin().getAutoDetectionConfig().setEnabled(false);
        network.getJoin().getTcpIpConfig().setEnabled(true).setMembers(layout.addresses());
        hazelcast = Hazelcast.newHazelcastInstance(config);
        Peer.await(() -> hazelcast.getCluster().getMembers().size() == layout.nodes()
                && hazelcast.getPartitionService().isClusterSafe());
    }

    @Override
    public void connect(Layout layout) {
        ClientConfig config = new ClientConfig();
        config.getNetworkConfig().setAddresses(layout.addresses());
        hazelcast = HazelcastClient.newHazelcastClient(config);
    }

    @Override
    public Table table(String name) {
        return switch (name) {
            case "values", "values/r1w3", "mixed" -> values();
            case "records" -> records();
            case "counters" -> counters();
            default -> throw new IllegalArgumentException("Hazelcast has no table " + name);
        };
    }

    @Override
    public Numbers numbers() {
        IMap<String, Long> map = hazelcast.getMap("numbers");
        return new Numbers(map::get, map::set, (key, listener) -> map.addEntryListener(new OnPut(listener), key, true));
    }

    private record OnPut(LongConsumer listener)
            implements EntryAddedListener<String, Long>, EntryUpdatedListener<String, Long> {
        @Override
        public void entryAdded(EntryEvent<String, Long> event) {
            listener.accept(event.getValue());
        }

        @Override
        public void entryUpdated(EntryEvent<String, Long> event) {
            listener.accept(event.getValue());
        }
    }

    @Override
    public long bulk(String job, Map<String, byte[]> entries) {
        IMap<String, byte[]> map = hazelcast.getMap("values");
        if (job.equals("getAll")) {
            return map.getAll(entries.keySet()).size();
        }
        map.putAll(entries);
        return entries.size();
    }

    private Table values() {
        IMap<String, byte[]> map = hazelcast.getMap("values");
        return new Table(key -> map.get(key) != null, map::set);
    }

    private Table records() {
        IMap<String, Map<String, String>> map = hazelcast.getMap("records");
        return new Table(
                key -> map.get(key) != null,
                (key, value) -> map.executeOnKey(key, new SetField(Table.anyField(), Table.text(value))),
                (key, value) -> {
                    Map<String, String> fields = new HashMap<>();
                    Table.FIELDS.forEach(field -> fields.put(field, Table.text(value)));
                    map.set(key, fields);
                });
    }

    /** Uses an entry processor, which waits for the backups. A PN counter would acknowledge a single copy. */
    private Table counters() {
        IMap<String, Long> map = hazelcast.getMap("counters");
        return new Table(key -> map.get(key) != null, (key, value) -> map.executeOnKey(key, new Increment()));
    }

    /** Adds one to a counter, on the primary and on each backup. */
    public static final class Increment implements EntryProcessor<String, Long, Long>, DataSerializable {
        @Override
        public Long process(Map.Entry<String, Long> entry) {
            long sum = entry.getValue() == null ? 1 : entry.getValue() + 1;
            entry.setValue(sum);
            return sum;
        }

        @Override
        public void writeData(ObjectDataOutput out) {}

        @Override
        public void readData(ObjectDataInput in) {}
    }

    /** Sets one field of a record, on the primary and on each backup. */
    public static final class SetField implements EntryProcessor<String, Map<String, String>, Void>, DataSerializable {
        private String field;
        private String text;

        public SetField() {}

        SetField(String field, String text) {
            this.field = field;
            this.text = text;
        }

        @Override
        public Void process(Map.Entry<String, Map<String, String>> entry) {
            Map<String, String> fields = entry.getValue();
            fields.put(field, text);
            entry.setValue(fields);
            return null;
        }

        @Override
        public void writeData(ObjectDataOutput out) throws IOException {
            out.writeString(field);
            out.writeString(text);
        }

        @Override
        public void readData(ObjectDataInput in) throws IOException {
            field = in.readString();
            text = in.readString();
        }
    }
}
