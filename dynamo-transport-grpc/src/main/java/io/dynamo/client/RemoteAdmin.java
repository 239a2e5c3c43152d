package io.dynamo.client;

import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.StoreView;
import io.dynamo.client.FailoverCall.Hedge;
import io.dynamo.client.FailoverCall.Operation;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.InspectRequest;
import io.dynamo.client.proto.InspectResponse;
import io.dynamo.client.proto.MembersRequest;
import io.dynamo.client.proto.RingRequest;
import io.dynamo.client.proto.StatusRequest;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.store.Stores;
import io.dynamo.internal.top.BusiestKeys;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.ChangeRequest;
import io.dynamo.proto.ClusterStatus;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Inspects a remote cluster and changes its membership, by sending requests to its nodes. Thread-safe. */
final class RemoteAdmin implements ClusterAdmin, BusiestKeys, Inspection, Stores.Owner {

    /** The timeout of a membership change, which lasts until its data has moved, even across a failover. */
    private static final Duration CHANGE_LIMIT = Duration.ofDays(7);

    /** The timeout of a plan (a dry run), for which the node asks the replicas of all partitions that would move. */
    private static final Duration PLAN_LIMIT = Duration.ofSeconds(30);

    /** A second node is asked after 1/4 of this timeout. That must exceed the 3 s that a node waits for members. */
    private static final Duration STATUS_LIMIT = Duration.ofSeconds(16);

    private final Connection connection;
    private final String cluster;
    private final Stores openedStores;

    RemoteAdmin(Connection connection, Stores openedStores) {
        this.connection = connection;
        this.cluster = connection.ring.cluster();
        this.openedStores = openedStores;
    }

    @Override
    public Stores openedStores() {
        return openedStores;
    }

    @Override
    public Membership members() {
        MembersRequest request = MembersRequest.newBuilder().setCluster(cluster).build();
        return MembershipMapper.toMembership(connection.callAndWait("members", AdminGrpc.getMembersMethod(), request));
    }

    @Override
    public List<StoreView> stores() {
        RingRequest request = RingRequest.newBuilder()
                .setCluster(cluster)
                .setKnownDigest(connection.ring.digest())
                .build();
        return connection.callAndWait("stores", AdminGrpc.getRingMethod(), request).getStoresList().stream()
                .map(MembershipMapper::toStoreView)
                .toList();
    }

    @Override
    public CompletionStage<ClusterStatus> status() {
        StatusRequest request = StatusRequest.newBuilder().setCluster(cluster).build();
        var operation = Operation.idempotent("status", AdminGrpc.getStatusMethod(), request, STATUS_LIMIT, Hedge.LATE);
        return connection
                .askAny(operation, response -> response.getMembership().getRing())
                .thenApplyAsync(Function.identity(), connection.runtime().callbacks());
    }

    @Override
    public CompletionStage<Membership> plan(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        return ask(change, /* isPlan= */ true, PLAN_LIMIT);
    }

    @Override
    public CompletionStage<Membership> change(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        return ask(change, /* isPlan= */ false, CHANGE_LIMIT);
    }

    @Override
    public CompletableFuture<AdminResponse> ask(String member, AdminRequest adminRequest) {
        InspectRequest request = InspectRequest.newBuilder()
                .setCluster(cluster)
                .setMember(member)
                .setRequest(adminRequest)
                .build();
        var operation = Operation.idempotent(
                "node " + member, AdminGrpc.getInspectMethod(), request, connection.timeout(), Hedge.NEVER);
        return connection
                .askMember(operation, member, InspectResponse::getRing)
                .thenApplyAsync(
                        InspectResponse::getResponse, connection.runtime().callbacks());
    }

    @Override
    public CompletableFuture<Result> countCalls(List<String> stores, Duration duration) {
        return TopCall.start(connection, stores, duration);
    }

    private CompletionStage<Membership> ask(ClusterChange change, boolean isPlan, Duration limit) {
        ChangeRequest request = MembershipMapper.toProto(change, isPlan);
        Operation<ChangeRequest, io.dynamo.proto.Membership> operation = new Operation<>(
                "change of the cluster",
                AdminGrpc.getChangeMethod(),
                isRetry -> request.toBuilder().setCluster(cluster).build(),
                /* id= */ null,
                limit,
                // A change may take long, so a slow response is no reason to ask a second node.
                Hedge.NEVER,
                /* changesCluster= */ !isPlan);
        return connection
                .askAny(operation, io.dynamo.proto.Membership::getRing)
                .thenApply(MembershipMapper::toMembership)
                // Unlike thenApplyAsync, this also moves a failure off the network thread.
                .whenCompleteAsync((done, failure) -> {}, connection.runtime().callbacks());
    }
}
