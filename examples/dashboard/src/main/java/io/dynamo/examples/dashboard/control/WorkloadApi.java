package io.dynamo.examples.dashboard.control;

import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Starts and stops background writes and random faults. */
final class WorkloadApi implements AutoCloseable {

    private static final int RATE = 40;
    private static final int RATE_MAX = 1_000;

    private final Workload workload;
    private final Chaos chaos;

    WorkloadApi(Workload workload, Chaos chaos) {
        this.workload = workload;
        this.chaos = chaos;
    }

    /** {@code GET /api/workload}. */
    Object progress(HttpCall call) {
        return workload.progress();
    }

    /** {@code POST /api/workload}. */
    Object start(HttpCall call) {
        JsonNode body = Input.object(call);
        Input.onlyFields(body, List.of("writesPerSecond", "chaos"));
        int rate = Input.number(body, "writesPerSecond", 1, RATE_MAX).orElse(RATE);
        boolean isChaotic = Input.flag(body, "chaos", false);
        if (isChaotic) {
            chaos.start();
        } else {
            chaos.stop();
        }
        workload.start(rate); // last, because the new revision must include both changes
        return workload.progress();
    }

    /** {@code DELETE /api/workload}. Existing faults remain. */
    Object stop(HttpCall call) {
        chaos.stop();
        workload.stop();
        return workload.progress();
    }

    /** Stops the random faults. */
    void calm() {
        chaos.stop();
    }

    @Override
    public void close() {
        chaos.close();
        workload.close();
    }
}
