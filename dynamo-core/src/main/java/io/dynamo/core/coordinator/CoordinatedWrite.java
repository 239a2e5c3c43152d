package io.dynamo.core.coordinator;

import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.Trace;
import io.dynamo.core.versioning.Dot;
import java.util.List;

/**
 * Holds the result of a coordinated write (Dynamo §4.5).
 *
 * @param coordinator the node that created the new version, which {@code dot} identifies
 * @param answers the answer of each replica, as of the time when the write succeeded
 * @param trace the steps of the write; empty unless asked for
 */
public record CoordinatedWrite(Dot dot, long timestamp, String coordinator, List<ReplicaAnswer> answers, Trace trace) {}
