package io.dynamo.spi;

/**
 * Opens storage engines of one kind. Found by {@link java.util.ServiceLoader} and chosen by the setting
 * {@code storage.engine}.
 */
public interface StorageProvider {

    /**
     * Returns the engine's name in the configuration.
     *
     * @return the name, for example {@code rocksdb}
     */
    String name();

    /**
     * Returns the durability of a store that does not configure one.
     *
     * @return the durability that this kind of engine promises by default
     */
    Durability defaultDurability();

    /**
     * Reads the engine's settings without touching the disk, so that the problems of all plug-ins are reported
     * together.
     *
     * @param config the settings under {@code storage.NAME}; collects the problems found
     */
    Opener configure(PluginConfig config);

    /** Opens a configured engine. It may be called again once the previous engine is closed. */
    @FunctionalInterface
    interface Opener {
        /**
         * Opens the engine.
         *
         * @throws StorageException if the storage cannot be opened, or is damaged so that missing data cannot be
         *     determined
         */
        StorageEngine open();
    }
}
