package perf.dynamo;
import io.dynamo.api.*;
import java.util.Map;
/** One of three members on loopback; gRPC, in memory or on RocksDB (-Dengine), N=3, R=W=2. */
public final class Node {
  static final int PORT = Integer.getInteger("port", 7200);
  static DynamoNode start(int idx) {
    String id = "" + (char) ('a' + idx - 1);
    DynamoConfig c = DynamoConfig.of(Map.of("node.id", id, "cluster.name", "perf", "transport.type", "grpc", "transport.grpc.port", "" + (PORT + idx), "request.timeout", "5s", "write-id.retention", "10s", "cluster.ready-timeout", "3s"));
    // The first two found the cluster, as the third may start only with the load.
    for (int i = 0; i < 2; i++) c = c.with("cluster.seeds." + i, "127.0.0.1:" + (PORT + 1 + i));
    String engine = System.getProperty("engine", "memory");
    c = c.with("storage.engine", engine);
    c = engine.equals("rocksdb") ? c.with("storage.rocksdb.path", System.getProperty("workdir") + "/data/" + id) : c.with("storage.memory.max-bytes", "700MiB");
    for (String k : System.getProperties().stringPropertyNames()) if (k.startsWith("dynamo.")) c = c.with(k, System.getProperty(k));
    return DynamoNode.open(c);
  }
  public static void main(String[] a) throws Exception {
    DynamoNode n = start(Integer.parseInt(a[0]));
    // With the load inside the third member, the first two serve before they are a quorum of all.
    System.out.println("SERVING"); Thread.sleep(3 * 3_600_000L); n.close(); System.exit(0);
  }
}
