package io.dynamo.client;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.Failure;
import io.dynamo.client.proto.Failure.Kind;
import io.dynamo.client.tls.ConnectionErrors;
import io.dynamo.internal.Library;
import io.dynamo.internal.operation.Failures;
import io.dynamo.spi.Address;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request of a client to a node, and to the next one if that node fails or is silent for the failover
 * delay. If a write may have reached a node, the next one gets it as a retry, so that it is not applied twice.
 *
 * <p>The request keeps waiting at a node that serves other calls, or if all the other nodes are silent too. Sending it to
 * them would multiply an overload (ADR 0042).
 *
 * <p>A request with a choice of owners avoids {@link SlowNodes}. If its node pauses, a get also asks a second owner at once.
 * A write does not, since its retry would wait for the paused replica.
 *
 * <p>Once the outcome of a write is unknown it stays unknown, even if a later node refuses the write.
 *
 * <p>Thread-safe.
 */
final class FailoverCall<Q, A> {

    /** A short timeout shortens the failover delay, so that this many nodes can be tried. */
    private static final int HEDGE_PARTS = 4;

    /**
     * Describes the request.
     *
     * @param name the name for messages, for example {@code get carts/alice}
     * @param request creates the request of one attempt; the argument says whether an earlier attempt may have arrived
     * @param id the id of a write; null for a request that changes nothing
     * @param timeout the time limit for all attempts together
     * @param isHedged whether to ask the next node while one does not answer
     */
    record Operation<Q, A>(
            String name,
            MethodDescriptor<Q, A> method,
            Function<Boolean, Q> request,
            @Nullable WriteId id,
            Duration timeout,
            boolean isHedged) {}

    private final Operation<Q, A> operation;
    private final Channels channels;
    private final Calls calls;
    private final Set<Address> local;
    private final int choices;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Answered<A>> result = new CompletableFuture<>();
    private final List<ReplicaAnswer> answers = new ArrayList<>();
    private final List<Try> open = new ArrayList<>(1);

    private List<Address> nodes;
    private int next;
    private boolean mayHaveArrived;
    private boolean isRefused;
    private @Nullable RuntimeException lastFailure;
    private @Nullable ScheduledFuture<?> hedgeTimer;

    /** A response and the node that sent it. */
    record Answered<A>(A answer, Address by) {}

    FailoverCall(Operation<Q, A> operation, Calls calls, Route route, Set<Address> local, boolean isRetry) {
        this.operation = operation;
        this.channels = calls.channels;
        this.calls = calls;
        this.nodes = route.nodes();
        this.choices = route.choices();
        this.local = local;
        this.mayHaveArrived = isRetry;
    }

    /** Starts the call. If it fails, the future has the exception that an embedded node would have thrown. */
    CompletableFuture<Answered<A>> start() {
        if (nodes.isEmpty()) {
            result.completeExceptionally(conclusion());
        } else if (choices > 1) {
            channels.slow.avoid(nodes.subList(0, choices), startNanos);
        }
        tryNext();
        return result;
    }

    private void tryNext() {
        Try attempt;
        Q request;
        synchronized (this) {
            if (result.isDone() || isRefused || next == nodes.size()) {
                return;
            }
            attempt = new Try(nodes.get(next++));
            open.add(attempt);
            request = operation.request().apply(mayHaveArrived);
            if (next == 1 && choices > 1) {
                watchForPause(channels.slow.overdueNanos(operation.id() != null), startNanos);
            } else {
                arm(hedgeNanos());
            }
        }
        attempt.begin(request);
    }

    /** Checks the first node at intervals, until it is time for the failover. */
    private void watchForPause(long overdueNanos, long nowNanos) {
        long untilFailoverNanos = startNanos + hedgeNanos() - nowNanos;
        if (overdueNanos < untilFailoverNanos) {
            arm(overdueNanos, () -> checkForPause(overdueNanos, nowNanos + overdueNanos));
        } else {
            arm(untilFailoverNanos);
        }
    }

    private synchronized void checkForPause(long overdueNanos, long dueNanos) {
        if (next > 1 || result.isDone()) {
            return;
        }
        long now = System.nanoTime();
        if (!SlowNodes.isPause(overdueNanos, channels.silentNanos(nodes.get(0)), now - dueNanos)) {
            watchForPause(overdueNanos, now);
            return;
        }
        channels.slow.mark(nodes.get(0), now);
        arm(startNanos + hedgeNanos() - now);
        if (operation.id() == null) {
            // This attempt does not count as open, so its failure changes nothing.
            nodes.subList(1, choices).stream()
                    .filter(node -> !channels.slow.isSlow(node, now))
                    .findFirst()
                    .ifPresent(node -> new Try(node).begin(operation.request().apply(false)));
        }
    }

    private void arm(long delayNanos) {
        arm(delayNanos, this::onOverdue);
    }

    private void arm(long delayNanos, Runnable task) {
        disarm();
        if (operation.isHedged() && next < nodes.size() && !result.isDone()) {
            try {
                hedgeTimer = channels.loop().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // The client is closing, which ends the attempt.
                hedgeTimer = null;
            }
        }
    }

    private synchronized void disarm() {
        if (hedgeTimer != null) {
            hedgeTimer.cancel(false);
            hedgeTimer = null;
        }
    }

    private long hedgeNanos() {
        long shareNanos = operation.timeout().toNanos() / HEDGE_PARTS;
        // A healthy node takes seconds to report the status if another member is unresponsive.
        return operation.method().equals(AdminGrpc.getStatusMethod())
                ? shareNanos
                : Math.min(shareNanos, channels.failoverNanos);
    }

    private void onOverdue() {
        synchronized (this) {
            for (Try attempt : open) {
                long silentNanos = channels.silentNanos(attempt.node);
                if (silentNanos < hedgeNanos()) {
                    arm(hedgeNanos() - silentNanos);
                    return;
                }
                channels.suspect(attempt.node);
            }
            if (nodes.subList(next, nodes.size()).stream().allMatch(channels::isDown)) {
                arm(hedgeNanos());
                return;
            }
            mayHaveArrived |= open.stream().anyMatch(attempt -> attempt.wasSent);
            switchZone();
        }
        tryNext();
    }

    /**
     * Lets a node outside the client's zone follow a silent one inside it, and the other way round. The whole zone or the
     * link may be gone, and trying its nodes one by one would use up the timeout.
     */
    private void switchZone() {
        boolean wasLocal = local.contains(nodes.get(next - 1));
        for (int i = next; i < nodes.size(); i++) {
            if (local.contains(nodes.get(i)) != wasLocal && !channels.isDown(nodes.get(i))) {
                nodes = new ArrayList<>(nodes);
                nodes.add(next, nodes.remove(i));
                return;
            }
        }
    }

    private long leftNanos() {
        return operation.timeout().toNanos() - (System.nanoTime() - startNanos);
    }

    private void succeeded(Try attempt, A answer) {
        long nanos = System.nanoTime() - attempt.beganNanos;
        channels.answered(attempt.node);
        if (result.complete(new Answered<>(answer, attempt.node)) && choices > 1) {
            channels.slow.addLatency(operation.id() != null, nanos);
        }
        end(attempt);
    }

    /**
     * Cancels the other attempts. One that is sent later could apply the write again after another client has replaced
     * it.
     */
    private void end(Try winner) {
        List<Try> others;
        synchronized (this) {
            if (!open.remove(winner)) {
                // A second owner has answered a get. The timer still has to find out whether the first one stays
                // silent.
                return;
            }
            disarm();
            others = List.copyOf(open);
        }
        others.forEach(other -> other.cancel.run());
    }

    private void failed(Try attempt, Throwable thrown) {
        Failure failure = ErrorMapper.failureOf(thrown);
        RuntimeException tooLarge = calls.tooLarge(operation.name(), Status.fromThrowable(thrown));
        boolean hasEnded;
        synchronized (this) {
            if (!open.remove(attempt)) {
                return;
            }
            mayHaveArrived |= failure == null
                    ? attempt.wasSent && !ErrorMapper.wasRejected(thrown)
                    : ErrorMapper.outcome(failure) == Outcome.UNKNOWN;
            isRefused |= failure != null && isFinal(failure.getKind());
            answers.add(answer(attempt.node, thrown));
            // Keep the error that a node has reported, even if the next node is down.
            if (failure != null) {
                lastFailure = reported(attempt.node, failure, thrown);
            } else if (tooLarge != null) {
                lastFailure = tooLarge;
                isRefused = true;
            }
            // A call that is not hedged notices a silent node only here.
            boolean isOverdue = failure == null && !operation.isHedged() && leftNanos() <= 0;
            if (isOverdue && channels.silentNanos(attempt.node) >= hedgeNanos()) {
                channels.suspect(attempt.node);
            }
            hasEnded = open.isEmpty() && (isRefused || next == nodes.size() || leftNanos() <= 0);
        }
        if (hasEnded) {
            disarm();
            result.completeExceptionally(conclusion());
        } else {
            tryNext();
        }
    }

    /** A node that is starting or closing describes only its own state, so the request and the address are added. */
    private RuntimeException reported(Address node, Failure failure, Throwable thrown) {
        RuntimeException reported = ErrorMapper.exception(failure, thrown, operation.id());
        return failure.getKind() == Kind.KIND_CLOSED
                ? new UnavailableException(
                        operation.name() + " at " + node + ": " + reported.getMessage(),
                        Outcome.NOT_APPLIED,
                        null,
                        thrown)
                : reported;
    }

    /** Returns whether to stop here, because another node would answer the same or should not get extra load. */
    private static boolean isFinal(Kind kind) {
        return switch (kind) {
            case KIND_ARGUMENT, KIND_CONTEXT, KIND_LIMIT, KIND_OVERLOADED, KIND_PERMISSION, KIND_ABORTED -> true;
            default -> false;
        };
    }

    private synchronized RuntimeException conclusion() {
        RuntimeException last = lastFailure != null
                ? lastFailure
                : new UnavailableException(operation.name() + ": no node has answered: " + answers);
        if (operation.id() == null || !mayHaveArrived) {
            return last;
        }
        return last instanceof DynamoException known
                ? Failures.asUnknown(operation.id(), known)
                : new UnavailableException(operation.name() + ": " + answers, Outcome.UNKNOWN, operation.id(), last);
    }

    private ReplicaAnswer answer(Address node, Throwable thrown) {
        Status status = Status.fromThrowable(thrown);
        String detail = ConnectionErrors.text(status);
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            detail += " (this client has version " + Library.VERSION + ")";
        }
        return new ReplicaAnswer(
                node.host() + ":" + node.port(),
                status.getCode() == Status.Code.DEADLINE_EXCEEDED
                        ? ReplicaAnswer.Status.NO_ANSWER
                        : ReplicaAnswer.Status.FAILED,
                Duration.ofNanos(System.nanoTime() - startNanos),
                detail);
    }

    /** One attempt on one node. */
    private final class Try implements Calls.Listener<A> {
        private final Address node;
        private final long beganNanos = System.nanoTime();
        private volatile boolean wasSent;
        private volatile Runnable cancel = () -> {};

        Try(Address node) {
            this.node = node;
        }

        void begin(Q request) {
            try {
                cancel = calls.begin(node, operation.method(), request, Math.max(1, leftNanos()), this);
            } catch (RuntimeException e) {
                onError(e);
            }
        }

        @Override
        public void onSent() {
            wasSent = true;
        }

        @Override
        public void onNext(A answer) {
            succeeded(this, answer);
        }

        @Override
        public void onError(Throwable thrown) {
            try {
                failed(this, thrown);
            } catch (RuntimeException e) {
                // Even after a bug in this class the caller must get an answer.
                Outcome outcome = operation.id() == null ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
                result.completeExceptionally(
                        new UnavailableException(operation.name() + ": " + e, outcome, operation.id(), e));
            }
        }

        @Override
        public void onCompleted() {
            if (!result.isDone()) {
                onError(Status.INTERNAL
                        .withDescription("an answer without a message")
                        .asException());
            }
        }
    }
}
