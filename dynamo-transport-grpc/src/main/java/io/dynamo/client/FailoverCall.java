package io.dynamo.client;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.Failure;
import io.dynamo.client.proto.Failure.Kind;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.internal.Library;
import io.dynamo.internal.operation.Failures;
import io.dynamo.spi.Address;
import io.dynamo.transport.tls.ConnectionErrors;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request of a client to the nodes of a {@link Route}, until one of them answers. Thread-safe.
 *
 * <ul>
 *   <li><b>Failover.</b> The next node is tried if the current one fails, or has answered no call of this client for
 *       the failover delay (at most 500 ms). Then the earlier attempt stays open (hedging), and the first answer wins.
 *   <li><b>Overload.</b> The request keeps waiting if its node still answers other calls, or if all remaining nodes are
 *       down. More attempts would only add to the load. A refusal is final if another node is overloaded too.
 *   <li><b>Pauses.</b> If its node pauses, for example for garbage collection, the request reports that to
 *       {@link SlowNodes}, and a get asks a second replica early. A write does not: a retried write first reads all
 *       replicas, so it would wait for the paused one anyway.
 *   <li><b>Writes.</b> If a write may have reached a node, the next node receives it marked as a retry, so that it is
 *       not applied twice. If the call then fails, its outcome is unknown, even if the last node has refused the write.
 * </ul>
 */
final class FailoverCall<Q, A> {

    /** A short timeout shortens the failover delay, so that this many nodes can be tried. */
    private static final int NODES_PER_TIMEOUT = 4;

    /**
     * Describes the request.
     *
     * @param name the name for messages, for example {@code get carts/alice}
     * @param request creates the request of one attempt; the argument says whether an earlier attempt may have arrived
     * @param id the id by which nodes recognize the retries of a write; null for any other request
     * @param timeout the time limit for all attempts together
     * @param hedge when to ask the next node while one does not answer
     * @param changesCluster whether this is a cluster change, which has an outcome but no write id
     */
    record Operation<Q, A>(
            String name,
            MethodDescriptor<Q, A> method,
            Function<Boolean, Q> request,
            @Nullable WriteId id,
            Duration timeout,
            Hedge hedge,
            boolean changesCluster) {

        Operation(
                String name,
                MethodDescriptor<Q, A> method,
                Function<Boolean, Q> request,
                @Nullable WriteId id,
                Duration timeout,
                Hedge hedge) {
            this(name, method, request, id, timeout, hedge, /* changesCluster= */ false);
        }

        /** Describes a request that needs no write id to be repeated safely, so all its attempts are the same. */
        static <Q, A> Operation<Q, A> idempotent(
                String name, MethodDescriptor<Q, A> method, Q request, Duration timeout, Hedge hedge) {
            return new Operation<>(name, method, isRetry -> request, /* id= */ null, timeout, hedge);
        }
    }

    enum Hedge {
        /** After the failover delay. */
        SOON,
        /** After a quarter of the timeout, for a request on which even a healthy node may work for long. */
        LATE,

        /** When {@link #SOON} would, the call ends instead. For a batch of writes, which only its single writes can retry. */
        GIVE_UP,

        NEVER
    }

    private final Operation<Q, A> operation;
    private final Channels channels;
    private final Calls calls;
    private final Set<Address> localZoneNodes;
    private final int choices; // the number of equally good replicas at the start of the route
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Answered<A>> result = new CompletableFuture<>();
    private final List<ReplicaAnswer> failedAttempts = new ArrayList<>();
    private final List<Try> openAttempts = new ArrayList<>(1);

    private List<Address> nodes;
    /** The index in {@code nodes} of the next node to try. */
    private int next;

    /** Whether an attempt may have been executed, so that later attempts are retries. */
    private boolean mayHaveArrived;
    /** Whether an attempt has failed in such a way that no other node is tried. */
    private boolean isRefused;

    private @Nullable RuntimeException lastFailure;
    private @Nullable ScheduledFuture<?> failoverTimer;

    record Answered<A>(A answer, Address by) {}

    FailoverCall(Operation<Q, A> operation, Calls calls, Route route, Set<Address> local, boolean isRetry) {
        this.operation = operation;
        this.channels = calls.channels;
        this.calls = calls;
        this.nodes = route.nodes();
        this.choices = route.choices();
        this.localZoneNodes = local;
        this.mayHaveArrived = isRetry;
    }

    /** Starts the call. If it fails, the future has the exception that an embedded node would have thrown. */
    CompletableFuture<Answered<A>> start() {
        if (nodes.isEmpty()) {
            result.completeExceptionally(finalException());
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
            openAttempts.add(attempt);
            request = operation.request().apply(mayHaveArrived);
            if (next == 1 && choices > 0) {
                watchForPause(channels.slowNodes.overdueNanos(operation.id() != null), startNanos);
            } else {
                setTimer(failoverDelayNanos());
            }
        }
        attempt.begin(request);
    }

    /** Checks at intervals whether the first node has paused, until the failover delay is over. */
    private void watchForPause(long overdueNanos, long nowNanos) {
        long untilFailoverNanos = startNanos + failoverDelayNanos() - nowNanos;
        if (overdueNanos < untilFailoverNanos) {
            setTimer(overdueNanos, () -> checkForPause(overdueNanos, nowNanos + overdueNanos));
        } else {
            setTimer(untilFailoverNanos);
        }
    }

    /** If the first node has paused, marks it as slow and sends a get to a second replica too; else checks later. */
    private synchronized void checkForPause(long overdueNanos, long dueNanos) {
        if (next > 1 || result.isDone()) {
            return;
        }
        long now = System.nanoTime();
        if (!SlowNodes.isPause(overdueNanos, channels.unresponsiveNanos(nodes.get(0)), now - dueNanos)) {
            watchForPause(overdueNanos, now);
            return;
        }
        channels.markSlow(nodes.get(0));
        setTimer(startNanos + failoverDelayNanos() - now);
        if (operation.id() == null) {
            // This extra attempt is not added to openAttempts, so its failure is ignored.
            nodes.subList(1, choices).stream()
                    .filter(node -> !channels.slowNodes.isSlow(node, now))
                    .findFirst()
                    .ifPresent(node -> new Try(node).begin(operation.request().apply(false)));
        }
    }

    private void setTimer(long delayNanos) {
        setTimer(delayNanos, this::onFailoverTimer);
    }

    private void setTimer(long delayNanos, Runnable task) {
        cancelTimer();
        if (operation.hedge() != Hedge.NEVER && next < nodes.size() && !result.isDone()) {
            try {
                failoverTimer = channels.loop().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // The client is closing, which ends the attempt.
                failoverTimer = null;
            }
        }
    }

    private synchronized void cancelTimer() {
        if (failoverTimer != null) {
            failoverTimer.cancel(false);
            failoverTimer = null;
        }
    }

    private long failoverDelayNanos() {
        long shareNanos = operation.timeout().toNanos() / NODES_PER_TIMEOUT;
        return operation.hedge() == Hedge.LATE ? shareNanos : Math.min(shareNanos, channels.failoverNanos);
    }

    /** Tries the next node, unless a node with an open attempt still answers other calls, or all others are down. */
    private void onFailoverTimer() {
        synchronized (this) {
            for (Try attempt : openAttempts) {
                long unresponsiveNanos = channels.unresponsiveNanos(attempt.node);
                if (unresponsiveNanos < failoverDelayNanos()) {
                    setTimer(failoverDelayNanos() - unresponsiveNanos);
                    return;
                }
                channels.suspect(attempt.node);
            }
            if (nodes.subList(next, nodes.size()).stream().allMatch(channels::isDown)) {
                setTimer(failoverDelayNanos());
                return;
            }
            mayHaveArrived |= openAttempts.stream().anyMatch(attempt -> attempt.wasSent);
            switchZone();
        }
        if (operation.hedge() == Hedge.GIVE_UP) {
            giveUp();
        } else {
            tryNext();
        }
    }

    /** Ends the call with an unknown outcome: even an attempt that has not been sent yet may be about to. */
    private void giveUp() {
        List<Try> abandoned;
        synchronized (this) {
            abandoned = List.copyOf(openAttempts);
            mayHaveArrived |= !abandoned.isEmpty();
        }
        abandoned.forEach(attempt -> {
            onFailure(
                    attempt,
                    Status.DEADLINE_EXCEEDED.withDescription("no answer").asException());
            attempt.cancel.run();
        });
    }

    /**
     * Moves a node outside the client's zone up to be tried next if the unresponsive node is inside it, and vice versa.
     * A whole zone may be unreachable, and trying its nodes one by one would use up the timeout.
     */
    private void switchZone() {
        boolean wasLocal = localZoneNodes.contains(nodes.get(next - 1));
        for (int i = next; i < nodes.size(); i++) {
            if (localZoneNodes.contains(nodes.get(i)) != wasLocal && !channels.isDown(nodes.get(i))) {
                nodes = new ArrayList<>(nodes);
                nodes.add(next, nodes.remove(i));
                return;
            }
        }
    }

    private long leftNanos() {
        return operation.timeout().toNanos() - (System.nanoTime() - startNanos);
    }

    private void onSuccess(Try attempt, A answer) {
        long nanos = System.nanoTime() - attempt.beganNanos;
        channels.recordAnswer(attempt.node);
        if (result.complete(new Answered<>(answer, attempt.node)) && choices > 0) {
            channels.slowNodes.addLatency(operation.id() != null, nanos);
        }
        cancelOtherAttempts(attempt);
    }

    /** Ends the call with the refusal of an update's write, if no other attempt may still apply that write. */
    private boolean acceptsRefusal() {
        synchronized (this) {
            boolean isOnlyAttempt = !mayHaveArrived && openAttempts.size() == 1;
            isRefused |= isOnlyAttempt;
            return isOnlyAttempt;
        }
    }

    /**
     * Cancels the other attempts. If one were sent later, it could apply the write again after another client has
     * overwritten the value.
     */
    private void cancelOtherAttempts(Try winner) {
        List<Try> losers;
        synchronized (this) {
            if (!openAttempts.remove(winner)) {
                // The extra get of checkForPause has won. The timer keeps running, to detect if the first node is down.
                return;
            }
            cancelTimer();
            losers = List.copyOf(openAttempts);
        }
        losers.forEach(loser -> loser.cancel.run());
    }

    private void onFailure(Try attempt, Throwable thrown) {
        // Null unless the node itself has reported the error, for example after a timeout or a lost connection.
        Failure failure = ErrorMapper.failureOf(thrown);
        RuntimeException tooLarge = calls.responseTooLargeError(operation.name(), Status.fromThrowable(thrown));
        boolean hasEnded;
        synchronized (this) {
            if (!openAttempts.remove(attempt)) {
                return;
            }
            mayHaveArrived |= failure == null
                    ? attempt.wasSent && !ErrorMapper.wasRejected(thrown)
                    : ErrorMapper.outcome(failure) == Outcome.UNKNOWN;
            isRefused |=
                    (failure != null && isFinal(attempt.node, failure.getKind())) || operation.hedge() == Hedge.GIVE_UP;
            failedAttempts.add(describeFailure(attempt.node, thrown));
            // Keep the error that a node has reported, even if the next node is down.
            if (failure != null) {
                lastFailure = toException(attempt.node, failure, thrown);
            } else if (tooLarge != null) {
                lastFailure = tooLarge;
                isRefused = true;
            }
            // A call that is not hedged has no failover timer, so it detects an unresponsive node when it times out.
            boolean isOverdue = failure == null && operation.hedge() == Hedge.NEVER && leftNanos() <= 0;
            if (isOverdue && channels.unresponsiveNanos(attempt.node) >= failoverDelayNanos()) {
                channels.suspect(attempt.node);
            }
            hasEnded = openAttempts.isEmpty() && (isRefused || next == nodes.size() || leftNanos() <= 0);
        }
        if (hasEnded) {
            cancelTimer();
            result.completeExceptionally(finalException());
        } else {
            tryNext();
        }
    }

    /** Converts a node's failure. If the node is starting or closing, adds the request and address to its message. */
    private RuntimeException toException(Address node, Failure failure, Throwable thrown) {
        RuntimeException reported = ErrorMapper.toException(failure, thrown, operation.id());
        return failure.getKind() == Kind.KIND_CLOSED
                ? new UnavailableException(
                        operation.name() + " at " + node + ": " + reported.getMessage(),
                        Outcome.NOT_APPLIED,
                        null,
                        thrown)
                : reported;
    }

    /** Returns whether to stop here, because another node would answer the same or should not get extra load. */
    private boolean isFinal(Address node, Kind kind) {
        return switch (kind) {
            case KIND_ARGUMENT, KIND_CONTEXT, KIND_LIMIT, KIND_PERMISSION, KIND_ABORTED -> true;
            case KIND_OVERLOADED -> channels.slowNodes.recordOverload(node, System.nanoTime());
            default -> false;
        };
    }

    private synchronized RuntimeException finalException() {
        RuntimeException last = lastFailure != null
                ? lastFailure
                : new UnavailableException(operation.name() + ": no node has answered: " + failedAttempts);
        if (operation.changesCluster() && mayHaveArrived && !(last instanceof CancellationException)) {
            return new UnavailableException(
                    "the change may continue: see members(); " + last.getMessage(), Outcome.UNKNOWN, null, last);
        }
        if (operation.id() == null || !mayHaveArrived) {
            return last;
        }
        return last instanceof DynamoException known
                ? Failures.asUnknown(operation.id(), known)
                : new UnavailableException(
                        operation.name() + ": " + failedAttempts, Outcome.UNKNOWN, operation.id(), last);
    }

    private ReplicaAnswer describeFailure(Address node, Throwable thrown) {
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
            if (answer instanceof WriteResponse write && write.hasRefusal() && !acceptsRefusal()) {
                onError(Status.ABORTED
                        .withDescription("another update of the key came first")
                        .asException());
            } else {
                onSuccess(this, answer);
            }
        }

        @Override
        public void onError(Throwable thrown) {
            try {
                onFailure(this, thrown);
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
