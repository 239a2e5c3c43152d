package io.dynamo.spi;

/**
 * Creates transports of one kind. Found by {@link java.util.ServiceLoader} and chosen by the setting
 * {@code transport.type}.
 */
public interface TransportProvider {

    /**
     * Returns the transport's name in the configuration.
     *
     * @return the name, for example {@code grpc}
     */
    String name();

    /**
     * Creates a transport without starting it.
     *
     * @param config the settings under {@code transport.NAME}; collects the problems found
     * @param identity the identity of this node, which other nodes may verify
     */
    Transport create(PluginConfig config, Identity identity);

    /** Identifies a node. */
    record Identity(String cluster, String node) {}
}
