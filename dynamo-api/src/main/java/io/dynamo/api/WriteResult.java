package io.dynamo.api;

import java.util.List;

/**
 * The result of a successful write.
 *
 * @param context the caller's context plus this write. A subsequent put with this context replaces this write, but
 *     never a concurrent one that the caller has not seen
 * @param id the write's id in traces and among siblings. Do not retry with it: unless it was set with
 *     {@link Option#writeId}, the id of a successful write is not stored, and a retry would write again
 * @param coordinator the id of the node that created the version
 * @param acknowledged the ids of the nodes that had acknowledged when the call returned; it does not wait for the
 *     others
 * @param hinted the ids of the acknowledging nodes that stored the write as a hint for another node (Dynamo §4.6)
 * @param trace the steps of the request; empty unless requested with {@link Option#trace()}
 */
public record WriteResult(
        Context context, WriteId id, String coordinator, List<String> acknowledged, List<String> hinted, Trace trace) {

    /** Copies the lists. */
    public WriteResult {
        acknowledged = List.copyOf(acknowledged);
        hinted = List.copyOf(hinted);
    }
}
