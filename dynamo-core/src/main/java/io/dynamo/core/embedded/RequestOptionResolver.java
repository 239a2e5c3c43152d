package io.dynamo.core.embedded;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.RequestDefaults;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.SessionGuarantee;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.RoutingTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the options of a request to a quorum and a timeout (Dynamo §4.5). An option overrides
 * the store's settings and then the node's. Thread-safe.
 */
final class RequestOptionResolver {
    private final NodeCore node;
    private final NodeSettings settings;
    private final String store;
    private final RequestDefaults ofStore;

    RequestOptionResolver(NodeCore node, String store) {
        this.node = node;
        this.settings = node.settings();
        this.store = store;
        this.ofStore = settings.store(store).defaults();
    }

    long timeoutNanos(RequestOptions options, boolean isWrite) {
        if (isWrite) {
            options.checkWriteTimeout(settings.requests().idTtl());
        }
        return options.timeoutNanos(ofStore.timeout());
    }

    ReadPlan read(RequestOptions options, long timeoutNanos, SessionGuarantee session) {
        RoutingTable routing = node.routing();
        StoreQuorum quorum = routing.quorum(store);
        int members = routing.preferenceList(0).length;
        int r = count("r", 1, options.r(), quorum.r(), quorum.n(), members);
        int prMin = options.needsPrimary() ? 1 : 0;
        int pr = Math.max(prMin, count("pr", 0, options.pr(), ofStore.pr(), quorum.n(), members));
        boolean askAll = options.askAll() || ofStore.askAll();
        return new ReadPlan(Math.max(r, pr), pr, askAll, timeoutNanos, options.trace(), session);
    }

    /** While the owners change, a write needs the larger W: it counts for both the current and the next owners. */
    WritePlan write(RequestOptions options, long timeoutNanos) {
        RoutingTable routing = node.routing();
        StoreQuorum now = routing.quorum(store);
        StoreQuorum next = routing.movingQuorum(store);
        int n = Math.max(now.n(), next.n());
        int members = routing.preferenceList(0).length;
        int w = count("w", 1, options.w(), Math.max(now.w(), next.w()), n, members);
        int pw = count("pw", 0, options.pw(), ofStore.pw(), n, members);
        Integer synced = options.durable();
        int durable = count("durable", 0, synced, ofStore.durable(), n, members);
        if (synced != null && durable > 0 && node.engine().isInMemory()) {
            throw new IllegalArgumentException(
                    "option durable = " + durable + " for store " + store
                            + " cannot be met: this node keeps its data in memory; allowed: 0, or a storage.engine with a disk");
        }
        return new WritePlan(Math.max(w, pw), pw, durable, timeoutNanos, options.trace());
    }

    /** Checks a number of replicas. A configured one shrinks with the cluster; one that the request names does not. */
    private int count(String name, int least, @Nullable Integer named, int configured, int n, int members) {
        int count = named == null ? Math.min(configured, n) : named;
        if (count < least || count > n) {
            throw new IllegalArgumentException(
                    name + " = " + count + " for store " + store + "; allowed: " + least + " to n = " + n);
        }
        if (named != null && count > members) {
            String operation = name + " = " + count + " for store " + store + " cannot be met by a cluster of "
                    + members + (members == 1 ? " member" : " members") + "; nothing was read or written";
            throw new QuorumException(operation, Outcome.NOT_APPLIED, count, 0, List.of(), null);
        }
        return count;
    }
}
