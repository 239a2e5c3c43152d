package io.dynamo.spring;

import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoNode;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Refuses traffic until the application's nodes have recovered their data for the first time. A rollout waits for the
 * readiness probe, and would otherwise stop the last member that has the data.
 */
final class RecoveryAvailability extends ApplicationAvailabilityBean {
    private final ObjectProvider<Dynamo> dynamos;
    private volatile boolean hasRecovered;

    RecoveryAvailability(ObjectProvider<Dynamo> dynamos) {
        this.dynamos = dynamos;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> type) {
        AvailabilityChangeEvent<S> last = super.getLastChangeEvent(type);
        return last != null && last.getState() == ReadinessState.ACCEPTING_TRAFFIC && !hasRecovered()
                ? new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC))
                : last;
    }

    private boolean hasRecovered() {
        if (!hasRecovered) {
            hasRecovered = dynamos.stream()
                    .filter(DynamoNode.class::isInstance)
                    .allMatch(node -> node.health().recovered());
        }
        return hasRecovered;
    }
}
