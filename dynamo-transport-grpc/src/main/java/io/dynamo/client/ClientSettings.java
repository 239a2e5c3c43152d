package io.dynamo.client;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoConfig.Setting;
import io.dynamo.internal.Addresses;
import io.dynamo.spi.Address;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.SettingDeclaration;
import io.dynamo.spi.internal.ConfigUnits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings under {@code client}.
 *
 * @param seeds the nodes from which the client first fetches the ring
 * @param cluster the name that the cluster must have; empty for any
 * @param timeout the time limit of an operation, including all attempts
 * @param connectTimeout the time limit for the first fetch of the ring, including all attempts
 * @param refresh the interval at which the ring is fetched
 * @param followsRing whether a request goes to a primary replica of its key first, rather than to any node
 * @param zone the zone whose nodes are asked first; empty for none
 * @param inFlightMax the number of operations that may run at the same time
 * @param maxResponseBytes the size of the largest response accepted
 */
record ClientSettings(
        List<Address> seeds,
        String cluster,
        Duration timeout,
        Duration connectTimeout,
        Duration refresh,
        boolean followsRing,
        String zone,
        int inFlightMax,
        int maxResponseBytes,
        Tls tls) {

    private static final String PREFIX = "client";
    private static final List<String> NAMES = SettingDeclaration.builtIn().stream()
            .map(SettingDeclaration::name)
            .filter(name -> name.startsWith(PREFIX + "."))
            .toList();

    /**
     * The settings under {@code client.tls}. If no file is set, connections use plaintext.
     *
     * @param cert the file with the client's certificate chain, PEM
     * @param key the file with its private key, PEM, PKCS #8
     * @param trust the file with the certificates that sign those of nodes, and their revocation lists, PEM
     */
    record Tls(String cert, String key, String trust) {
        boolean enabled() {
            return !cert.isEmpty();
        }
    }

    /** Reads the settings, or throws a {@link ConfigException} that lists every problem found. */
    static ClientSettings read(DynamoConfig config) {
        Map<String, Setting> given = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        config.settings().forEach((name, setting) -> {
            if (name.startsWith(PREFIX + ".")) {
                given.put(name.substring(PREFIX.length() + 1), setting);
            } else {
                problems.add(name + " (" + setting.origin() + "): not a client setting; nearest known: "
                        + ConfigUnits.nearest(name, NAMES));
            }
        });
        PluginConfig client = new PluginConfig(PREFIX, given).declareBuiltIn(PREFIX);
        ClientSettings settings = new ClientSettings(
                seeds(client, given),
                client.text("cluster"),
                client.duration("timeout"),
                client.duration("connect-timeout"),
                client.duration("refresh"),
                client.text("routing").equals("ring"),
                client.text("zone"),
                client.number("in-flight"),
                Math.toIntExact(client.bytes("max-response")),
                tls(client));
        problems.addAll(client.problems());
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return settings;
    }

    /** Refuses the settings of a store in a source that cannot list its names, as {@link #read} refuses listed ones. */
    static void refuseStoreSettings(DynamoConfig config, String store) {
        List<String> problems = SettingDeclaration.builtIn().stream()
                .map(SettingDeclaration::name)
                .filter(name -> name.startsWith("stores.NAME."))
                .map(name -> name.replace("NAME", store))
                .flatMap(name -> config
                        .lookup()
                        .flatMap(source -> source.apply(name))
                        .map(setting -> name + " (" + setting.origin() + "): not a client setting; set it on the nodes")
                        .stream())
                .toList();
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    /** Reads the seeds from a list ({@code seeds.0}, {@code seeds.1}, …) or from text separated by commas. */
    private static List<Address> seeds(PluginConfig client, Map<String, Setting> given) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; given.containsKey("seeds." + i); i++) {
            texts.add(client.text("seeds." + i, ""));
        }
        if (texts.isEmpty()) {
            String text = client.text("seeds");
            List<String> parts = Stream.of(text.split(",", -1))
                    .filter(part -> !part.isBlank())
                    .toList();
            texts.addAll(parts.isEmpty() ? List.of(text) : parts);
        } else if (given.containsKey("seeds")) {
            client.refuse("seeds", "either a list or a text with commas, not both");
        }
        List<Address> seeds = new ArrayList<>();
        for (String text : texts) {
            Optional<Address> seed = Addresses.parse(text).filter(address -> address.port() > 0);
            if (seed.isEmpty()) {
                if (given.keySet().stream().anyMatch(name -> name.startsWith("seeds"))) {
                    client.refuse(
                            given.containsKey("seeds") ? "seeds" : "seeds." + seeds.size(),
                            "host:port with a port from 1 to 65535, several separated by commas or as a list");
                }
                return List.of();
            }
            seeds.add(seed.get());
        }
        return seeds;
    }

    private static Tls tls(PluginConfig client) {
        Tls tls = new Tls(client.text("tls.cert"), client.text("tls.key"), client.text("tls.trust"));
        boolean any =
                !tls.cert().isEmpty() || !tls.key().isEmpty() || !tls.trust().isEmpty();
        if (any && (tls.cert().isEmpty() || tls.key().isEmpty() || tls.trust().isEmpty())) {
            client.refuse("tls.cert", "client.tls.cert, client.tls.key and client.tls.trust together, or none of them");
        }
        return tls;
    }
}
