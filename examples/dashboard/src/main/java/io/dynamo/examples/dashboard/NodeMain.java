package io.dynamo.examples.dashboard;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.core.admin.StagingInspector;
import io.dynamo.dashboard.http.Failures;
import io.dynamo.examples.dashboard.NodeCalls.Call;
import io.dynamo.examples.dashboard.NodeCalls.Reply;
import io.dynamo.examples.dashboard.control.ClusterFaults;
import io.dynamo.examples.dashboard.control.DemoNode;
import io.dynamo.spi.Address;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Runs one node as a child process of the dashboard. The first line of standard input is the node's configuration, and
 * each further line is a {@link Call}. Answers and events go to standard output. The process exits when the dashboard
 * does, which ends the input.
 */
final class NodeMain implements NodeControl {

    private static final long CLOSE_SECONDS_MAX = 5;
    private static final long OTHERS_CLOSE_SECONDS = 1;

    private record Target(Object object, Method method) {}

    private final PrintStream out;
    private final DynamoNode node;
    private final ClusterFaults faults;
    private final EventSubscription events;
    private final Map<String, Target> targets = new HashMap<>();
    private final ExecutorService requests = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "dashboard-request");
        thread.setDaemon(true);
        return thread;
    });

    private NodeMain(DynamoConfig config, PrintStream out) {
        this.out = out;
        this.faults = new ClusterFaults();
        this.node = DynamoNode.open(
                SlowStorageProvider.around(config, faults).with("transport.faulty.faults", faults.name()));
        this.events =
                EventSubscription.open(node, event -> send(0, event.getClass().getSimpleName(), event));
        offer(DemoNode.class, new EmbeddedAccess(node));
        offer(StagingInspector.class, StagingInspector.of(node));
        offer(ClusterAdmin.class, node.admin());
        offer(NodeControl.class, this);
    }

    /**
     * Runs until the input ends.
     *
     * @param args the directory of the cluster, which is deleted at the end
     */
    public static void main(String[] args) throws IOException {
        PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        // Keeps the output of libraries out of the protocol.
        System.setOut(System.err);
        Main.quietLibraries();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try {
            @SuppressWarnings("unchecked")
            Map<String, String> settings = ApiJson.read(in.readLine(), Map.class);
            NodeMain main = new NodeMain(DynamoConfig.of(settings), out);
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                main.receive(ApiJson.read(line, Call.class));
            }
            main.end(Path.of(args[0]));
        } catch (RuntimeException e) {
            System.err.println(e.getMessage());
        }
        Runtime.getRuntime().halt(1);
    }

    /** Closes the node, and deletes the cluster's directory once the other nodes have had time to close too. */
    private void end(Path directory) {
        // On a thread of its own: if closing hangs, it must not occupy the common pool, which runs the next step.
        CompletableFuture.runAsync(node::close, Thread.ofPlatform()::start)
                .completeOnTimeout(null, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
                .thenRunAsync(
                        () -> Directories.delete(directory),
                        CompletableFuture.delayedExecutor(OTHERS_CLOSE_SECONDS, TimeUnit.SECONDS))
                .join();
    }

    private void offer(Class<?> type, Object object) {
        for (Method method : type.getMethods()) {
            targets.put(method.getName(), new Target(object, method));
        }
    }

    /** Applies settings in order, and runs requests concurrently. */
    private void receive(Call call) {
        Target target = targets.get(call.method());
        if (target == null) {
            throw new IllegalArgumentException("no method " + call.method());
        }
        if (target.method().getReturnType() == void.class) {
            answer(call, target);
        } else {
            requests.execute(() -> answer(call, target));
        }
    }

    private void answer(Call call, Target target) {
        try {
            Object result = target.method().invoke(target.object(), arguments(call, target.method()));
            if (result instanceof CompletionStage<?> stage) {
                var unused = stage.whenComplete((value, problem) -> answer(call, value, problem));
            } else {
                answer(call, result, null);
            }
        } catch (InvocationTargetException e) {
            answer(call, null, e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object[] arguments(Call call, Method method) {
        Object[] arguments = new Object[call.arguments().size()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = ApiJson.read(call.arguments().get(i), method.getGenericParameterTypes()[i]);
        }
        return arguments;
    }

    private void answer(Call call, @Nullable Object result, @Nullable Throwable problem) {
        if (problem == null) {
            send(call.id(), Reply.ANSWER, result);
        } else {
            send(call.id(), Reply.PROBLEM, Failures.of(call.method(), problem));
        }
    }

    /** Writes one whole line, on any thread. */
    private void send(long id, String kind, @Nullable Object data) {
        JsonNode json = ApiJson.tree(data);
        String line = ApiJson.line(new Reply(id, kind, json));
        synchronized (out) {
            out.println(line);
            out.flush();
        }
    }

    @Override
    public CompletionStage<Long> opened() {
        return CompletableFuture.completedFuture(ProcessHandle.current().pid());
    }

    @Override
    public void watch(String key) {
        events.watch(EmbeddedAccess.STORE, key);
    }

    @Override
    public void unwatch(String key) {
        events.unwatch(EmbeddedAccess.STORE, key);
    }

    @Override
    public void listens(String id, int port) {
        faults.listens(id, new Address("127.0.0.1", port));
    }

    @Override
    public void faults(ClusterFaults.All all) {
        faults.replace(all);
    }
}
