package io.dynamo.dashboard.page;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.dashboard.backend.InspectedCluster;
import io.dynamo.dashboard.backend.ShownRead;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.ProblemException;
import io.dynamo.dashboard.model.KeyHistories;
import io.dynamo.dashboard.model.KeyHistories.View;
import io.dynamo.dashboard.model.Traces;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Serves what a read of a key returns in a real cluster, together with the versions that explain it. */
final class ResultApi {

    /** How soon the page asks again after a failed read, or one that the nodes' events contradict. */
    private static final long RETRY_MILLIS = 1_000;

    /**
     * The result of a read.
     *
     * @param merged whether it is a record, counter, cart or claim, whose versions a read merges
     * @param problem why the read has failed
     * @param validMillis how soon the result may change although no node reports a change
     */
    record Result(
            List<String> values,
            boolean merged,
            @Nullable String problem,
            @Nullable Long validMillis) {}

    record Explained(Result result, @JsonUnwrapped View history) {}

    private final InspectedCluster cluster;
    private final KeyHistories histories;
    private final Traces traces;
    private final DataApi data;

    ResultApi(InspectedCluster cluster, KeyHistories histories, Traces traces, DataApi data) {
        this.cluster = cluster;
        this.histories = histories;
        this.traces = traces;
        this.data = data;
    }

    /** {@code GET /api/versions/{key}}. */
    Object versions(HttpCall call) {
        String key = Input.key(call);
        data.watch(key);
        ShownRead read;
        try {
            read = read(key);
        } catch (ProblemException e) {
            Result failed = new Result(List.of(), /* merged= */ false, e.getMessage(), RETRY_MILLIS);
            return new Explained(failed, historyOf(key));
        }
        View history = historyOf(key).within(read);
        Long validMillis = !read.texts().isEmpty() && !history.hasValue()
                ? Long.valueOf(RETRY_MILLIS)
                : read.untilClaimEnds().map(Duration::toMillis).orElse(null);
        return new Explained(new Result(read.texts(), read.isMerged(), /* problem= */ null, validMillis), history);
    }

    /** The page reads after each change of the key, and these reads would crowd out the application's in its log. */
    private ShownRead read(String key) {
        String entry = data.entryNode(key, Optional.empty());
        traces.hide(Operation.GET, entry, key);
        return cluster.read(entry, key).orElseThrow(() -> data.notRunning(entry));
    }

    private View historyOf(String key) {
        return histories.view(key).orElseGet(() -> new View(key, List.of(), List.of(), Map.of()));
    }
}
