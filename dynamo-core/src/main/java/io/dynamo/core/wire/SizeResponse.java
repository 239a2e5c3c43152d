package io.dynamo.core.wire;

import java.util.List;

/**
 * Tells how much an owner stores of a partition.
 *
 * @param request the request id
 * @param stores the stores that have records in it
 */
public record SizeResponse(long request, List<StoreSize> stores) implements Message.Response {

    /**
     * The size of one store in the partition.
     *
     * @param store its name
     * @param keys the number of its records, tombstones included
     * @param bytes the size of these and their keys, without compression
     */
    public record StoreSize(String store, long keys, long bytes) {}

    public SizeResponse {
        stores = List.copyOf(stores);
    }
}
