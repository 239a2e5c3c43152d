package io.dynamo.internal.update;

import io.dynamo.api.WriteId;
import io.dynamo.spi.internal.ByteStore.Write;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the writes of the recent failed updates of a node or client, by the write id that the caller was given.
 * Thread-safe.
 *
 * <p>The caller of a put can pass the same value again when it retries. The caller of an update has only a function,
 * which might return another value for the same id, so the retry takes the original write from here. The oldest entries
 * are dropped beyond 8 MiB. A retry that finds no entry fails, and changes nothing.
 */
public final class FailedUpdates {
    private static final long BYTES_MAX = 8 << 20;
    private static final long ENTRY_BYTES = 512;

    private final Map<WriteId, Failed> byId = new LinkedHashMap<>();
    private long bytes;

    /**
     * A failed update.
     *
     * @param write its write, unless that was certainly not applied
     * @param result the value to return, or null after a delete; a coalesced write also has the changes of later updates
     * @param isPrevious whether that is the value before the update
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Failed(String store, String key, @Nullable Write write, byte @Nullable [] result, boolean isPrevious) {
        boolean isNotApplied() {
            return write == null;
        }

        long bytes() {
            byte[] written = write == null ? null : write.value();
            boolean isOneArray = written == result;
            return ENTRY_BYTES + key.length() + length(result) + (isOneArray ? 0 : length(written));
        }

        private static long length(byte @Nullable [] value) {
            return value == null ? 0 : value.length;
        }
    }

    synchronized void add(
            WriteId id, String store, String key, @Nullable Write write, byte @Nullable [] result, boolean isPrevious) {
        Failed failed = new Failed(store, key, write, write == null ? null : result, isPrevious);
        Failed before = byId.put(id, failed);
        bytes += failed.bytes() - (before == null ? 0 : before.bytes());
        for (Iterator<Failed> oldest = byId.values().iterator();
                bytes > BYTES_MAX && byId.size() > 1;
                oldest.remove()) {
            bytes -= oldest.next().bytes();
        }
    }

    synchronized @Nullable Failed find(WriteId id, String store, String key) {
        Failed failed = byId.get(id);
        return failed != null && failed.store().equals(store) && failed.key().equals(key) ? failed : null;
    }
}
