package peers;

import org.apache.ignite.Ignite;
import org.apache.ignite.IgniteCache;
import org.apache.ignite.Ignition;
import org.apache.ignite.cache.CacheWriteSynchronizationMode;
import org.apache.ignite.cluster.ClusterState;
import org.apache.ignite.configuration.CacheConfiguration;
import org.apache.ignite.configuration.DataRegionConfiguration;
import org.apache.ignite.configuration.DataStorageConfiguration;
import org.apache.ignite.configuration.IgniteConfiguration;
import org.apache.ignite.configuration.WALMode;
import org.apache.ignite.spi.discovery.tcp.TcpDiscoverySpi;
import org.apache.ignite.spi.discovery.tcp.ipfinder.vm.TcpDiscoveryVmIpFinder;

/**
 * Ignite with three copies on disk. A read asks the primary. A write waits until all three have synced it (system
 * property {@code wal=FSYNC}), or passed it to the operating system ({@code wal=LOG_ONLY}, like Dynamo's "buffered").
 */
final class IgnitePeer implements Peer {
    private static final String CACHE = "values";
    private static final int COPIES = 3;

    private Ignite ignite;

    @Override
    public void join(Layout layout, int index) throws InterruptedException {
        ignite = Ignition.start(configuration(layout, index));
        // Only the members that are present at the activation store data.
        Peer.await(() -> ignite.cluster().forServers().nodes().size() == layout.nodes());
        if (index == 0) {
            ignite.cluster().state(ClusterState.ACTIVE);
        }
        Peer.await(() -> ignite.cluster().state() == ClusterState.ACTIVE);
        Peer.await(() -> ignite.cache(CACHE) != null
                && ignite.affinity(CACHE).mapPartitionToPrimaryAndBackups(0).size() == COPIES);
    }

    private static IgniteConfiguration configuration(Layout layout, int index) {
        TcpDiscoverySpi discovery = new TcpDiscoverySpi()
                .setLocalPort(layout.port(index))
                .setIpFinder(new TcpDiscoveryVmIpFinder().setAddresses(layout.addresses()));
        DataStorageConfiguration storage = new DataStorageConfiguration()
                .setWalMode(WALMode.valueOf(System.getProperty("wal")))
                .setDefaultDataRegionConfiguration(
                        new DataRegionConfiguration().setMaxSize(1L << 30).setPersistenceEnabled(true));
        CacheConfiguration<String, byte[]> cache = new CacheConfiguration<String, byte[]>(CACHE)
                .setBackups(COPIES - 1)
                .setWriteSynchronizationMode(CacheWriteSynchronizationMode.FULL_SYNC)
                .setReadFromBackup(false); // Each member has a copy, so no read would leave its process.
        return new IgniteConfiguration()
                .setConsistentId("node" + index)
                .setLocalHost(Layout.HOST)
                .setWorkDirectory(layout.directory(index).toString())
                .setMetricsLogFrequency(0)
                .setDiscoverySpi(discovery)
                .setDataStorageConfiguration(storage)
                .setCacheConfiguration(cache);
    }

    @Override
    public void connect(Layout layout) {
        throw new UnsupportedOperationException("Ignite is measured embedded only");
    }

    @Override
    public Table table(String name) {
        IgniteCache<String, byte[]> cache = ignite.cache(name);
        return new Table(key -> cache.get(key) != null, cache::put);
    }
}
