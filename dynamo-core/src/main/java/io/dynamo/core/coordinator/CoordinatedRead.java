package io.dynamo.core.coordinator;

import io.dynamo.api.Trace;
import io.dynamo.core.versioning.VersionSet;
import java.util.List;

/**
 * Holds the result of a coordinated read (Dynamo §4.5).
 *
 * @param set the merged versions of all answers
 * @param answered the nodes whose answers were merged
 * @param isConverged whether they all had the same versions
 * @param trace the steps of the read; empty unless asked for
 * @param sessionExpired whether the result may miss writes that the session has seen, because its token is too old
 */
public record CoordinatedRead(
        VersionSet set, List<String> answered, boolean isConverged, Trace trace, boolean sessionExpired) {}
