package io.dynamo.internal.store;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.proto.ClusterStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lets concurrent callers share requests for the cluster's status, because each costs a request to every member. Thread-safe. */
final class SharedStatus {
    private final ClusterAdmin admin;
    private CompletableFuture<ClusterStatus> latest =
            CompletableFuture.completedFuture(ClusterStatus.getDefaultInstance());
    private boolean isLatestSent = true;

    SharedStatus(ClusterAdmin admin) {
        this.admin = admin;
    }

    /** Returns a status that is requested after this call has begun. One request is in flight at a time. */
    synchronized CompletionStage<ClusterStatus> next() {
        if (isLatestSent) {
            isLatestSent = false;
            latest = latest.handle((_, _) -> true).thenCompose(_ -> send());
        }
        return latest.copy();
    }

    private synchronized CompletionStage<ClusterStatus> send() {
        isLatestSent = true;
        return admin.status();
    }
}
