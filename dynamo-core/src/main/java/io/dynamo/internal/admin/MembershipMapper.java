package io.dynamo.internal.admin;

import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Move;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.admin.StoreView;
import io.dynamo.proto.ChangeRequest;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.IndexStatus;
import io.dynamo.proto.MembershipMember;
import io.dynamo.proto.Mode;
import io.dynamo.proto.PartitionMove;
import io.dynamo.proto.StoreSettings;
import io.dynamo.spi.internal.RestoreLimits;
import java.util.List;

/** Converts members, stores and changes of the cluster, between the API and protobuf. */
public final class MembershipMapper {

    private MembershipMapper() {}

    public static io.dynamo.proto.Membership toProto(Membership membership, long ring) {
        io.dynamo.proto.Membership.Builder message = io.dynamo.proto.Membership.newBuilder()
                .setNumber(membership.number())
                .setPhase(
                        switch (membership.phase()) {
                            case STABLE -> io.dynamo.proto.Membership.Phase.PHASE_STABLE;
                            case COPYING -> io.dynamo.proto.Membership.Phase.PHASE_COPYING;
                            case SWITCHING -> io.dynamo.proto.Membership.Phase.PHASE_SWITCHING;
                        })
                .addAllWaitsFor(membership.waitsFor())
                .addAllConsequences(membership.consequences())
                .setRing(ring);
        membership
                .members()
                .forEach(member -> message.addMembers(MembershipMember.newBuilder()
                        .setId(member.id())
                        .setAddress(member.address())
                        .setZone(member.zone())
                        .setUp(member.isUp())
                        .setLeaving(member.isLeaving())
                        .setCopying(member.copying())));
        membership
                .moves()
                .forEach(move -> message.addMoves(PartitionMove.newBuilder()
                        .setPartition(move.partition())
                        .addAllStores(move.stores())
                        .addAllFrom(move.from())
                        .addAllTo(move.to())
                        .setKeys(move.keys())
                        .setBytes(move.bytes())));
        membership.quorums().forEach(quorum -> message.addQuorums(toProto(quorum)));
        return message.build();
    }

    public static Membership toMembership(io.dynamo.proto.Membership message) {
        Phase phase = switch (message.getPhase()) {
            case PHASE_COPYING -> Phase.COPYING;
            case PHASE_SWITCHING -> Phase.SWITCHING;
            default -> Phase.STABLE;
        };
        return new Membership(
                message.getNumber(),
                phase,
                message.getMembersList().stream()
                        .map(member -> new Member(
                                member.getId(),
                                member.getAddress(),
                                member.getZone(),
                                member.getUp(),
                                member.getLeaving(),
                                member.getCopying()))
                        .toList(),
                message.getMovesList().stream()
                        .map(move -> new Move(
                                move.getPartition(),
                                move.getStoresList(),
                                move.getFromList(),
                                move.getToList(),
                                move.getKeys(),
                                move.getBytes()))
                        .toList(),
                message.getQuorumsList().stream()
                        .map(MembershipMapper::toQuorum)
                        .toList(),
                message.getWaitsForList(),
                message.getConsequencesList());
    }

    private static io.dynamo.proto.StoreQuorum toProto(StoreQuorum quorum) {
        return io.dynamo.proto.StoreQuorum.newBuilder()
                .setStore(quorum.store())
                .setN(quorum.n())
                .setR(quorum.r())
                .setW(quorum.w())
                .build();
    }

    private static StoreQuorum toQuorum(io.dynamo.proto.StoreQuorum message) {
        return new StoreQuorum(message.getStore(), message.getN(), message.getR(), message.getW());
    }

    /** Builds the request for a change. With {@code isPlan}, it only asks what the change would do. */
    public static ChangeRequest toProto(ClusterChange change, boolean isPlan) {
        ChangeRequest.Builder request = ChangeRequest.newBuilder().setPlan(isPlan);
        if (change instanceof StoreQuorum quorum) {
            return request.setKind(ChangeRequest.Kind.KIND_QUORUM)
                    .setQuorum(toProto(quorum))
                    .build();
        }
        if (change instanceof StoreDrop drop) {
            return request.setKind(ChangeRequest.Kind.KIND_DROP)
                    .setStore(drop.store())
                    .setForce(drop.isForced())
                    .build();
        }
        MembershipChange membershipChange = (MembershipChange) change;
        return request.setKind(
                        switch (membershipChange.kind()) {
                            case JOIN -> ChangeRequest.Kind.KIND_JOIN;
                            case LEAVE -> ChangeRequest.Kind.KIND_LEAVE;
                            case REMOVE -> ChangeRequest.Kind.KIND_REMOVE;
                            case REPLACE -> ChangeRequest.Kind.KIND_REPLACE;
                            case ABORT -> ChangeRequest.Kind.KIND_ABORT;
                        })
                .addAllNodes(membershipChange.nodes())
                .setForce(membershipChange.isForced())
                .setSuccessor(membershipChange.successor())
                .setWeight(membershipChange.weight())
                .setZone(membershipChange.zone())
                .build();
    }

    /** Returns the change that a client asks for; refuses kinds that this version does not know. */
    public static ClusterChange toChange(ChangeRequest request) {
        return switch (request.getKind()) {
            case KIND_JOIN -> toChange(MembershipChange.Kind.JOIN, request);
            case KIND_LEAVE -> toChange(MembershipChange.Kind.LEAVE, request);
            case KIND_REMOVE -> toChange(MembershipChange.Kind.REMOVE, request);
            case KIND_REPLACE -> toChange(MembershipChange.Kind.REPLACE, request);
            case KIND_ABORT -> toChange(MembershipChange.Kind.ABORT, request);
            case KIND_QUORUM -> toQuorum(request.getQuorum());
            case KIND_DROP -> new StoreDrop(request.getStore(), request.getForce());
            default ->
                throw new IllegalArgumentException(
                        "kind is not set; allowed: KIND_JOIN, KIND_LEAVE, KIND_REMOVE, KIND_REPLACE, KIND_ABORT,"
                                + " KIND_QUORUM, KIND_DROP");
        };
    }

    private static MembershipChange toChange(MembershipChange.Kind kind, ChangeRequest request) {
        int weight = request.hasWeight() ? request.getWeight() : 1;
        return new MembershipChange(
                kind, request.getNodesList(), request.getSuccessor(), weight, request.getZone(), request.getForce());
    }

    public static StoreSettings toProto(StoreView store) {
        return StoreSettings.newBuilder()
                .setName(store.name())
                .setN(store.n())
                .setMode(mode(store.mode()))
                .build();
    }

    public static StoreView toStoreView(StoreSettings store) {
        return new StoreView(store.getName(), mode(store.getMode()), store.getN());
    }

    public static Mode mode(StoreMode mode) {
        return switch (mode) {
            case UNDECIDED -> Mode.MODE_UNSPECIFIED;
            case LWW -> Mode.MODE_LWW;
            case SIBLINGS -> Mode.MODE_SIBLINGS;
        };
    }

    public static StoreMode mode(Mode mode) {
        return switch (mode) {
            case MODE_UNSPECIFIED -> StoreMode.UNDECIDED;
            case MODE_LWW -> StoreMode.LWW;
            case MODE_SIBLINGS -> StoreMode.SIBLINGS;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown mode; allowed: MODE_LWW, MODE_SIBLINGS");
        };
    }

    public static RestoreLimits restoreLimits(ClusterStatus status) {
        var limits = status.getRestoreLimits();
        return new RestoreLimits(
                limits.getKeyBytes(), limits.getValueBytes(), limits.getSiblings(), limits.getTotalBytes());
    }

    /** Returns whether a node reports that an application has opened the store for documents. */
    public static boolean isDocumentStore(ClusterStatus status, String name) {
        return status.getNodesList().stream()
                .anyMatch(node -> node.getDocumentStoresList().contains(name));
    }

    /** Returns the fields by which any node that has answered indexes a store, sorted. */
    public static List<String> indexedFields(ClusterStatus status, String name) {
        return status.getNodesList().stream()
                .flatMap(node -> node.getIndexesList().stream())
                .filter(index -> index.getStore().equals(name))
                .map(IndexStatus::getField)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns whether a member that has answered knows that an application has opened a store for claims. */
    public static boolean isClaimStore(ClusterStatus status, String name) {
        return status.getNodesList().stream()
                .anyMatch(node -> node.getClaimStoresList().contains(name));
    }
}
