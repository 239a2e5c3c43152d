package io.dynamo.internal;

/** Holds the version of this library. */
public final class Library {
    /** A constant, as the manifest is lost in a fat jar and on the module path. A test compares it with the POM. */
    public static final String VERSION = "0.1.0";

    private Library() {}
}
