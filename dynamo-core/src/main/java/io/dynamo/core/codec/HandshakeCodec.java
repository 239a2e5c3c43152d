package io.dynamo.core.codec;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse;
import io.dynamo.spi.Address;

/** Encodes handshakes, which are also the heartbeats. */
final class HandshakeCodec {

    private HandshakeCodec() {}

    static Wire.Handshake encode(Handshake handshake) {
        Handshake.DirectoryState state = handshake.state();
        Wire.Handshake.Builder out = Wire.Handshake.newBuilder()
                .setCluster(handshake.cluster())
                .setProtocol(handshake.protocol())
                .setDirectory(MessageCodec.wrap(handshake.directory()))
                .setSession(handshake.session())
                .setNumber(handshake.number())
                .setStartedMillis(state.startedMillis())
                .setCommits(state.commits())
                .setRolledBack(state.rolledBack())
                .setLinked(state.isLinked())
                .setShare(handshake.background().share())
                .setWorking(handshake.background().isWorking())
                .setCatchingUp(handshake.isCatchingUp())
                .setClusterState(handshake.clusterState())
                .setCopying(handshake.copying());
        Address address = handshake.address();
        if (address != null) {
            out.setHost(address.host()).setPort(address.port());
        }
        if (!state.checkpoint().equals(StartupCheckpoint.NOTHING)) {
            out.setStartupCheckpoint(Wire.StartupCheckpoint.newBuilder()
                    .setStartedMillis(state.checkpoint().startedMillis())
                    .setCommits(state.checkpoint().commits())
                    .setUntoldMillis(state.checkpoint().untoldMillis())
                    .setUntoldCommits(state.checkpoint().untoldCommits())
                    .setSinceMillis(state.checkpoint().sinceMillis()));
        }
        handshake
                .settings()
                .forEach(setting -> out.addSettings(
                        Wire.Setting.newBuilder().setName(setting.name()).setValue(setting.value())));
        state.progress()
                .forEach(progress -> out.addPurgeProgress(Wire.PurgeProgress.newBuilder()
                        .setPartition(progress.partition())
                        .setVoted(progress.voted())
                        .setUntilMillis(progress.untilMillis())
                        .setOrdered(progress.ordered())));
        return out.build();
    }

    static Handshake decode(Wire.Handshake in) {
        return new Handshake(
                in.getCluster(),
                in.getProtocol(),
                in.getDirectory().toByteArray(),
                in.getSession(),
                in.getSettingsList().stream()
                        .map(setting -> new Handshake.Setting(setting.getName(), setting.getValue()))
                        .toList(),
                in.getNumber(),
                new Handshake.DirectoryState(
                        in.getStartedMillis(),
                        new StartupCheckpoint(
                                in.getStartupCheckpoint().getStartedMillis(),
                                in.getStartupCheckpoint().getCommits(),
                                in.getStartupCheckpoint().getUntoldMillis(),
                                in.getStartupCheckpoint().getUntoldCommits(),
                                in.getStartupCheckpoint().getSinceMillis()),
                        in.getCommits(),
                        in.getRolledBack(),
                        in.getLinked(),
                        in.getPurgeProgressList().stream()
                                .map(progress -> new PurgeProgress(
                                        progress.getPartition(),
                                        progress.getVoted(),
                                        progress.getUntilMillis(),
                                        progress.getOrdered()))
                                .toList()),
                new Handshake.Background(in.getShare() > 0 && in.getShare() <= 1 ? in.getShare() : 1, in.getWorking()),
                in.getCatchingUp(),
                in.getClusterState(),
                in.getCopying(),
                in.getHost().isEmpty() ? null : new Address(in.getHost(), in.getPort()));
    }

    static Wire.HandshakeResponse encode(HandshakeResponse response) {
        HandshakeResponse.Verdict verdict = response.verdict();
        return Wire.HandshakeResponse.newBuilder()
                .setAccepted(verdict.accepted())
                .setFatal(verdict.fatal())
                .setDataLost(verdict.dataLost())
                .setRolledBack(verdict.rolledBack())
                .setReason(verdict.reason())
                .setHandshake(encode(response.handshake()))
                .setAnswered(response.answered())
                .setNumber(response.number())
                .build();
    }

    static HandshakeResponse decode(Wire.HandshakeResponse in) {
        return new HandshakeResponse(
                new HandshakeResponse.Verdict(
                        in.getAccepted(),
                        in.getFatal(),
                        in.getDataLost(),
                        in.getRolledBack(),
                        ForeignText.shown(in.getReason())),
                decode(in.getHandshake()),
                in.getAnswered(),
                in.getNumber());
    }
}
