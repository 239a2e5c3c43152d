package io.dynamo.core.codec;

import static io.dynamo.core.codec.Fields.map;
import static io.dynamo.core.codec.Fields.wrap;
import static io.dynamo.internal.ForeignText.requireSafe;

import com.google.protobuf.MessageLite;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.codec.proto.Wire.Envelope.MessageCase;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.BallotResponse;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.DirectoryTableMessage;
import io.dynamo.core.wire.MembershipProtocol.GossipMessage;
import io.dynamo.core.wire.MembershipProtocol.Greeting;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.MembershipProtocol.SeedProbe;
import io.dynamo.internal.ForeignText;
import io.dynamo.internal.store.Stores;
import io.dynamo.spi.Address;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts membership messages to and from protobuf: heartbeats, probes, gossip, joins and Paxos ballots. Each entry of
 * {@code ROWS} has a message's envelope field, its class, its encoder, the getter of that field, and its decoder.
 */
final class MembershipCodec {

    private static final int JOIN_BYTES_MAX = 256 << 10;

    // In these two lists, the index of a constant is its number in the protocol: append, never reorder.
    static final List<StoreMode> MODES = List.of(StoreMode.UNDECIDED, StoreMode.LWW, StoreMode.SIBLINGS);
    private static final List<StorageState> STORAGE_STATES = List.of(
            StorageState.WRITABLE, StorageState.OVERLOADED, StorageState.FULL, StorageState.FAILED, StorageState.SLOW);

    static final List<Row> ROWS = List.of(
            Row.of(
                    MessageCase.HEARTBEAT,
                    Heartbeat.class,
                    (out, heartbeat) -> out.setHeartbeat(encode(heartbeat)),
                    Wire.Envelope::getHeartbeat,
                    MembershipCodec::decode),
            Row.of(
                    MessageCase.HEARTBEAT_RESPONSE,
                    HeartbeatResponse.class,
                    (out, response) -> out.setHeartbeatResponse(Wire.HeartbeatResponse.newBuilder()
                            .setAccepted(response.verdict().accepted())
                            .setFatal(response.verdict().fatal())
                            .setRemoved(response.verdict().removed())
                            .setDataLost(response.verdict().dataLost())
                            .setRolledBack(response.verdict().rolledBack())
                            .setReason(response.verdict().reason())
                            .setHeartbeat(encode(response.heartbeat()))
                            .setAnswered(response.answered())
                            .setNumber(response.number())
                            .putAllClocks(response.clocks())),
                    Wire.Envelope::getHeartbeatResponse,
                    in -> new HeartbeatResponse(
                            new HeartbeatResponse.Verdict(
                                    in.getAccepted(),
                                    in.getFatal(),
                                    in.getDataLost(),
                                    in.getRolledBack(),
                                    in.getRemoved(),
                                    ForeignText.sanitize(in.getReason())),
                            decode(in.getHeartbeat()),
                            in.getAnswered(),
                            in.getNumber(),
                            in.getClocksMap())),
            Row.of(
                    MessageCase.PROBE,
                    ProbeRequest.class,
                    (out, probe) -> out.setProbe(Wire.ProbeRequest.newBuilder().setPartition(probe.partition())),
                    Wire.Envelope::getProbe,
                    in -> new ProbeRequest(in.getPartition())),
            Row.of(
                    MessageCase.PROBE_RESPONSE,
                    ProbeResponse.class,
                    (out, probe) -> out.setProbeResponse(Wire.ProbeResponse.newBuilder()),
                    Wire.Envelope::getProbeResponse,
                    in -> new ProbeResponse()),
            Row.of(
                    MessageCase.GOSSIP,
                    GossipMessage.class,
                    (out, gossip) -> out.setGossip(encode(gossip)),
                    Wire.Envelope::getGossip,
                    MembershipCodec::decode),
            Row.of(
                    MessageCase.DIRECTORY_TABLE,
                    DirectoryTableMessage.class,
                    (out, message) -> out.setDirectoryTable(Wire.DirectoryTable.newBuilder()
                            .setTable(wrap(message.table()))
                            .setAnswer(message.isAnswer())),
                    Wire.Envelope::getDirectoryTable,
                    in -> new DirectoryTableMessage(in.getTable().toByteArray(), in.getAnswer())),
            Row.of(
                    MessageCase.CLUSTER_STATE,
                    ClusterStateMessage.class,
                    (out, message) -> out.setClusterState(Wire.ClusterState.newBuilder()
                            .setCluster(message.cluster())
                            .setState(wrap(message.state()))
                            .setRefusal(message.refusal())
                            .setProof(wrap(message.proof()))
                            .setHasMoved(message.hasMoved())),
                    Wire.Envelope::getClusterState,
                    in -> new ClusterStateMessage(
                            in.getCluster(),
                            in.getState().toByteArray(),
                            ForeignText.sanitize(in.getRefusal()),
                            in.getProof().toByteArray(),
                            in.getHasMoved())),
            Row.of(
                    MessageCase.BALLOT,
                    Ballot.class,
                    (out, ballot) -> out.setBallot(Wire.Ballot.newBuilder()
                            .setNumber(ballot.number())
                            .setRound(ballot.round())
                            .setState(wrap(ballot.state()))),
                    Wire.Envelope::getBallot,
                    in -> new Ballot(
                            in.getNumber(), in.getRound(), in.getState().toByteArray())),
            Row.of(
                    MessageCase.BALLOT_RESPONSE,
                    BallotResponse.class,
                    (out, response) -> out.setBallotResponse(Wire.BallotResponse.newBuilder()
                            .setNumber(response.number())
                            .setRound(response.round())
                            .setHasState(response.hasState())
                            .setPromised(response.promised())
                            .setAcceptedRound(response.acceptedRound())
                            .setAccepted(wrap(response.accepted()))),
                    Wire.Envelope::getBallotResponse,
                    in -> new BallotResponse(
                            in.getNumber(),
                            in.getRound(),
                            in.getHasState(),
                            in.getPromised(),
                            in.getAcceptedRound(),
                            in.getAccepted().toByteArray())),
            Row.of(
                    MessageCase.JOIN,
                    JoinRequest.class,
                    (out, join) -> out.setJoin(encode(join)),
                    in -> checkJoinRequest(in, in.getJoin()),
                    MembershipCodec::decode),
            Row.of(
                    MessageCase.GREETING,
                    Greeting.class,
                    (out, greeting) -> out.setGreeting(Wire.Greeting.newBuilder()
                            .setHost(greeting.joiner().host())
                            .setPort(greeting.joiner().port())),
                    Wire.Envelope::getGreeting,
                    in -> new Greeting(address(in.getHost(), in.getPort()))),
            Row.of(
                    MessageCase.SEED_PROBE,
                    SeedProbe.class,
                    (out, probe) -> out.setSeedProbe(Wire.SeedProbe.newBuilder()
                            .setNode(encode(probe.node()))
                            .setSeeds(probe.seeds())
                            .setAsked(probe.asked())
                            .setAnswer(probe.isAnswer())),
                    in -> checkJoinRequest(in, in.getSeedProbe()),
                    in -> new SeedProbe(decode(in.getNode()), in.getSeeds(), in.getAsked(), in.getAnswer())));

    private MembershipCodec() {}

    /** Validates the sender's id and the size of a join request or seed probe, which non-members may send. */
    private static <M extends MessageLite> M checkJoinRequest(Wire.Envelope in, M request) {
        requireSafe("node id", in.getFrom());
        int bytes = request.getSerializedSize();
        if (bytes > JOIN_BYTES_MAX) {
            throw new IllegalArgumentException("a request to join of " + bytes + " bytes; allowed: " + JOIN_BYTES_MAX);
        }
        return request;
    }

    private static Address address(String host, int port) {
        return new Address(requireSafe("host", host), port);
    }

    private static Wire.Heartbeat.Builder encode(Heartbeat heartbeat) {
        Heartbeat.DirectoryState state = heartbeat.state();
        Wire.Heartbeat.Builder out = Wire.Heartbeat.newBuilder()
                .setCluster(heartbeat.cluster())
                .setProtocol(heartbeat.protocol())
                .setDirectory(wrap(heartbeat.directory()))
                .setIncarnationId(heartbeat.incarnationId())
                .addAllSettings(map(heartbeat.settings(), MembershipCodec::encode))
                .setNumber(heartbeat.number())
                .setStartedMillis(state.startedMillis())
                .setCommits(state.commits())
                .setRolledBack(state.rolledBack())
                .setLinked(state.isLinked())
                .addAllPurgeProgress(map(state.progress(), MembershipCodec::encode))
                .setShare(heartbeat.backgroundShare())
                .setCatchingUp(heartbeat.isCatchingUp())
                .setCheckingRedundancy(heartbeat.isCheckingRedundancy())
                .setStorageState(STORAGE_STATES.indexOf(heartbeat.storage()))
                .setClusterState(heartbeat.clusterState())
                .setCopying(heartbeat.copying())
                .setWallMillis(heartbeat.wallMillis())
                .setLowWatermarkMillis(heartbeat.lowWatermark().millis())
                .setLowWatermarkMayRise(heartbeat.lowWatermark().mayRise())
                .addAllHandoffTargets(heartbeat.handoffTargets())
                .setServesBatches(heartbeat.servesBatches())
                .setStoresDigest(heartbeat.stores().digest());
        heartbeat
                .stores()
                .news()
                .forEach((name, store) -> out.addStores(Wire.StoreDefinition.newBuilder()
                        .setName(name)
                        .setMode(MODES.indexOf(store.mode()))
                        .setGeneration(store.generation())
                        .setForDocuments(store.isForDocuments())
                        .addAllIndexes(store.indexes().entrySet().stream()
                                .map(index -> Wire.IndexDefinition.newBuilder()
                                        .setField(index.getKey())
                                        .setNumber(index.getValue())
                                        .build())
                                .toList())
                        .setN(store.n())));
        Address address = heartbeat.address();
        if (address != null) {
            out.setHost(address.host()).setPort(address.port());
        }
        return state.checkpoint().equals(StartupCheckpoint.NONE)
                ? out
                : out.setStartupCheckpoint(encode(state.checkpoint()));
    }

    private static Heartbeat decode(Wire.Heartbeat in) {
        return new Heartbeat(
                in.getCluster(),
                in.getProtocol(),
                in.getDirectory().toByteArray(),
                in.getIncarnationId(),
                map(in.getSettingsList(), MembershipCodec::decode),
                in.getNumber(),
                new Heartbeat.DirectoryState(
                        in.getStartedMillis(),
                        decode(in.getStartupCheckpoint()),
                        in.getCommits(),
                        in.getRolledBack(),
                        in.getLinked(),
                        map(in.getPurgeProgressList(), MembershipCodec::decode)),
                // A missing or invalid share lets background work run at its full rate.
                in.getShare() > 0 && in.getShare() <= 1 ? in.getShare() : 1,
                in.getCatchingUp(),
                in.getCheckingRedundancy(),
                decodeStorageState(in.getStorageState()),
                in.getClusterState(),
                in.getCopying(),
                in.getWallMillis(),
                in.getHost().isEmpty() ? null : address(in.getHost(), in.getPort()),
                new Heartbeat.Definitions(in.getStoresDigest(), decode(in.getStoresList())),
                new Heartbeat.Watermark(in.getLowWatermarkMillis(), in.getLowWatermarkMayRise()),
                List.copyOf(in.getHandoffTargetsList()),
                in.getServesBatches());
    }

    private static StorageState decodeStorageState(int index) {
        return index >= 0 && index < STORAGE_STATES.size() ? STORAGE_STATES.get(index) : StorageState.FAILED;
    }

    private static Map<String, StoreDefinition> decode(List<Wire.StoreDefinition> in) {
        Map<String, StoreDefinition> stores = new TreeMap<>();
        for (Wire.StoreDefinition store : in) {
            Stores.checkName(requireSafe("store", store.getName()));
            if (Integer.compareUnsigned(store.getMode(), MODES.size()) >= 0) {
                throw new IllegalArgumentException("mode " + store.getMode() + "; allowed: 0 to " + (MODES.size() - 1));
            }
            SortedMap<String, Long> indexes = new TreeMap<>();
            store.getIndexesList().forEach(index -> indexes.put(index.getField(), index.getNumber()));
            stores.put(
                    store.getName(),
                    new StoreDefinition(
                            MODES.get(store.getMode()),
                            store.getN(),
                            store.getGeneration(),
                            store.getForDocuments(),
                            indexes));
        }
        return stores;
    }

    private static Wire.Gossip.Builder encode(GossipMessage gossip) {
        Wire.Gossip.Builder out =
                Wire.Gossip.newBuilder().setTable(gossip.table()).setClusterState(gossip.clusterState());
        gossip.addresses()
                .forEach((node, address) -> out.addAddresses(Wire.MemberAddress.newBuilder()
                        .setNode(node)
                        .setHost(address.host())
                        .setPort(address.port())));
        return out;
    }

    private static GossipMessage decode(Wire.Gossip in) {
        Map<String, Address> addresses = new TreeMap<>();
        in.getAddressesList().forEach(peer -> addresses.put(peer.getNode(), address(peer.getHost(), peer.getPort())));
        return new GossipMessage(in.getTable(), in.getClusterState(), addresses);
    }

    private static Wire.JoinRequest.Builder encode(JoinRequest join) {
        return Wire.JoinRequest.newBuilder()
                .setCluster(join.cluster())
                .setProtocol(join.protocol())
                .setHost(join.address().host())
                .setPort(join.address().port())
                .setWeight(join.weight())
                .setZone(join.zone())
                .addAllSettings(map(join.settings(), MembershipCodec::encode))
                .setDirectory(join.directory())
                .addAllGreetedBy(join.greetedBy())
                .setProof(wrap(join.proof()));
    }

    private static JoinRequest decode(Wire.JoinRequest in) {
        return new JoinRequest(
                requireSafe("cluster", in.getCluster()),
                in.getProtocol(),
                address(in.getHost(), in.getPort()),
                in.getWeight(),
                requireSafe("zone", in.getZone()),
                map(in.getSettingsList(), MembershipCodec::decode),
                in.getDirectory(),
                in.getProof().toByteArray(),
                List.copyOf(in.getGreetedByList()));
    }

    private static Wire.Setting encode(Heartbeat.Setting setting) {
        return Wire.Setting.newBuilder()
                .setName(setting.name())
                .setValue(setting.value())
                .build();
    }

    private static Heartbeat.Setting decode(Wire.Setting in) {
        return new Heartbeat.Setting(requireSafe("setting", in.getName()), requireSafe("value", in.getValue()));
    }

    private static Wire.StartupCheckpoint.Builder encode(StartupCheckpoint checkpoint) {
        return Wire.StartupCheckpoint.newBuilder()
                .setStartedMillis(checkpoint.startedMillis())
                .setCommits(checkpoint.commits())
                .setEarlierMillis(checkpoint.earlierMillis())
                .setEarlierCommits(checkpoint.earlierCommits())
                .setSinceMillis(checkpoint.sinceMillis());
    }

    private static StartupCheckpoint decode(Wire.StartupCheckpoint in) {
        return new StartupCheckpoint(
                in.getStartedMillis(),
                in.getCommits(),
                in.getEarlierMillis(),
                in.getEarlierCommits(),
                in.getSinceMillis());
    }

    private static Wire.PurgeProgress encode(PurgeProgress progress) {
        return Wire.PurgeProgress.newBuilder()
                .setPartition(progress.partition())
                .setVoted(progress.voted())
                .setCommitted(progress.committed())
                .build();
    }

    private static PurgeProgress decode(Wire.PurgeProgress in) {
        return new PurgeProgress(in.getPartition(), in.getVoted(), in.getCommitted());
    }
}
