package peers;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.cassandra.service.CassandraDaemon;
import org.apache.cassandra.service.StorageService;

/**
 * Cassandra with three copies on disk, and QUORUM for reads and writes. Its log is synced every ten seconds, and its
 * tables have the formats of cassandra_latest.yaml. The members share their ports, and differ in their addresses.
 */
final class CassandraPeer implements Peer {
    private static final String YAML = """
            cluster_name: peers
            partitioner: org.apache.cassandra.dht.Murmur3Partitioner
            endpoint_snitch: SimpleSnitch
            num_tokens: 16
            auto_bootstrap: false
            listen_address: %1$s
            rpc_address: %1$s
            storage_port: %2$d
            native_transport_port: %3$d
            seed_provider:
              - class_name: org.apache.cassandra.locator.SimpleSeedProvider
                parameters:
                  - seeds: "127.0.0.1,127.0.0.2,127.0.0.3"
            commitlog_sync: periodic
            commitlog_sync_period: 10000ms
            memtable:
              configurations:
                default:
                  class_name: TrieMemtable
            memtable_allocation_type: offheap_objects
            sstable:
              selected_format: bti
            storage_compatibility_mode: NONE
            """;

    private CqlSession session;

    @Override
    public void join(Layout layout, int index) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(layout.directory(index));
        Path yaml = Files.writeString(
                directory.resolve("cassandra.yaml"),
                YAML.formatted("127.0.0." + (index + 1), layout.port(0), layout.port(1)));
        System.setProperty("cassandra.config", yaml.toUri().toString());
        System.setProperty("cassandra.storagedir", directory.toString());
        System.setProperty("cassandra-foreground", "yes");
        new CassandraDaemon().activate();
        Peer.await(() -> StorageService.instance.isNativeTransportRunning()
                && StorageService.instance.getLiveNodesWithPort().size() == layout.nodes()
                && StorageService.instance.getTokenMetadata().getAllEndpoints().size() == layout.nodes());
    }

    @Override
    public void connect(Layout layout) {
        session = CqlSession.builder()
                .addContactPoint(new InetSocketAddress(Layout.HOST, layout.port(1)))
                .withLocalDatacenter("datacenter1")
                .withConfigLoader(DriverConfigLoader.programmaticBuilder()
                        .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "QUORUM")
                        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(10))
                        .build())
                .build();
        define("CREATE KEYSPACE peers WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        define("CREATE TABLE peers.values (key text PRIMARY KEY, value blob)");
    }

    private void define(String statement) {
        session.execute(SimpleStatement.newInstance(statement).setTimeout(Duration.ofMinutes(1)));
    }

    @Override
    public Table table(String name) {
        PreparedStatement select = session.prepare("SELECT value FROM peers." + name + " WHERE key = ?");
        PreparedStatement insert = session.prepare("INSERT INTO peers." + name + " (key, value) VALUES (?, ?)");
        return new Table(
                key -> session.execute(select.bind(key)).one() != null,
                (key, value) -> session.execute(insert.bind(key, ByteBuffer.wrap(value))));
    }
}
