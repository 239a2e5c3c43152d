package io.dynamo.spi;

/** Specifies which failures a completed write survives. */
public enum Durability {
    /**
     * Survives a crash of the process, but perhaps not a power failure: the operating system decides when it writes to
     * disk.
     */
    BUFFERED,
    /** Survives a power failure. */
    SYNC
}
