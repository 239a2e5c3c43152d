package io.dynamo.core.coordinator;

import io.dynamo.api.DynamoException;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.internal.operation.Failures;
import java.util.concurrent.CompletableFuture;

/** Turns the outcome of a failed retry from NOT_APPLIED into UNKNOWN, as an earlier attempt may have been applied. */
final class RetryOutcomes {
    private RetryOutcomes() {}

    /** Returns the future to complete in place of a write's result. */
    static CompletableFuture<CoordinatedWrite> unknownOnFailure(
            WriteCommand command, CompletableFuture<CoordinatedWrite> result) {
        if (!command.isRetry()) {
            return result;
        }
        CompletableFuture<CoordinatedWrite> retried = new CompletableFuture<>();
        var unused = retried.whenComplete((done, failure) -> {
            if (failure == null) {
                result.complete(done);
            } else {
                result.completeExceptionally(
                        failure instanceof DynamoException known ? Failures.asUnknown(command.id(), known) : failure);
            }
        });
        return retried;
    }
}
