package io.dynamo.core.embedded;

import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.PrimaryNeed;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.RequestDefaults;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.SessionGuarantee;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.peer.RoutingTable;
import io.dynamo.core.wire.Sequencing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the options of a request to a quorum and a timeout (Dynamo §4.5). An option takes precedence over the
 * store's settings, and those over the node's. PR and PW say how many of the R or W replicas must be primaries, and
 * {@code durable} how many must sync to disk. Thread-safe.
 */
final class RequestOptionResolver {
    private final NodeCore node;
    private final NodeSettings settings;
    private final String store;
    private final RequestDefaults storeDefaults;
    private final boolean isForClient;

    RequestOptionResolver(NodeCore node, String store, boolean isForClient) {
        this.isForClient = isForClient;
        this.node = node;
        this.settings = node.settings();
        this.store = store;
        this.storeDefaults = settings.store(store).defaults();
    }

    long timeoutNanos(RequestOptions options, boolean isWrite) {
        if (isWrite) {
            options.checkWriteTimeout(settings.requests().idTtl());
        }
        return options.timeoutNanos(storeDefaults.timeout());
    }

    ReadPlan read(RequestOptions options, long timeoutNanos, SessionGuarantee session) {
        RoutingTable routing = node.routing();
        StoreQuorum quorum = routing.quorum(store);
        int members = routing.preferenceList(0).length; // every preference list contains all members
        int r = replicaCount("r", 1, options.r(), quorum.r(), quorum.n(), members);
        boolean isByCall = storeDefaults.pr() == RequestDefaults.PR_BY_CALL;
        int prDefault = !isByCall ? storeDefaults.pr() : options.primary() == PrimaryNeed.NONE ? 0 : 1;
        int prMin = options.primary() == PrimaryNeed.ALWAYS ? 1 : 0;
        int pr = Math.max(prMin, primaryCount("pr", options.pr(), prDefault, quorum.n(), members));
        boolean isPrDefault = isByCall && options.pr() == null && options.primary() == PrimaryNeed.BY_DEFAULT;
        boolean askAll = options.askAll() || storeDefaults.askAll();
        return new ReadPlan(
                including(r, pr, quorum.n(), members),
                pr,
                askAll,
                timeoutNanos,
                options.trace(),
                session,
                isForClient,
                isPrDefault,
                options.ticket() != null);
    }

    WritePlan write(RequestOptions options, long timeoutNanos) {
        return write(options, timeoutNanos, /* isRemoval= */ false);
    }

    /**
     * While the cluster moves to a new N or W, a write must satisfy both quorums, so it uses the larger values. A
     * removal discards every edit whose read has missed it, so it awaits all replicas unless R and W overlap.
     */
    WritePlan write(RequestOptions options, long timeoutNanos, boolean isRemoval) {
        RoutingTable routing = node.routing();
        StoreQuorum now = routing.quorum(store);
        StoreQuorum next = routing.movingQuorum(store);
        int n = Math.max(now.n(), next.n());
        int members = routing.preferenceList(0).length; // every preference list contains all members
        int w = replicaCount("w", 1, options.w(), Math.max(now.w(), next.w()), n, members);
        int pw = primaryCount("pw", options.pw(), storeDefaults.pw(), n, members);
        Integer synced = options.durable();
        int durable = replicaCount("durable", 0, synced, storeDefaults.durable(), n, members);
        if (synced != null && durable > 0 && node.services().engine().isInMemory()) {
            throw new IllegalArgumentException(
                    "option durable = " + durable + " for store " + store
                            + " cannot be met: this node keeps its data in memory; allowed: 0, or a storage.engine with a disk");
        }
        if (pw == RequestOptions.MAJORITY) {
            // A replica that has lost an unsynced write in a crash would still count towards the next majority.
            durable = Math.max(1, durable);
        }
        int acks = including(w, pw, now.n(), members);
        boolean awaitsAll = isRemoval && Math.min(now.r(), next.r()) + acks <= n;
        Sequencing sequencing = options.ticket() == null ? Sequencing.NONE : Sequencing.inTurn(options.ticket());
        return new WritePlan(acks, pw, durable, awaitsAll, timeoutNanos, options.trace(), isForClient, sequencing);
    }

    /** Returns PR or PW. A majority is left to the coordinator, because N may change before the request ends. */
    private int primaryCount(String name, @Nullable Integer requested, int configured, int n, int members) {
        return requested != null && requested == RequestOptions.MAJORITY
                ? RequestOptions.MAJORITY
                : replicaCount(name, 0, requested, configured, n, members);
    }

    /** Raises R or W to the number of primaries that it must include. */
    private static int including(int replicas, int primaries, int n, int members) {
        return Math.max(replicas, primaries == RequestOptions.MAJORITY ? Math.min(n, members) / 2 + 1 : primaries);
    }

    /**
     * Returns the requested number of replicas or, if that is null, the configured one, capped at N. Only a requested
     * number is refused if the cluster has too few members; a configured one shrinks with the cluster.
     */
    private int replicaCount(String name, int min, @Nullable Integer requested, int configured, int n, int members) {
        int count = requested == null ? Math.min(configured, n) : requested;
        if (count < min || count > n) {
            throw new IllegalArgumentException(
                    name + " = " + count + " for store " + store + "; allowed: " + min + " to n = " + n);
        }
        if (requested != null && count > members) {
            String operation = name + " = " + count + " for store " + store + " cannot be met by a cluster of "
                    + members + (members == 1 ? " member" : " members") + "; nothing was read or written";
            throw new QuorumException(operation, Outcome.NOT_APPLIED, count, 0, List.of(), null);
        }
        return count;
    }
}
