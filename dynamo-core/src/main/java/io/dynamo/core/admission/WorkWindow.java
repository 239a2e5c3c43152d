package io.dynamo.core.admission;

import io.dynamo.core.runtime.Lane;
import io.dynamo.core.runtime.NodeServices;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Limits how much of one kind of background work is in flight on a node (Dynamo §6.5). The work is divided into steps,
 * and a step starts when earlier ones have ended. So the work goes as fast as the cluster can do it, but requests and
 * heartbeats never queue behind more than {@code capacity} of it.
 *
 * <p>A step has a weight, such as its number of records. It is admitted while the running steps weigh less than the
 * capacity, so it may be of any size. It then runs on the {@link Lane} that its caller has given, and receives a
 * callback that it must call exactly once, when it has ended. Thread-safe.
 */
public final class WorkWindow {

    private final int capacity;
    // The fields below are accessed only by tasks of this lane, which takes the place of a lock.
    private final Lane guard;
    private final Deque<Step> continuing = new ArrayDeque<>();
    private final Deque<Step> starting = new ArrayDeque<>();
    private int weightInFlight;

    private record Step(int weight, Lane lane, Consumer<Runnable> task) {}

    public WorkWindow(NodeServices node, int capacity) {
        this.capacity = capacity;
        this.guard = new Lane(node.runtime(), () -> {}, node.stopReason()::markBroken);
    }

    /** Queues the first step of new work. */
    public void start(int weight, Lane lane, Consumer<Runnable> task) {
        updateAndAdmit(() -> starting.add(new Step(weight, lane, task)));
    }

    /** Queues a further step of work that has begun. It goes before all new work. */
    public void resume(int weight, Lane lane, Consumer<Runnable> task) {
        updateAndAdmit(() -> continuing.add(new Step(weight, lane, task)));
    }

    private void updateAndAdmit(Runnable change) {
        guard.execute(() -> {
            change.run();
            while (weightInFlight < capacity && !(continuing.isEmpty() && starting.isEmpty())) {
                admit(continuing.isEmpty() ? starting.remove() : continuing.remove());
            }
        });
    }

    private void admit(Step step) {
        weightInFlight += step.weight();
        Runnable onEnded = () -> updateAndAdmit(() -> weightInFlight -= step.weight());
        step.lane().executeLater(() -> step.task().accept(onEnded));
    }
}
