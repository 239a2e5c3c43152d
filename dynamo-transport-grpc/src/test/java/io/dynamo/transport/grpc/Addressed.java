package io.dynamo.transport.grpc;

import io.dynamo.spi.Frame;
import java.nio.charset.StandardCharsets;

/** A frame that only the named node may receive. */
record Addressed(String receiver) implements Frame {
    @Override
    public byte[] bytes() {
        return receiver.getBytes(StandardCharsets.UTF_8);
    }
}
