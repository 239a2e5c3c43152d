package io.dynamo.spi.internal;

import java.util.Optional;

/**
 * The raised limits for a key that is restored from a backup, with {@link io.dynamo.api.Option#restored()}.
 *
 * @param keyBytes {@code limits.key}
 * @param valueBytes {@code limits.value}
 * @param siblings {@link #FACTOR} times {@code limits.siblings-max}
 * @param totalBytes the size of all siblings together: {@link #FACTOR} times {@code limits.siblings-bytes}, but no
 *     more than the nodes can send each other
 */
public record RestoreLimits(int keyBytes, int valueBytes, int siblings, int totalBytes) {

    /**
     * The factor by which the normal limits are raised. A key can exceed those limits, because several coordinators may
     * each fill it before their records are merged. This factor allows for 16 such coordinators.
     */
    public static final int FACTOR = 16;

    /**
     * Checks the number and the total size of a key's siblings.
     *
     * @return the message for the limit that they exceed; empty if they fit
     */
    public Optional<String> exceededBy(int count, long bytes) {
        if (count > siblings || bytes > totalBytes) {
            return Optional.of(count + " siblings of " + bytes + " bytes in all; allowed in a restore: "
                    + siblings + " of " + totalBytes + " bytes (" + FACTOR
                    + " times limits.siblings-max and limits.siblings-bytes, within transport.grpc.queue-bytes)");
        }
        return Optional.empty();
    }
}
