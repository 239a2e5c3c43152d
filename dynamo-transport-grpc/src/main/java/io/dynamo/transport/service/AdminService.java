package io.dynamo.transport.service;

import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.Health;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.HealthRequest;
import io.dynamo.client.proto.HealthResponse;
import io.dynamo.client.proto.InspectRequest;
import io.dynamo.client.proto.InspectResponse;
import io.dynamo.client.proto.LocateRequest;
import io.dynamo.client.proto.LocateResponse;
import io.dynamo.client.proto.Member;
import io.dynamo.client.proto.MembersRequest;
import io.dynamo.client.proto.PreferenceList;
import io.dynamo.client.proto.RingRequest;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.client.proto.StatusRequest;
import io.dynamo.internal.admin.Inspection;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.operation.Failures;
import io.dynamo.proto.ChangeRequest;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.Membership;
import io.dynamo.proto.StoreSettings;
import io.dynamo.spi.Address;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.ClientService.Location;
import io.dynamo.spi.ClientService.RingView;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Implements the gRPC service {@code dynamo.v1.Admin}: health, ring, members and quorums of a cluster. Thread: called
 * on event loops; never blocks.
 */
final class AdminService extends AdminGrpc.AdminImplBase {

    private final RemoteServices services;
    private final Function<Address, Optional<String>> connectedIp;

    AdminService(RemoteServices services, Function<Address, Optional<String>> connectedIp) {
        this.services = services;
        this.connectedIp = connectedIp;
    }

    @Override
    public void health(HealthRequest request, StreamObserver<HealthResponse> answer) {
        answerNow(request.getCluster(), answer, node -> {
            Health health = node.health();
            return HealthResponse.newBuilder()
                    .setNode(health.node())
                    .setLive(health.live())
                    .setReady(health.ready())
                    .setServing(health.serving())
                    .addAllMissing(health.missing())
                    .setProblem(health.problem())
                    .build();
        });
    }

    @Override
    public void ring(RingRequest request, StreamObserver<RingResponse> answer) {
        answerNow(request.getCluster(), answer, node -> {
            RingView ring = node.ring();
            Health health = node.health();
            RingResponse.Builder response = RingResponse.newBuilder()
                    .setCluster(node.cluster())
                    .setNode(health.node())
                    .setNotServing(!health.serving())
                    .setNowMillis(ring.nowMillis())
                    .setWriteIdRetentionMillis(ring.writeIdRetention().toMillis())
                    .setValueBytesMax(node.valueBytesMax())
                    .setDigest(ring.digest())
                    .setStoreDefaults(StoreSettings.newBuilder().setN(ring.defaultN()));
            node.admin().stores().forEach(store -> response.addStores(MembershipMapper.toProto(store)));
            for (ClientService.Member member : ring.members()) {
                connectedIp.apply(member.address()).ifPresent(ip -> response.putMemberIps(member.id(), ip));
            }
            // The digest is a hash of the ring. A client that already has this ring does not receive it again.
            if (!request.hasKnownDigest() || request.getKnownDigest() != ring.digest()) {
                ring.members().forEach(member -> response.addMembers(member(member)));
                ring.preferenceLists()
                        .forEach(list -> response.addPartitions(
                                PreferenceList.newBuilder().addAllMember(list)));
            }
            return response.build();
        });
    }

    private static Member member(ClientService.Member member) {
        return Member.newBuilder()
                .setId(member.id())
                .setHost(member.address().host())
                .setPort(member.address().port())
                .setZone(member.zone())
                .build();
    }

    @Override
    public void locate(LocateRequest request, StreamObserver<LocateResponse> answer) {
        answerNow(request.getCluster(), answer, node -> {
            Location location = node.locate(request.getKey());
            RingView ring = node.ring();
            LocateResponse.Builder response =
                    LocateResponse.newBuilder().setPosition(location.position()).setPartition(location.partition());
            for (int member : ring.preferenceLists().get(location.partition())) {
                response.addPreferenceList(ring.members().get(member).id());
            }
            return response.build();
        });
    }

    @Override
    public void members(MembersRequest request, StreamObserver<Membership> answer) {
        answerNow(
                request.getCluster(),
                answer,
                node -> MembershipMapper.toProto(node.admin().members(), node.ringDigest()));
    }

    @Override
    public void status(StatusRequest request, StreamObserver<ClusterStatus> answer) {
        answerLater(request.getCluster(), answer, node -> node.admin().status());
    }

    @Override
    public void change(ChangeRequest request, StreamObserver<Membership> answer) {
        answerLater(request.getCluster(), answer, node -> {
            ClusterChange change = MembershipMapper.toChange(request);
            var completion =
                    request.getPlan() ? node.admin().plan(change) : node.admin().change(change);
            return completion.thenApply(result -> MembershipMapper.toProto(result, node.ringDigest()));
        });
    }

    private <A> void answerNow(String cluster, StreamObserver<A> answer, Function<ClientService, A> response) {
        answerLater(cluster, answer, node -> CompletableFuture.completedFuture(response.apply(node)));
    }

    @Override
    public void inspect(InspectRequest request, StreamObserver<InspectResponse> answer) {
        answerLater(
                request.getCluster(),
                answer,
                node -> ((Inspection) node.admin())
                        .ask(request.getMember(), request.getRequest())
                        .thenApply(result -> InspectResponse.newBuilder()
                                .setResponse(result)
                                .setRing(node.ringDigest())
                                .build()));
    }

    private <A> void answerLater(
            String cluster, StreamObserver<A> answer, Function<ClientService, CompletionStage<A>> work) {
        var unused = Failures.attempt(() -> work.apply(services.node(cluster)))
                .whenComplete((response, failure) -> RemoteServices.reply(answer, response, failure));
    }
}
