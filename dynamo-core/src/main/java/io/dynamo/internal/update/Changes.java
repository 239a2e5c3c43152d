package io.dynamo.internal.update;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.internal.operation.Operation;
import io.dynamo.spi.internal.ByteStore.Sibling;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.Write;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds a read and the changes that one or more updates have made to it, before they are sent. It holds bytes, because
 * an update's function may modify the object that it receives.
 *
 * @param unsent the write that stores all changes, if there are any
 * @param dot the unique id of the latest change if the value is a CRDT document; otherwise null
 */
record Changes(
        Siblings read, @Nullable Write unsent, @Nullable Dot dot) {
    static Changes none(Siblings read) {
        return new Changes(read, null, null);
    }

    boolean isEmpty() {
        return unsent == null;
    }

    /** Returns the write of changes that are not empty. */
    Write write() {
        return Objects.requireNonNull(unsent);
    }

    /** Returns the time of the oldest CRDT change in the write, or {@code UNSTAMPED} if it has none. */
    long sinceMillis() {
        return isEmpty() ? Operation.UNSTAMPED : write().sinceMillis();
    }

    /** Returns the values that a read would find after the write, without their expiry. */
    Siblings siblingsAfterWrite() {
        if (isEmpty()) {
            return read;
        }
        byte[] value = write().value();
        byte[] tombstoneMetadata = write().tombstoneMetadata();
        return new Siblings(
                value == null ? List.of() : List.of(new Sibling(ByteBuffer.wrap(value), /* expiresAtMillis= */ 0)),
                read.context(),
                /* isConverged= */ true,
                read.mayMissDelete(),
                /* sessionExpired= */ false,
                List.of(),
                read.trace(),
                read.lowWatermarkMillis(),
                tombstoneMetadata == null ? List.of() : List.of(tombstoneMetadata));
    }
}
