package io.dynamo.examples.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import io.dynamo.api.ClusterAdmin;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.EventSubscription;
import io.dynamo.api.NodeInspector;
import io.dynamo.dashboard.backend.ClusterFaults;
import io.dynamo.dashboard.backend.EmbeddedAccess;
import io.dynamo.dashboard.backend.NodeAccess;
import io.dynamo.dashboard.backend.ShownStore;
import io.dynamo.dashboard.http.Failures;
import io.dynamo.examples.dashboard.NodeCalls.Call;
import io.dynamo.examples.dashboard.NodeCalls.Said;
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

/**
 * Runs one node in a process of its own, for a dashboard that started it. The first line of the standard input is the node's
 * configuration, each further one a {@link Call}. Answers and events go to the standard output. When the input ends, the
 * dashboard has ended, and so does the process.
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
        this.events = node.listen(event -> say(0, event.getClass().getSimpleName(), event));
        offer(NodeAccess.class, new EmbeddedAccess<>(node, ShownStore.DATA));
        offer(NodeInspector.class, node.inspect());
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
        // What libraries print must not get between the lines.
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

    /** The whole cluster has ended: when the other nodes have closed as well, its directory belongs to nobody. */
    private void end(Path directory) {
        CompletableFuture.runAsync(node::close)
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

    /** Settings take effect in the order in which they come; requests run side by side. */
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
            say(call.id(), Said.ANSWER, result);
        } else {
            say(call.id(), Said.PROBLEM, Failures.of(call.method(), problem));
        }
    }

    /** A line at a time, by any thread. */
    private void say(long id, String kind, @Nullable Object data) {
        JsonNode json = ApiJson.tree(data);
        String line = ApiJson.line(new Said(id, kind, json));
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
        events.watch(ShownStore.DATA.name(), key);
    }

    @Override
    public void unwatch(String key) {
        events.unwatch(ShownStore.DATA.name(), key);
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
