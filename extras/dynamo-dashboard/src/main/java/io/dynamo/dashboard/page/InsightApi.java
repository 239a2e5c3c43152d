package io.dynamo.dashboard.page;

import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.model.ClusterOverview;
import io.dynamo.dashboard.model.ClusterWatch;
import io.dynamo.dashboard.model.EventLog;
import io.dynamo.dashboard.model.EventReceiver;
import io.dynamo.dashboard.model.GossipNews;
import io.dynamo.dashboard.model.KeyHistories;
import io.dynamo.dashboard.model.RequestTrace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Serves the state that was collected from the nodes' events. */
final class InsightApi {

    private static final int LINES_MAX = 10_000;
    private static final int TALKS_MAX = 200;

    private record Gossip(Map<String, Map<String, ClusterOverview.Belief>> beliefs, List<GossipNews.Talk> talks) {}

    private record Events(List<EventLog.Line> events) {}

    private final ClusterWatch watch;
    private final EventLog log;
    private final KeyHistories histories;
    private final EventReceiver.Parts parts;

    InsightApi(ClusterWatch watch, EventLog log, KeyHistories histories, EventReceiver.Parts parts) {
        this.watch = watch;
        this.log = log;
        this.histories = histories;
        this.parts = parts;
    }

    /** {@code GET /api/cluster}. */
    Object cluster(HttpCall call) {
        return watch.pollAndPublish();
    }

    /** {@code GET /api/versions/{key}}. */
    Object versions(HttpCall call) {
        String key = Input.key(call);
        return histories
                .view(key)
                .orElseThrow(() -> Problem.notFound("no version is known of the key " + Problem.truncate(key)));
    }

    /** {@code GET /api/gossip}. */
    Object gossip(HttpCall call) {
        Map<String, Map<String, ClusterOverview.Belief>> beliefs = new TreeMap<>();
        watch.pollState().nodes().forEach(node -> beliefs.put(node.id(), node.beliefs()));
        return new Gossip(beliefs, parts.gossip().recentTalks(TALKS_MAX));
    }

    /** {@code GET /api/events}. */
    Object events(HttpCall call) {
        return new Events(log.lines(
                numberParam(call, "after", Long.MAX_VALUE, 0), (int) numberParam(call, "limit", LINES_MAX, 200)));
    }

    private static long numberParam(HttpCall call, String name, long max, long defaultValue) {
        String text = call.queryParam(name);
        if (text == null) {
            return defaultValue;
        }
        long number = text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
        if (number < 0 || number > max) {
            throw Problem.badInput(name, text, "a whole number" + (max == Long.MAX_VALUE ? "" : " up to " + max));
        }
        return number;
    }

    /** {@code GET /api/traces/{id}}. */
    Object trace(HttpCall call) {
        String id = call.pathParam();
        return (id.matches("\\d{1,18}") ? parts.traces().find(Long.parseLong(id)) : Optional.<RequestTrace>empty())
                .orElseThrow(() -> Problem.notFound("there is no trace " + Problem.truncate(id) + " any more"));
    }
}
