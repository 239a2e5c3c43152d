package io.dynamo.client;

import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.StoreView;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.InspectRequest;
import io.dynamo.client.proto.InspectResponse;
import io.dynamo.client.proto.MembersRequest;
import io.dynamo.client.proto.RingRequest;
import io.dynamo.client.proto.StatusRequest;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.operation.Failures;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.ChangeRequest;
import io.dynamo.proto.ClusterStatus;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Changes a remote cluster through any of its nodes. Thread-safe. */
final class RemoteAdmin implements ClusterAdmin, Inspection {

    /**
     * A change takes as long as its data takes to move. If the node fails, another one is asked, and waits for the same
     * change.
     */
    private static final Duration CHANGE_LIMIT = Duration.ofDays(7);

    /** The node asks the owners of all partitions that would move. */
    private static final Duration PLAN_LIMIT = Duration.ofSeconds(30);

    /** The node waits 3 s for the members. Another node is asked after a quarter of this time. */
    private static final Duration STATUS_LIMIT = Duration.ofSeconds(16);

    private final Connection connection;
    private final String cluster;

    RemoteAdmin(Connection connection) {
        this.connection = connection;
        this.cluster = connection.ring().cluster();
    }

    @Override
    public Membership members() {
        MembersRequest request = MembersRequest.newBuilder().setCluster(cluster).build();
        return MembershipMapper.membership(connection.call("members", AdminGrpc.getMembersMethod(), request));
    }

    @Override
    public List<StoreView> stores() {
        RingRequest request = RingRequest.newBuilder()
                .setCluster(cluster)
                .setKnownDigest(connection.ring().digest())
                .build();
        return connection.call("stores", AdminGrpc.getRingMethod(), request).getStoresList().stream()
                .map(MembershipMapper::store)
                .toList();
    }

    @Override
    public CompletionStage<ClusterStatus> status() {
        FailoverCall.Operation<StatusRequest, ClusterStatus> operation = new FailoverCall.Operation<>(
                "status",
                AdminGrpc.getStatusMethod(),
                again -> StatusRequest.newBuilder().setCluster(cluster).build(),
                null,
                STATUS_LIMIT,
                true);
        return connection
                .askAny(operation, response -> response.getMembership().getRing())
                .thenApplyAsync(Function.identity(), connection.runtime().callbacks());
    }

    @Override
    public CompletionStage<Membership> plan(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        return asEmbedded(ask(change, true, PLAN_LIMIT));
    }

    @Override
    public CompletionStage<Membership> change(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        return asEmbedded(ask(change, false, CHANGE_LIMIT));
    }

    @Override
    public CompletableFuture<AdminResponse> ask(String member, AdminRequest asked) {
        InspectRequest request = InspectRequest.newBuilder()
                .setCluster(cluster)
                .setMember(member)
                .setRequest(asked)
                .build();
        FailoverCall.Operation<InspectRequest, InspectResponse> operation = new FailoverCall.Operation<>(
                "node " + member, AdminGrpc.getInspectMethod(), again -> request, null, connection.timeout(), false);
        return connection
                .askMember(operation, member, InspectResponse::getRing)
                .thenApplyAsync(
                        InspectResponse::getResponse, connection.runtime().callbacks());
    }

    private CompletionStage<Membership> asEmbedded(CompletionStage<Membership> answer) {
        return answer.handleAsync(
                (done, failure) -> {
                    if (failure == null) {
                        return done;
                    }
                    throw new CompletionException(asEmbedded(Failures.unwrap(failure)));
                },
                connection.runtime().callbacks());
    }

    /** Returns the failure that an embedded node reports. Only a node's own answer has a cause. */
    private static Throwable asEmbedded(Throwable failure) {
        if (!(failure instanceof UnavailableException)) {
            return failure;
        }
        String doubt = failure.getCause() == null
                ? "no node has confirmed that the change has finished; the" + " change may continue: see members(); "
                : "";
        return new IllegalStateException(doubt + failure.getMessage(), failure);
    }

    private CompletionStage<Membership> ask(ClusterChange change, boolean isPlan, Duration limit) {
        ChangeRequest request = MembershipMapper.message(change, isPlan);
        FailoverCall.Operation<ChangeRequest, io.dynamo.proto.Membership> operation = new FailoverCall.Operation<>(
                "change of the cluster",
                AdminGrpc.getChangeMethod(),
                again -> request.toBuilder().setCluster(cluster).build(),
                null,
                limit,
                // Not hedged: a change may take long.
                false);
        return connection
                .askAny(operation, io.dynamo.proto.Membership::getRing)
                .thenApply(MembershipMapper::membership);
    }
}
