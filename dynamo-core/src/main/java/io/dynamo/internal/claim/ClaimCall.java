package io.dynamo.internal.claim;

import io.dynamo.api.DynamoException;
import io.dynamo.api.Expiry;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.RequestOptions.Verb;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.ValueException;
import io.dynamo.internal.operation.Failures;
import io.dynamo.internal.operation.Operation;
import io.dynamo.internal.operation.Step;
import io.dynamo.internal.update.QueuedOperation;
import io.dynamo.internal.update.StoreWriter;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Sibling;
import io.dynamo.spi.internal.ByteStore.Siblings;
import io.dynamo.spi.internal.ByteStore.TimedRead;
import io.dynamo.spi.internal.ByteStore.Write;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call of {@link io.dynamo.api.Claims}, and returns the owner of the key after it (ADR 0077).
 *
 * <p>The call reads the key. If the state is {@linkplain ClaimState#isSettled settled} and needs no change, that is the
 * result. Otherwise the call runs a ballot: it writes a promise, reads, writes a proposal, reads, and marks the proposal
 * as chosen. The ballot is lost if either read finds a higher one. A call leaves the ballot of another call alone while
 * that makes progress.
 *
 * <p>The calls of one node or client take turns per key. So they do not spoil each other's ballots, and a release
 * follows every claim that began before it. Each passes the state that it ends with on, so that one read or ballot
 * answers all that were waiting and need no further change. Used by one thread at a time.
 */
final class ClaimCall extends QueuedOperation<Optional<String>> {
    /** How long another ballot may stand still before this call takes over, unless requests are slow. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A step of another ballot may take this many times as long as this call's slowest step. */
    private static final int PATIENCE_STEPS = 4;
    /** The patience is at most the timeout divided by this, which leaves time for a ballot. */
    private static final int PATIENCE_DIVISOR = 4;

    /** A pause is at most the timeout divided by this. */
    private static final int PAUSE_DIVISOR = 16;

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    /** A record outlives its last ballot by at least this, so that it does not expire during another one. */
    private static final long KEEP_MILLIS = TimeUnit.MINUTES.toMillis(1);
    /** Nodes refuse a later expiry, so such a record never expires. */
    private static final long EXPIRY_MILLIS_MAX =
            Instant.parse("9999-01-01T00:00:00Z").toEpochMilli();

    /** The change that a call makes. */
    interface Change {
        /** Returns the claim that is to follow the current one, which is {@link Claim#FREE} if it has expired. */
        Claim apply(Claim current);
    }

    /** A settled state, with the read that gives it a time. The state was current at some moment after that read began. */
    private record SettledRead(TimedRead read, ClaimState state, long startNanos) {}

    private final Function<TimedRead, Change> changeAt;
    private final long arrivedNanos;
    private BooleanSupplier isAbandoned = () -> false;

    // From the call before this one, which sets it while it still has the turn.
    private volatile @Nullable SettledRead inherited;

    // Fixed at the first read, so that all ballots of the call ask for the same expiry.
    private @Nullable Change change;
    private @Nullable TimedRead firstRead;
    private long firstReadNanos;
    // The ballot of this call; null unless all of its writes so far have succeeded.
    private @Nullable Ballot ballot;
    // The start of the read on which that ballot builds; without a ballot, of the latest read.
    private long basisNanos;
    private boolean mayHaveChanged;

    private ClaimState lastState = ClaimState.INITIAL;
    private long lastProgressNanos;
    private long stepStartNanos;
    private long slowestStepNanos;
    private long pauseNanos = PAUSE_NANOS_MIN;

    /** {@code changeAt} derives the change from the time of the first read. */
    ClaimCall(
            StoreWriter<?> writer,
            Verb verb,
            String key,
            RequestOptions options,
            Function<TimedRead, Change> changeAt) {
        super(writer, verb, key, options);
        this.changeAt = changeAt;
        this.arrivedNanos = nanoTime();
    }

    Optional<String> block() {
        try {
            return call(() -> inTurn(this::begin));
        } catch (DynamoException e) {
            throw explained(e);
        }
    }

    /** Once {@code isAbandoned} is true, the call proposes no change. It still ends its ballot, so that nobody waits. */
    CompletionStage<Optional<String>> start(BooleanSupplier isAbandoned) {
        this.isAbandoned = isAbandoned;
        return start(() -> inTurn(this::begin), environment.runtime.callbacks()).exceptionallyCompose(thrown -> {
            Throwable failure = Failures.unwrap(thrown);
            return CompletableFuture.failedFuture(
                    failure instanceof DynamoException known ? explained(known) : failure);
        });
    }

    private Step<Optional<String>> begin() {
        SettledRead shared = inherited;
        // An older read may have missed a call that returned before this one began.
        if (shared != null
                && shared.startNanos - arrivedNanos > 0
                && wanted(shared.read, shared.state).equals(shared.state.claim())) {
            return endWith(shared);
        }
        change = null;
        return read();
    }

    private Step<Optional<String>> endWith(SettledRead read) {
        if (successor().orElse(null) instanceof ClaimCall next && Objects.equals(next.options.r(), options.r())) {
            next.inherited = read;
        }
        return result(read.state.claim());
    }

    private static Claim current(TimedRead read, ClaimState state) {
        return state.claim().isHeldAt(read.earliestMillis()) ? state.claim() : Claim.FREE;
    }

    private Claim wanted(TimedRead read, ClaimState state) {
        Claim current = current(read, state);
        return isAbandoned.getAsBoolean() ? current : change(read).apply(current);
    }

    private Change change(TimedRead read) {
        if (change == null) {
            change = changeAt.apply(read);
            firstRead = read;
            firstReadNanos = stepStartNanos;
        }
        return change;
    }

    private Step<Optional<String>> read() {
        if (leftNanos() <= 0) {
            throw new UnavailableException(this + ": not finished within the timeout");
        }
        stepStartNanos = nanoTime();
        basisNanos = ballot == null ? stepStartNanos : basisNanos;
        return Step.await(bytes.getTimed(key, options, leftNanos()), this::next);
    }

    private Step<Optional<String>> next(TimedRead read) {
        if (nanoTime() - basisNanos >= TimeUnit.MILLISECONDS.toNanos(KEEP_MILLIS)) {
            // After so long a pause, siblings that this call must see may have expired.
            ballot = null;
            return read();
        }
        endStep();
        ClaimState state = decode(read.siblings());
        Claim wanted = wanted(read, state);
        if (state.promised().equals(ballot)) {
            if (state.accepted().equals(ballot)) {
                // The proposal has taken effect. The mark only saves later calls a ballot, so its write may fail.
                // With the time of the first read, a waiting renewal asks for the same expiry, and needs no ballot.
                SettledRead chosen = new SettledRead(Objects.requireNonNull(firstRead), state.chosen(), firstReadNanos);
                return write(chosen.state, read, () -> endWith(chosen), _ -> endWith(chosen));
            }
            mayHaveChanged |= !wanted.equals(current(read, state));
            return write(state.propose(wanted), read, this::read, this::afterFailedWrite);
        }
        ballot = null;
        basisNanos = stepStartNanos;
        // An expiry is a change like any other. Otherwise a node with a slower clock would bring the claim back.
        if (state.isSettled() && wanted.equals(state.claim())) {
            return endWith(new SettledRead(read, state, basisNanos));
        }
        return state.isSettled() || isStalled(state) ? promise(state, read) : pause();
    }

    private ClaimState decode(Siblings read) {
        List<byte[]> values = read.values().stream().map(Sibling::value).toList();
        try {
            return values.stream().map(ClaimState.CODEC::decode).reduce(ClaimState.INITIAL, ClaimState::merge);
        } catch (IllegalArgumentException e) {
            throw new ValueException(this + ": " + e.getMessage(), e, read.context(), values);
        }
    }

    private static Step<Optional<String>> result(Claim claim) {
        return new Step.Done<>(claim.equals(Claim.FREE) ? Optional.empty() : Optional.of(claim.owner()));
    }

    private Step<Optional<String>> promise(ClaimState state, TimedRead read) {
        long round = Math.max(state.promised().round() + 1, read.latestMillis());
        ballot = new Ballot(round, environment.newWriteId().random());
        // When the record expires on any clock, the proposal must have expired on all, and new rounds must be higher.
        long endMillis = Math.max(round, change(read).apply(Claim.FREE).endMillis());
        long marginMillis = 2 * (read.latestMillis() - read.earliestMillis()) + KEEP_MILLIS;
        long keepMillis = endMillis == Claim.NEVER ? Claim.NEVER : endMillis + marginMillis;
        return write(state.promise(ballot, keepMillis), read, this::read, this::afterFailedWrite);
    }

    private Step<Optional<String>> write(
            ClaimState state,
            TimedRead replaced,
            Supplier<Step<Optional<String>>> then,
            Function<DynamoException, Step<Optional<String>>> otherwise) {
        Write write = new Write(
                ClaimState.CODEC.encode(state),
                replaced.siblings().context(),
                state.keepUntilMillis() > EXPIRY_MILLIS_MAX ? Expiry.NEVER : new Expiry(0, state.keepUntilMillis()),
                environment.newWriteId(),
                Attempt.ANONYMOUS,
                Operation.UNSTAMPED,
                /* tombstoneMetadata= */ null);
        stepStartNanos = nanoTime();
        return send(
                write,
                leftNanos(),
                _ -> {
                    endStep();
                    return then.get();
                },
                otherwise);
    }

    /** Concurrent promises may fill the key with siblings. The next write that has read them replaces them. */
    private Step<Optional<String>> afterFailedWrite(DynamoException failure) {
        ballot = null;
        if (!(failure instanceof LimitExceededException) || leftNanos() < timeoutNanos / PATIENCE_DIVISOR) {
            throw failure;
        }
        return pause();
    }

    /** Returns whether the ballot of another call has not advanced for so long that its caller is probably gone. */
    private boolean isStalled(ClaimState state) {
        if (!state.equals(lastState)) {
            lastState = state;
            lastProgressNanos = nanoTime();
        }
        long patienceNanos = Math.max(PATIENCE_NANOS, PATIENCE_STEPS * slowestStepNanos);
        return nanoTime() - lastProgressNanos >= Math.min(patienceNanos, timeoutNanos / PATIENCE_DIVISOR);
    }

    /** Reads again after a pause. Pauses grow, and are random, so that waiting calls rarely take over together. */
    private Step<Optional<String>> pause() {
        long random = environment.newWriteId().random();
        long nanos = Math.min(pauseNanos + Math.floorMod(random, pauseNanos), timeoutNanos / PAUSE_DIVISOR);
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        return Step.await(environment.runtime.delay(Math.min(nanos, leftNanos())), _ -> read());
    }

    private void endStep() {
        slowestStepNanos = Math.max(slowestStepNanos, nanoTime() - stepStartNanos);
    }

    private long nanoTime() {
        return environment.runtime.nanoTime();
    }

    /** Replaces the outcome and the write id of the last request, which say nothing about the call as a whole. */
    private DynamoException explained(DynamoException failure) {
        Outcome outcome = mayHaveChanged ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        if (failure.outcome() == outcome && failure.writeId().isEmpty()) {
            return failure;
        }
        String prefix = this + (mayHaveChanged ? " may still take effect, so repeat it: " : " had no effect: ");
        if (failure instanceof QuorumException quorum) {
            return new QuorumException(
                    prefix + quorum.operation(),
                    outcome,
                    quorum.required(),
                    quorum.acknowledged(),
                    quorum.replicas(),
                    /* writeId= */ null);
        }
        // The operation wraps a refusal that follows one of its writes.
        if (!mayHaveChanged
                && failure.getCause() instanceof DynamoException cause
                && cause.writeId().isEmpty()) {
            return cause;
        }
        return new UnavailableException(prefix + failure.messageWithoutAdvice(), outcome, /* writeId= */ null, failure);
    }
}
