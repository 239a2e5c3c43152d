package io.dynamo.dashboard.page;

import com.fasterxml.jackson.annotation.JsonRawValue;
import io.dynamo.api.QuorumException;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.api.inspect.NodeInspector.PlacedKey;
import io.dynamo.dashboard.backend.ClusterBackend;
import io.dynamo.dashboard.backend.NodeAccess;
import io.dynamo.dashboard.http.Failures;
import io.dynamo.dashboard.http.HttpCall;
import io.dynamo.dashboard.http.Input;
import io.dynamo.dashboard.http.JsonText;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.http.ProblemException;
import io.dynamo.dashboard.model.KeyHistories;
import io.dynamo.dashboard.model.RequestTrace;
import io.dynamo.dashboard.model.Traces;
import io.dynamo.dashboard.model.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the list of keys and the read of one key. The response to a read also reports what each replica did. That
 * comes from the request's trace, which is assembled from the nodes' events and arrives after the result.
 */
public final class DataApi {

    /**
     * How long a response waits for its trace. The coordinator waits up to 500 ms for the replicas beyond the quorum,
     * and {@link Traces} another 600 ms for their reports.
     */
    private static final long LATE_MILLIS_MAX = 2_000;

    private static final int KEYS_MAX = 10_000;
    /**
     * The response to a read.
     *
     * @param preferenceList the first N nodes of the key's preference list
     * @param conflict whether there are several siblings
     * @param repaired the replicas that read repair has updated
     * @param context the context for a write that replaces the siblings
     */
    record Read(
            String key,
            String coordinator,
            List<String> preferenceList,
            List<RequestTrace.Replica> responses,
            int r,
            List<Sibling> siblings,
            boolean conflict,
            List<String> repaired,
            String context,
            @Nullable Long traceId) {}

    /**
     * One of the versions that were read. If the key's history does not have it, only the value and its text are set.
     *
     * @param value the value as JSON
     * @param text the value exactly as it is stored
     * @param dot the unique id of the write: its coordinator and that node's counter
     * @param seen the writes that its writer had seen
     * @param timestamp when it was written, in milliseconds since 1970
     * @param version its name in the key's history
     */
    record Sibling(
            @JsonRawValue String value,
            String text,
            @Nullable List<Version.Entry> clock,
            Version.@Nullable Entry dot,
            @Nullable List<Version.Entry> seen,
            @Nullable Long timestamp,
            @Nullable String version) {}

    /** One key of the store. {@code position} is its place on the ring, from 0 to 1. */
    public record Key(String key, double position, int partition) {}

    private record Keys(List<Key> keys, boolean complete) {}

    private final ClusterBackend backend;
    private final KeyHistories histories;
    private final Traces traces;
    private final RingApi ring;

    DataApi(ClusterBackend backend, KeyHistories histories, Traces traces, RingApi ring) {
        this.backend = backend;
        this.histories = histories;
        this.traces = traces;
        this.ring = ring;
    }

    /** {@code GET /api/data}. */
    Object keys(HttpCall call) {
        if (!backend.showsValues()) {
            return new Keys(List.of(), /* complete= */ false);
        }
        List<String> keys = backend.anyNode().keys(KEYS_MAX + 1);
        return new Keys(ring.placeKeys(keys.stream().limit(KEYS_MAX).sorted().toList()), keys.size() <= KEYS_MAX);
    }

    /** {@code GET /api/data/{key}}. */
    Object get(HttpCall call) {
        String key = Input.key(call);
        String entry = entryNode(key, Optional.ofNullable(call.queryParam("node")));
        watch(key);
        Traced<NodeAccess.Found> done =
                traced(Operation.GET, entry, key, () -> runningNode(entry).get(key));
        NodeAccess.Found found = done.answer();
        Long traceId = done.trace().map(RequestTrace::id).orElse(null);
        if (found.siblings().isEmpty()) {
            throw Problem.noKey(key, traceId, found.context().toToken());
        }
        List<Version> versions = new ArrayList<>(histories.recordRead(key, found.siblings(), found.context()));
        List<Sibling> siblings = found.siblings().stream()
                .map(sibling -> sibling(sibling, versions))
                .toList();
        PlacedKey place = ring.place(key);
        Optional<RequestTrace> trace = done.trace();
        return new Read(
                key,
                trace.map(RequestTrace::coordinator)
                        .orElseGet(() -> backend.nodeIds().format(entry)),
                backend.nodeIds().format(place.preferenceList().subList(0, place.n())),
                trace.map(RequestTrace::replicas).orElse(List.of()),
                ring.config().r(),
                siblings,
                siblings.size() > 1,
                trace.map(RequestTrace::repaired).orElse(List.of()),
                found.context().toToken(),
                traceId);
    }

    /** Describes a value by its version, which is removed from the list because two siblings may have equal values. */
    private static Sibling sibling(String text, List<Version> versions) {
        String value = JsonText.compact(text);
        Optional<Version> match =
                versions.stream().filter(version -> text.equals(version.text())).findFirst();
        match.ifPresent(versions::remove);
        return match.map(version -> new Sibling(
                        value, text, version.clock(), version.dot(), version.seen(), version.at(), version.name()))
                .orElseGet(() -> new Sibling(value, text, null, null, null, null, null));
    }

    /** Makes the nodes emit events for a key, from which its history and the traces of its requests are built. */
    public void watch(String key) {
        histories.watch(key);
        backend.watch(key);
    }

    /**
     * Returns the node to send a request to: the requested one, unless it is leaving; otherwise the first node of the
     * key's preference list that accepts requests, and is not cut off from more members than another.
     */
    public String entryNode(String key, Optional<String> asked) {
        if (asked.isPresent()) {
            String id = ring.findNodeId(asked.get())
                    .orElseThrow(() -> Problem.badInput("node", asked.get(), ring.knownIds()));
            if (!backend.leaving().contains(id)) {
                runningNode(id); // Throws if the node is down.
                return id;
            }
        }
        return ring.place(key).preferenceList().stream()
                .filter(backend::serves)
                .min(Comparator.comparingLong(backend::lostMembers))
                .orElseThrow(ClusterBackend::noNodeRunning);
    }

    private NodeAccess runningNode(String id) {
        return backend.node(id).orElseThrow(() -> notRunning(id));
    }

    public ProblemException notRunning(String id) {
        return Problem.of(503, "Node not running", "node " + backend.nodeIds().format(id) + " is down")
                .exception();
    }

    public record Traced<T>(T answer, Optional<RequestTrace> trace) {}

    /** Runs a request and waits for its trace. If the request fails, the error response has the id of the trace. */
    public <T> Traced<T> traced(Operation operation, String entry, String key, Supplier<T> request) {
        Traces.Expected expected = traces.expect(operation, entry, key);
        try {
            return new Traced<>(request.get(), awaitResult(expected.trace()));
        } catch (QuorumException | ProblemException e) {
            Long trace = awaitResult(expected.trace()).map(RequestTrace::id).orElse(null);
            throw Failures.of(operation + " " + key, e).withTrace(trace).exception();
        } finally {
            traces.forget(expected);
        }
    }

    /** Waits up to two seconds for a result; empty if it does not arrive. */
    public static <T> Optional<T> awaitResult(CompletableFuture<T> future) {
        try {
            return Optional.of(future.get(LATE_MILLIS_MAX, TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            future.cancel(false);
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
