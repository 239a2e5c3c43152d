package io.dynamo.core.embedded;

import io.dynamo.core.node.NodeCore;
import io.dynamo.internal.Library;

/** Reads the version of this library, and the heap of the JVM. */
final class ThisJvm {

    private ThisJvm() {}

    static NodeCore.Jvm describe() {
        Runtime jvm = Runtime.getRuntime();
        return new NodeCore.Jvm(Library.VERSION, () -> jvm.totalMemory() - jvm.freeMemory(), jvm.maxMemory());
    }
}
