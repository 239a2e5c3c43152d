package io.dynamo.core.codec;

import com.google.protobuf.ByteString;
import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.BallotResponse;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.DirectoryTableMessage;
import io.dynamo.core.wire.MembershipProtocol.GossipMessage;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.spi.Address;
import org.jspecify.annotations.Nullable;

/** Encodes the messages about members and cluster states. */
final class MembershipCodec {

    private MembershipCodec() {}

    static void encode(Wire.Envelope.Builder out, Message message) {
        if (message instanceof GossipMessage gossip) {
            out.setGossip(Wire.Gossip.newBuilder().setTable(gossip.table()).setClusterState(gossip.clusterState()));
        } else if (message instanceof DirectoryTableMessage told) {
            out.setDirectoryTable(Wire.DirectoryTable.newBuilder()
                    .setTable(MessageCodec.wrap(told.table()))
                    .setAnswer(told.isAnswer()));
        } else if (message instanceof ClusterStateMessage told) {
            out.setClusterState(Wire.ClusterState.newBuilder()
                    .setCluster(told.cluster())
                    .setState(MessageCodec.wrap(told.state()))
                    .setRefusal(told.refusal())
                    .setProof(MessageCodec.wrap(told.proof())));
        } else if (message instanceof Ballot ballot) {
            out.setBallot(Wire.Ballot.newBuilder()
                    .setNumber(ballot.number())
                    .setRound(ballot.round())
                    .setState(MessageCodec.wrap(ballot.state())));
        } else if (message instanceof BallotResponse response) {
            out.setBallotResponse(Wire.BallotResponse.newBuilder()
                    .setNumber(response.number())
                    .setRound(response.round())
                    .setHasState(response.hasState())
                    .setPromised(response.promised())
                    .setAcceptedRound(response.acceptedRound())
                    .setAccepted(MessageCodec.wrap(response.accepted())));
        } else if (message instanceof JoinRequest join) {
            Wire.JoinRequest.Builder body = Wire.JoinRequest.newBuilder()
                    .setCluster(join.cluster())
                    .setHost(join.address().host())
                    .setPort(join.address().port())
                    .setWeight(join.weight())
                    .setZone(join.zone())
                    .setDirectory(join.directory())
                    .setProof(MessageCodec.wrap(join.proof()));
            join.settings()
                    .forEach(setting -> body.addSettings(
                            Wire.Setting.newBuilder().setName(setting.name()).setValue(setting.value())));
            out.setJoin(body);
        }
    }

    /** Returns null if the message is of another kind. */
    static @Nullable Message decode(Wire.Envelope in) {
        return switch (in.getMessageCase()) {
            case GOSSIP ->
                new GossipMessage(in.getGossip().getTable(), in.getGossip().getClusterState());
            case DIRECTORY_TABLE ->
                new DirectoryTableMessage(
                        bytes(in.getDirectoryTable().getTable()),
                        in.getDirectoryTable().getAnswer());
            case CLUSTER_STATE ->
                new ClusterStateMessage(
                        in.getClusterState().getCluster(),
                        bytes(in.getClusterState().getState()),
                        ForeignText.shown(in.getClusterState().getRefusal()),
                        bytes(in.getClusterState().getProof()));
            case BALLOT ->
                new Ballot(
                        in.getBallot().getNumber(),
                        in.getBallot().getRound(),
                        bytes(in.getBallot().getState()));
            case BALLOT_RESPONSE ->
                new BallotResponse(
                        in.getBallotResponse().getNumber(),
                        in.getBallotResponse().getRound(),
                        in.getBallotResponse().getHasState(),
                        in.getBallotResponse().getPromised(),
                        in.getBallotResponse().getAcceptedRound(),
                        bytes(in.getBallotResponse().getAccepted()));
            case JOIN ->
                new JoinRequest(
                        in.getJoin().getCluster(),
                        new Address(in.getJoin().getHost(), in.getJoin().getPort()),
                        in.getJoin().getWeight(),
                        in.getJoin().getZone(),
                        in.getJoin().getSettingsList().stream()
                                .map(setting -> new Handshake.Setting(setting.getName(), setting.getValue()))
                                .toList(),
                        in.getJoin().getDirectory(),
                        bytes(in.getJoin().getProof()));
            default -> null;
        };
    }

    private static byte[] bytes(ByteString bytes) {
        return bytes.toByteArray();
    }
}
