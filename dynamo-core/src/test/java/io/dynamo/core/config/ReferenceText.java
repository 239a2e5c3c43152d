package io.dynamo.core.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates the reference configuration and docs/configuration.md from the schema. */
final class ReferenceText {

    private static final Map<String, String> SECTIONS = new LinkedHashMap<>();

    static {
        SECTIONS.put("node", "This node.");
        SECTIONS.put("cluster", "The cluster and its members. The same on all nodes.");
        SECTIONS.put("quorum", "Replicas and quorums (Dynamo §4.5), for all stores without their own.");
        SECTIONS.put("request", "Requests.");
        SECTIONS.put("write-id", "Repeated writes.");
        SECTIONS.put("session", "Sessions.");
        SECTIONS.put("message", "Messages between nodes.");
        SECTIONS.put("clock", "Wall clocks.");
        SECTIONS.put("failure-detector", "Failure detection (Dynamo §4.8.3).");
        SECTIONS.put("read", "Replicas that a read contacts.");
        SECTIONS.put("limits", "Limits of sizes and queues.");
        SECTIONS.put("cache", "Caches.");
        SECTIONS.put("hints", "Hinted handoff (Dynamo §4.6).");
        SECTIONS.put("anti-entropy", "Anti-entropy with Merkle trees (Dynamo §4.7).");
        SECTIONS.put("background", "Admission control of background work (Dynamo §6.5).");
        SECTIONS.put("tombstones", "Purging of deleted records.");
        SECTIONS.put("version-vector", "Pruning of version vectors.");
        SECTIONS.put("storage", "Storage engine.");
        SECTIONS.put("transport", "Transport between nodes.");
        SECTIONS.put("stores", "One store, by the name with which the application opens it. The name has no dots.");
        SECTIONS.put(
                "profiles",
                "Named request options. A number above N of the store is refused when the profile is used.");
    }

    /** Read and checked by the plug-ins themselves, so only listed here: name, default, meaning. */
    private static final List<List<String>> PLUGIN_KEYS = List.of(
            List.of(
                    "storage.memory.max-bytes",
                    "a quarter of the heap, shared by the nodes of a LocalCluster, at most 256MiB",
                    "Maximum amount of data in the memory engine; further writes are refused. The heap needs up to a"
                            + " third more."),
            List.of("storage.rocksdb.path", "required", "Directory of the engine; created if missing."),
            List.of("storage.rocksdb.block-cache", "64MiB", "Cache for blocks, indexes and filters."),
            List.of("storage.rocksdb.write-buffer", "32MiB", "Size of the memory table that is flushed to a file."),
            List.of("storage.rocksdb.max-open-files", "512", "Maximum number of table and blob files kept open."),
            List.of("storage.rocksdb.max-queued-batches", "10000", "Maximum number of batches waiting to be written."),
            List.of("storage.rocksdb.max-queued-bytes", "64MiB", "Maximum number of bytes waiting to be written."),
            List.of("storage.rocksdb.native-directory", "", "Directory to which the native library is unpacked."),
            List.of("transport.grpc.host", "127.0.0.1", "Host name or IP address at which other nodes reach this one."),
            List.of(
                    "transport.grpc.bind",
                    "the host",
                    "Address to listen on. Without TLS, only a loopback address is allowed."),
            List.of(
                    "transport.grpc.insecure",
                    "false",
                    "Allows other addresses without TLS: any client of the port can then read, change and delete all"
                            + " data."),
            List.of("transport.grpc.port", "7101", "Port to listen on; 0 lets the system choose."),
            List.of(
                    "transport.grpc.clients",
                    "true",
                    "Whether the same port serves clients outside the cluster (dynamo.v1.KeyValue, Documents and Admin)."),
            List.of("transport.grpc.io-threads", "1", "Event loops for members, and as many for clients."),
            List.of("transport.grpc.queue-frames", "65536", "Maximum number of frames waiting for one peer."),
            List.of(
                    "transport.grpc.queue-bytes",
                    "16MiB",
                    "Maximum number of bytes waiting for one peer, and the longest frame. The same on all nodes, from 512KiB above "
                            + "limits.record to 1GiB."),
            List.of("transport.grpc.keepalive", "10s", "Idle time after which a connection is probed; at least 10s."),
            List.of("transport.grpc.keepalive-timeout", "5s", "Timeout of such a probe."),
            List.of(
                    "transport.grpc.connect-timeout",
                    "2s",
                    "Timeout for connecting to a peer, and again for its first answer."),
            List.of("transport.grpc.reconnect-min", "50ms", "Pause before the first reconnect."),
            List.of("transport.grpc.reconnect-max", "1s", "Longest pause between reconnects."),
            List.of("transport.grpc.tls.cert", "", "Certificate chain of this node, PEM. It must name the node id."),
            List.of("transport.grpc.tls.key", "", "Private key of this node, PEM, PKCS #8."),
            List.of(
                    "transport.grpc.tls.trust",
                    "",
                    "Certificates that sign those of the peers, and revocation lists, PEM."),
            List.of(
                    "transport.grpc.tls.reload",
                    "1m",
                    "Interval at which the files are read and open connections are checked again."),
            List.of(
                    "transport.grpc.tls.max-age",
                    "30m",
                    "Age at which a connection is replaced, to use renewed certificates."),
            List.of(
                    "transport.grpc.access.NAME.read",
                    "",
                    "Stores that the client with this name in its certificate may read; \"*\" for all. Once any right is set, all others are denied. Needs TLS."),
            List.of("transport.grpc.access.NAME.write", "", "Stores that it may write and define."),
            List.of("transport.grpc.access.NAME.admin", "false", "Whether it may change the members, and N, R and W."));

    private ReferenceText() {}

    static String hocon() {
        StringBuilder text = new StringBuilder("""
            # All settings with their meaning, allowed values and defaults. Copy the lines that you want to change.
            # A setting is commented out if its default depends on others, or if it belongs to one store, profile or
            # member. An empty configuration has the same effect as this file. A test keeps it equal to the code.
            dynamo {
            """);
        SECTIONS.forEach((section, purpose) -> {
            text.append("\n  ## ").append(purpose).append('\n');
            settings(section).forEach(setting -> hocon(text, setting));
            PLUGIN_KEYS.stream()
                    .filter(key -> key.get(0).startsWith(section + "."))
                    .forEach(key -> hocon(text, key.get(0), key.get(1), key.get(2)));
        });
        return text.append("}\n").toString();
    }

    private static void hocon(StringBuilder text, SettingDefinition<?> setting) {
        if (setting.computed() || setting.isWild()) {
            hocon(
                    text,
                    setting.name(),
                    setting.defaultValue(),
                    setting.meaning() + " Allowed: " + setting.type().allowed() + ".");
        } else {
            text.append("\n  # ").append(setting.meaning()).append('\n');
            text.append("  # Allowed: ").append(setting.type().allowed()).append(".\n");
            text.append("  ")
                    .append(setting.name())
                    .append(" = ")
                    .append(setting.defaultValue())
                    .append('\n');
        }
    }

    private static void hocon(StringBuilder text, String name, String defaultValue, String meaning) {
        text.append("\n  # ").append(meaning).append('\n');
        text.append("  # Default: ")
                .append(defaultValue.isEmpty() ? "empty" : defaultValue)
                .append(".\n");
        text.append("  # ").append(name).append(" = ...\n");
    }

    static String markdown() {
        StringBuilder text = new StringBuilder("""
            # Configuration

            Generated from the code; a test keeps it equal. The same settings as a file to copy from:
            [dynamo-reference.conf](../dynamo-core/src/main/resources/dynamo-reference.conf).

            - A configuration file is HOCON, JSON or properties, with all settings under `dynamo`. `DynamoConfig.of(Map)` and
              `with(name, value)` use the same names. `${?NAME}` inserts an environment variable.
            - A duration is a number with `us`, `ms`, `s`, `m`, `h` or `d`; a size is a number with `B`, `KiB`, `MiB` or `GiB`.
            - Opening a node reports all unknown keys, wrong values and impossible combinations at once, with file and line.
            - Settings of a storage engine or transport that is not selected are ignored.
            - No file is read from the class path. System properties override the file, but only after `withSystemProperties()`.

            ## Variables

            The library reads no environment variables. The command `dynamo` does: they override its file, and `-Ddynamo.…` overrides them.

            - Write the name in capitals, with `_` for each dot and hyphen: `DYNAMO_CLUSTER_READY_TIMEOUT=1m`, `DYNAMO_CLIENT_TLS_CERT=cert.pem`.
            - A list has commas, and replaces the whole list of the file: `DYNAMO_CLUSTER_SEEDS=a:7101,b:7101`.
            - A name of your own is read in lower case, with `__` for a hyphen: `DYNAMO_STORES_USER__SESSIONS_N` is `stores.user-sessions.n`.
              A name with capitals or underscores needs `-D` or a file.
            - Any other `DYNAMO_…` is an error, except those that Kubernetes sets for a Service, such as `DYNAMO_SERVICE_HOST`.
            """);
        SECTIONS.forEach((section, purpose) -> {
            text.append("\n## ").append(section).append("\n\n").append(purpose).append("\n\n");
            text.append("| setting | allowed | default | meaning |\n|---|---|---|---|\n");
            settings(section)
                    .forEach(setting -> row(
                            text, setting.name(), setting.type().allowed(), setting.defaultValue(), setting.meaning()));
            PLUGIN_KEYS.stream()
                    .filter(key -> key.get(0).startsWith(section + "."))
                    .forEach(key -> row(text, key.get(0), "checked by the plug-in", key.get(1), key.get(2)));
        });
        return text.toString();
    }

    private static void row(StringBuilder text, String name, String allowed, String defaultValue, String meaning) {
        text.append("| `").append(name).append("` | ").append(allowed).append(" | ");
        text.append(defaultValue.isEmpty() ? "empty" : defaultValue)
                .append(" | ")
                .append(meaning)
                .append(" |\n");
    }

    static List<SettingDefinition<?>> settings(String section) {
        return Schema.ALL.stream()
                .filter(setting -> setting.name().startsWith(section + "."))
                .toList();
    }

    static int documented() {
        return SECTIONS.keySet().stream()
                .mapToInt(section -> settings(section).size())
                .sum();
    }
}
