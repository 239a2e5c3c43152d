package io.dynamo.examples.dashboard;

import io.dynamo.api.Outcome;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.core.admin.StagingInspector;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.dashboard.http.ProblemException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Calls the methods of a node in another process and receives its events, as lines of JSON. {@link NodeMain} is the
 * other end.
 *
 * <p>Thread-safe.
 */
final class NodeCalls {

    /** Long enough for a cold JVM on a busy machine. Calls to a node that dies or pauses fail at once. */
    private static final long ANSWER_SECONDS_MAX = 60;

    private static final Map<String, Class<?>> EVENTS = Stream.of(NodeEvent.class.getPermittedSubclasses())
            .collect(Collectors.toMap(Class::getSimpleName, Function.identity()));

    /**
     * A call.
     *
     * @param id matches the call with its answer
     * @param method the method's name, which is unique across the called interfaces
     */
    record Call(long id, String method, List<JsonNode> arguments) {}

    /**
     * A line from the node.
     *
     * @param id the id of the answered call; 0 for an event
     * @param kind {@link #ANSWER}, {@link #PROBLEM}, or the kind of an event
     * @param data the answer, the {@link Problem}, or the event
     */
    record Reply(long id, String kind, JsonNode data) {
        static final String ANSWER = "answer";
        static final String PROBLEM = "problem";
    }

    private final String node;
    private final PrintWriter out;
    private final AtomicLong last = new AtomicLong();
    private final Map<Long, CompletableFuture<JsonNode>> waiting = new ConcurrentHashMap<>();
    private final StagingInspector inspector = proxy(StagingInspector.class);
    private final ClusterAdmin admin = proxy(ClusterAdmin.class);
    private volatile boolean isPaused;

    NodeCalls(String node, PrintWriter out) {
        this.node = node;
        this.out = out;
    }

    /** Returns an object whose methods are called in the other process. */
    <T> T proxy(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> call(method, arguments)));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The caller of the proxy gets it.
    private @Nullable Object call(Method method, Object @Nullable [] arguments) {
        if (method.getReturnType() == StagingInspector.class) {
            return inspector;
        }
        if (method.getReturnType() == ClusterAdmin.class) {
            return admin;
        }
        CompletableFuture<JsonNode> answer = send(method.getName(), arguments == null ? new Object[0] : arguments);
        if (method.getReturnType() == CompletionStage.class) {
            var type = ((ParameterizedType) method.getGenericReturnType()).getActualTypeArguments()[0];
            return answer.thenApply(json -> ApiJson.read(json, type));
        }
        JsonNode json = await(answer);
        return method.getReturnType() == void.class ? null : ApiJson.read(json, method.getGenericReturnType());
    }

    private CompletableFuture<JsonNode> send(String method, Object[] arguments) {
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        long id = last.incrementAndGet();
        waiting.put(id, answer);
        var unused = answer.whenComplete((json, problem) -> waiting.remove(id));
        out.println(ApiJson.line(
                new Call(id, method, Arrays.stream(arguments).map(ApiJson::tree).toList())));
        if (out.checkError()) {
            fail();
        }
        return answer;
    }

    private JsonNode await(CompletableFuture<JsonNode> answer) {
        try {
            return answer.orTimeout(isPaused ? 0 : ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof ProblemException problem ? problem : unresponsive();
        }
    }

    private ProblemException unresponsive() {
        return Problem.failed(
                        503,
                        "Node not running",
                        "node " + NodeIds.PAPER.format(node) + " does not respond",
                        Outcome.UNKNOWN)
                .exception();
    }

    /** Stops waiting for answers, until {@link #resume}. */
    void pause() {
        isPaused = true;
        fail();
    }

    void resume() {
        isPaused = false;
    }

    /** Fails all pending calls. */
    private void fail() {
        waiting.values().forEach(answer -> answer.completeExceptionally(unresponsive()));
    }

    /** Receives answers and events until the process ends. */
    void receive(BufferedReader in, Consumer<NodeEvent> events) {
        try {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                Reply reply = ApiJson.read(line, Reply.class);
                if (reply.id() == 0) {
                    events.accept(
                            (NodeEvent) ApiJson.read(reply.data(), Objects.requireNonNull(EVENTS.get(reply.kind()))));
                } else {
                    answered(reply);
                }
            }
        } catch (IOException e) {
            // Treated like the end of the process.
        } finally {
            fail();
        }
    }

    private void answered(Reply reply) {
        CompletableFuture<JsonNode> answer = waiting.get(reply.id());
        if (answer == null) {
            return;
        }
        if (reply.kind().equals(Reply.PROBLEM)) {
            answer.completeExceptionally(((Problem) ApiJson.read(reply.data(), Problem.class)).exception());
        } else {
            answer.complete(reply.data());
        }
    }
}
