package io.dynamo.core.wire;

import io.dynamo.core.merkle.Digest;
import java.util.List;

/**
 * Compares the Merkle roots of a partition with another replica (Dynamo §4.7).
 *
 * @param request the request id
 * @param partition the partition
 * @param format the version of the digest function
 * @param roots the sender's roots of the stores that both replicas own
 * @param rebuild whether the responder must build its trees anew first, as they may be wrong
 * @param timeoutMicros how long the sender waits
 */
public record CompareTreesRequest(
        long request, int partition, int format, List<Root> roots, boolean rebuild, long timeoutMicros)
        implements Message.Request {

    /**
     * The Merkle root of a store.
     *
     * @param store the name of the store
     * @param digest the digest of all its records
     */
    public record Root(String store, Digest digest) {}

    public CompareTreesRequest {
        roots = List.copyOf(roots);
    }
}
