package io.dynamo.core.embedded;

import io.dynamo.core.node.NodeCore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Reads the version of this library, and the heap of the JVM. */
public final class ThisJvm {

    private ThisJvm() {}

    static NodeCore.Jvm describe() {
        Runtime jvm = Runtime.getRuntime();
        return new NodeCore.Jvm(version(), () -> jvm.totalMemory() - jvm.freeMemory(), jvm.maxMemory());
    }

    /** Returns the library's version. It is a resource, as the manifest is lost in a fat jar and on the module path. */
    public static String version() {
        try (InputStream in = ThisJvm.class.getResourceAsStream("version.txt")) {
            return in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("version.txt cannot be read", e);
        }
    }
}
