package io.dynamo.metrics;

import io.dynamo.internal.observe.CallObserver;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns calls into observations. A handler that throws is logged, so that a stored write is never reported as failed. */
final class MicrometerObserver implements CallObserver {
    private static final Logger LOG = LoggerFactory.getLogger(MicrometerObserver.class);
    private static final String STORE = "db.collection.name";
    private static final String ERROR = "error.type";

    /** Prometheus needs the same tags on all timers of a name. */
    private static final KeyValue NO_ERROR = KeyValue.of(ERROR, "none");

    private static final int TAGGED_STORES_MAX = 50;

    private final ObservationRegistry registry;
    private final Set<String> taggedStores = new ConcurrentSkipListSet<>();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    MicrometerObserver(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public Span start(String store, String operation) {
        Observation caller = registry.getCurrentObservation();
        try {
            Observation call =
                    Observation.createNotStarted("dynamo.calls", () -> newContext(store, operation), registry);
            return new ObservedCall(call.start(), caller);
        } catch (RuntimeException e) {
            warn(e);
            return new ObservedCall(Observation.NOOP, caller);
        }
    }

    /** Fills the context before the observation is created, so that an {@code ObservationPredicate} can decide on it. */
    private CallContext newContext(String store, String operation) {
        CallContext context = new CallContext();
        context.setContextualName(operation + " " + store);
        context.addLowCardinalityKeyValue(KeyValue.of("db.system.name", "dynamo"));
        context.addLowCardinalityKeyValue(KeyValue.of("db.operation.name", operation));
        context.addLowCardinalityKeyValue(NO_ERROR);
        if (isTagged(store)) {
            context.addLowCardinalityKeyValue(KeyValue.of(STORE, store));
        } else {
            context.addLowCardinalityKeyValue(KeyValue.of(STORE, "(other)"));
            context.addHighCardinalityKeyValue(KeyValue.of(STORE, store));
        }
        return context;
    }

    /** Gives the span the kind CLIENT. The trace is not propagated to other nodes, so the carrier is a placeholder. */
    private static final class CallContext extends SenderContext<Object> {
        CallContext() {
            super((_, _, _) -> {}, Kind.CLIENT);
            setCarrier("");
        }

        /** Returns the attributes of the span. OpenTelemetry sets {@code error.type} only on failure. */
        @Override
        public KeyValues getAllKeyValues() {
            return KeyValues.of(super.getAllKeyValues().stream()
                    .filter(attribute -> !attribute.equals(NO_ERROR))
                    .toList());
        }
    }

    /** Bounds the number of timers of an application that has a store for each tenant. */
    private boolean isTagged(String store) {
        if (taggedStores.size() < TAGGED_STORES_MAX) {
            taggedStores.add(store); // Concurrent callers may add a few more.
        }
        return taggedStores.contains(store);
    }

    private void warn(RuntimeException failure) {
        if (hasWarned.compareAndSet(false, true)) {
            LOG.warn("An observation handler has failed, so spans or timers are missing. This is logged once", failure);
        }
    }

    private void guarded(Runnable handlers) {
        try {
            handlers.run();
        } catch (RuntimeException e) {
            warn(e);
        }
    }

    private final class ObservedCall implements Span {
        private final Observation call;
        private final @Nullable Observation caller;

        ObservedCall(Observation call, @Nullable Observation caller) {
            this.call = call;
            this.caller = caller;
        }

        @Override
        public void end(@Nullable Throwable failure) {
            if (failure != null) {
                guarded(() -> call.lowCardinalityKeyValue(
                                ERROR, failure.getClass().getName())
                        .error(new CallFailedException(failure)));
            }
            guarded(call::stop);
        }

        @Override
        public void runAsCaller(Runnable callbacks) {
            Observation.Scope scope = openCallerScope();
            try {
                callbacks.run();
            } finally {
                guarded(scope::close);
            }
        }

        private Observation.Scope openCallerScope() {
            try {
                return caller == null ? Observation.Scope.NOOP : caller.openScope();
            } catch (RuntimeException e) {
                warn(e);
                return Observation.Scope.NOOP;
            }
        }
    }

    /** Stands in for a failure, whose messages and causes may name keys and values. Keeps its class name and stack. */
    private static final class CallFailedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        CallFailedException(Throwable failure) {
            super(failure.getClass().getName());
            setStackTrace(failure.getStackTrace());
        }
    }
}
