package io.dynamo.core.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.dynamo.api.Expiry;
import io.dynamo.api.Outcome;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.RequestOptions.Ticket;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.datadir.PurgeProgress;
import io.dynamo.core.datadir.StartupCheckpoint;
import io.dynamo.core.datadir.StorageState;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Lifetime;
import io.dynamo.core.versioning.Slice;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.WriteCommand;
import io.dynamo.core.wire.AdminProtocol.AskRequest;
import io.dynamo.core.wire.AdminProtocol.AskResponse;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.BallotResponse;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.DirectoryTableMessage;
import io.dynamo.core.wire.MembershipProtocol.GossipMessage;
import io.dynamo.core.wire.MembershipProtocol.Greeting;
import io.dynamo.core.wire.MembershipProtocol.Heartbeat;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse;
import io.dynamo.core.wire.MembershipProtocol.HeartbeatResponse.Verdict;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.MembershipProtocol.SeedProbe;
import io.dynamo.core.wire.MerkleProtocol.ComparePrimariesRequest;
import io.dynamo.core.wire.MerkleProtocol.ComparePrimariesResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafResponse;
import io.dynamo.core.wire.MerkleProtocol.SubtreesRequest;
import io.dynamo.core.wire.MerkleProtocol.SubtreesResponse;
import io.dynamo.core.wire.MerkleProtocol.TreeNode;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.BatchReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinateBatchResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.EndTurnRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.core.wire.ReplicaProtocol.ScanResponse;
import io.dynamo.core.wire.Sequencing;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminResponse;
import io.dynamo.proto.NodeStatus;
import io.dynamo.spi.Address;
import io.dynamo.spi.internal.ByteStore.Attempt;
import io.dynamo.spi.internal.ByteStore.Fate;
import io.dynamo.testsupport.Golden;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that each message survives encoding and decoding, and that its bytes never change within a protocol version.
 */
class MessageCodecTest {

    private static final long INCARNATION = 0x2122_2324_2526_2728L;
    static final byte[] KEY = "cart-1".getBytes(StandardCharsets.UTF_8);
    private static final Actor ACTOR = new Actor(1, 2, 3);
    static final Dot DOT = new Dot(ACTOR, 5);
    static final WriteId ID = new WriteId(1_700_000_000_000L, 42);
    static final CausalContext SEEN =
            CausalContext.EMPTY.with(new Dot(ACTOR, 1)).with(DOT);
    static final VersionSet SET =
            VersionSet.of(SEEN, List.of(new Version(DOT, 77, 0, ID, new byte[] {1, 2, 3}), tombstone()));

    private static Version tombstone() {
        return new Version(new Dot(ACTOR, 1), 76, 0, new WriteId(1_700_000_000_000L, 41), (byte[]) null);
    }

    private static final Heartbeat HEARTBEAT = new Heartbeat(
            "shop",
            1,
            new byte[] {9, 8, 7},
            0x1234_5678_9abc_def1L,
            List.of(new Heartbeat.Setting("cluster.partitions", "256"), new Heartbeat.Setting("quorum.n", "3")),
            0,
            startedAt(0),
            1,
            false,
            false,
            StorageState.WRITABLE,
            0,
            0,
            1_700_000_000_000L,
            null,
            new Heartbeat.Definitions(0x0102_0304_0506_0708L, Map.of("carts", new StoreDefinition(StoreMode.LWW, 2))),
            new Heartbeat.Watermark(1_699_999_930_000L, true),
            List.of("b", "c"),
            false);

    /** Returns a sample of each message, and of each of its variants. */
    static List<Message> samples() {
        ReplicaAnswer answer =
                new ReplicaAnswer("b", ReplicaAnswer.Status.NO_ANSWER, Duration.ofMillis(12), "too slow");
        List<Message> samples = new ArrayList<>(List.of(
                HEARTBEAT,
                new HeartbeatResponse(Verdict.ACCEPTED, HEARTBEAT, 0, 0, Map.of()),
                new HeartbeatResponse(Verdict.fatal("wiped"), HEARTBEAT, 0, 0, Map.of()),
                new GetReplicaRequest("carts", KEY),
                new GetReplicaResponse(SET),
                new GetReplicaResponse(VersionSet.EMPTY),
                new PutReplicaRequest("carts", KEY, SET, true),
                new PutReplicaResponse(true),
                new CoordinatePutResponse(
                        CoordinatePutResponse.Failure.NONE,
                        "",
                        Outcome.NOT_APPLIED,
                        0,
                        0,
                        List.of(answer),
                        Optional.of(DOT),
                        77),
                new ScanRequest("carts", 255, new byte[] {'c'}, KEY, ScanRequest.Detail.VALUES, 0),
                new ScanResponse(
                        List.of(
                                new ScanResponse.Entry(KEY, Optional.of(SET)),
                                new ScanResponse.Entry(KEY, Optional.empty())),
                        true)));
        for (Attempt earlier : List.of(Attempt.FIRST, Attempt.RETRY, Attempt.RETRY_ELSEWHERE)) {
            samples.add(ofAttempt(earlier));
        }
        for (CoordinatePutResponse.Failure failure : CoordinatePutResponse.Failure.values()) {
            if (failure != CoordinatePutResponse.Failure.NO_ROOM) {
                samples.add(failed(failure, answer));
            }
        }
        for (Rejection.Reason reason : Rejection.Reason.values()) {
            if (reason.compareTo(Rejection.Reason.HINTS_FULL) < 0) {
                samples.add(new Rejection(reason, "why"));
            }
        }
        samples.addAll(ofHeartbeats());
        samples.add(new PutReplicaRequest("carts", KEY, SET, false, SEEN, List.of()));
        samples.addAll(List.of(new ProbeRequest(17), new ProbeResponse()));
        samples.add(new PutReplicaRequest("carts", KEY, SET, false, CausalContext.EMPTY, List.of("b", "node-c")));
        samples.add(failed(CoordinatePutResponse.Failure.NO_ROOM, answer));
        samples.add(new Rejection(Rejection.Reason.HINTS_FULL, "why"));
        samples.addAll(ofTrees());
        samples.add(ofAValueThatExpires());
        List.of(ofThoseWhoForget(), ofThoseOnAnOlderCopy(), ofThoseWhoTellOfOthers())
                .forEach(samples::addAll);
        List.of(ReadSamples.ofKeys(), ofClusterStates(), ofMoves(), ofTurns()).forEach(samples::addAll);
        addAdministration(samples);
        samples.addAll(ReadSamples.ofGroups());
        samples.addAll(ReadSamples.ofAClaim());
        samples.addAll(ReadSamples.ofALookUp());
        return samples;
    }

    private static Message ofAttempt(Attempt earlier) {
        return forwarded(earlier, Sequencing.NONE);
    }

    private static List<Message> ofTurns() {
        return List.of(
                forwarded(Attempt.FIRST, Sequencing.inTurn(new Ticket(-7, 1_000, 25_000_000))),
                GetReplicaRequest.takeover("carts", KEY),
                forwarded(Attempt.RETRY_ELSEWHERE, Sequencing.after("b")),
                new CoordinateBatchRequest(
                        List.of(forwarded(Attempt.FIRST, Sequencing.inTurn(Ticket.WITHOUT_WAIT))), /* isBulk= */ true),
                new EndTurnRequest("carts", KEY, -7),
                new CoordinateBatchResponse(List.of(Fate.values()), List.of()),
                CoordinatePutResponse.turnRefused(Optional.empty()),
                CoordinatePutResponse.turnRefused(Optional.of(SET)),
                new CoordinateBatchRequest(List.of(forwarded(Attempt.FIRST, Sequencing.NONE)), /* isBulk= */ false),
                new CoordinateBatchResponse(
                        List.of(Fate.STORED),
                        List.of(new CoordinatePutResponse(
                                CoordinatePutResponse.Failure.NONE,
                                "",
                                Outcome.NOT_APPLIED,
                                0,
                                0,
                                List.of(),
                                Optional.of(SET.versions().getFirst().dot()),
                                7))),
                new BatchReplicaRequest(
                        "carts",
                        false,
                        false,
                        List.of(new BatchReplicaRequest.Entry(KEY, VersionSet.EMPTY, CausalContext.EMPTY, true))),
                new BatchReplicaResponse(List.of(true, false), List.of(SET, VersionSet.EMPTY)));
    }

    private static CoordinatePutRequest forwarded(Attempt earlier, Sequencing sequencing) {
        byte[] value = earlier == Attempt.RETRY ? null : new byte[] {4};
        WriteCommand write = new WriteCommand(
                ID, SEEN, value == null, 76, value, Expiry.NEVER, earlier, false, 0, null, Lifetime.UNKNOWN, 0);
        return new CoordinatePutRequest("carts", KEY, write, new CoordinatePutRequest.Acks(2, 1, 0, true), sequencing);
    }

    private static List<Message> ofClusterStates() {
        return List.of(
                new ClusterStateMessage("shop", new byte[] {1, 2}, "", new byte[] {3}, true),
                new ClusterStateMessage("shop", new byte[0], "no", new byte[0], false),
                new Ballot(7, 300, new byte[0]),
                new Ballot(7, 300, new byte[] {1, 2}),
                new BallotResponse(7, 300, true, 301, 5, new byte[] {1, 2}),
                new JoinRequest(
                        "shop",
                        14,
                        new Address("host", 7101),
                        2,
                        "z",
                        List.of(new Heartbeat.Setting("quorum.n", "3")),
                        -7,
                        new byte[] {1, 2},
                        List.of("a", "b")),
                new SeedProbe(
                        new JoinRequest(
                                "shop", 14, new Address("host", 7101), 1, "", List.of(), 7, new byte[] {1}, List.of()),
                        "[host:7101]",
                        "host:7101",
                        true),
                new GossipMessage(1, 2, Map.of("b", new Address("host", 7102))));
    }

    private static List<Message> ofThoseWhoTellOfOthers() {
        return List.of(
                new GossipMessage(0x6162_6364_6566_6768L, 0x7172_7374_7576_7778L, Map.of()),
                new DirectoryTableMessage(new byte[] {1, 2, 3}, false),
                new DirectoryTableMessage(new byte[] {1, 2, 3}, true),
                new Heartbeat(
                        "shop",
                        5,
                        new byte[] {9},
                        1,
                        List.of(),
                        0,
                        startedAt(0),
                        1,
                        true,
                        true,
                        StorageState.FAILED,
                        0,
                        0,
                        0,
                        null,
                        Heartbeat.Definitions.NONE,
                        Heartbeat.Watermark.NONE,
                        List.of(),
                        false));
    }

    private static List<Message> ofThoseWhoForget() {
        PurgeRequest.Item entries = new PurgeRequest.Item(KEY, Digest.NONE, SEEN);
        return List.of(
                new PurgeRequest(PurgeRequest.Step.PREPARE, 255, 300, "carts", List.of(entries)),
                CompareRecordResponse.removed(SEEN));
    }

    private static Heartbeat ofAMovedMember() {
        Heartbeat.DirectoryState state = startedAt(0);
        Address address = new Address("db-1", 7101);
        return new Heartbeat(
                "shop",
                5,
                new byte[] {9},
                1,
                List.of(),
                0,
                state,
                1,
                false,
                false,
                StorageState.WRITABLE,
                7,
                12,
                0,
                address,
                Heartbeat.Definitions.NONE,
                Heartbeat.Watermark.NONE,
                List.of(),
                false);
    }

    private static Heartbeat withState(Heartbeat.DirectoryState state) {
        return heartbeat(state, 1);
    }

    private static Heartbeat heartbeat(Heartbeat.DirectoryState state, double load) {
        return new Heartbeat(
                "shop",
                2,
                new byte[] {9},
                1,
                List.of(),
                0,
                state,
                load,
                false,
                false,
                StorageState.WRITABLE,
                0,
                0,
                0,
                null,
                Heartbeat.Definitions.NONE,
                Heartbeat.Watermark.NONE,
                List.of(),
                false);
    }

    private static List<Message> ofHeartbeats() {
        return List.of(
                new HeartbeatResponse(Verdict.fatal("wiped"), HEARTBEAT, INCARNATION, 0, Map.of()),
                new HeartbeatResponse(Verdict.ACCEPTED, HEARTBEAT, INCARNATION, 300, Map.of()),
                new Heartbeat(
                        "shop",
                        1,
                        new byte[] {3, 9, 8, 7},
                        1,
                        List.of(),
                        300,
                        startedAt(0),
                        1,
                        false,
                        false,
                        StorageState.WRITABLE,
                        0,
                        0,
                        0,
                        null,
                        Heartbeat.Definitions.NONE,
                        Heartbeat.Watermark.NONE,
                        List.of(),
                        false),
                heartbeat(startedAt(1_700_000_000_000L), 1.0 / 32));
    }

    private static List<Message> ofThoseOnAnOlderCopy() {
        Heartbeat.DirectoryState told = new Heartbeat.DirectoryState(
                1_700_000_000_000L,
                new StartupCheckpoint(1_600_000_000_000L, 300, 1_500_000_000_000L, 200, 1_550_000_000_000L),
                400,
                true,
                false,
                List.of(new PurgeProgress(3, 9, 8), new PurgeProgress(300, 1, 0)));
        return List.of(
                new HeartbeatResponse(Verdict.rolledBack("you"), HEARTBEAT, INCARNATION, 302, Map.of()),
                withState(told),
                withState(new Heartbeat.DirectoryState(0, StartupCheckpoint.NONE, 0, false, true, List.of())));
    }

    private static Message ofAValueThatExpires() {
        return new CoordinatePutRequest(
                "carts",
                KEY,
                new WriteCommand(
                        ID,
                        SEEN,
                        false,
                        76,
                        new byte[] {4},
                        new Expiry(60_000, 0),
                        Attempt.FIRST,
                        false,
                        0,
                        null,
                        Lifetime.UNKNOWN,
                        0),
                new CoordinatePutRequest.Acks(2, 1, 0, true),
                Sequencing.NONE);
    }

    private static List<Message> ofThoseWhoAreBehind() {
        return List.of(
                new HeartbeatResponse(Verdict.DATA_LOST, HEARTBEAT, INCARNATION, 300, Map.of()),
                new HeartbeatResponse(Verdict.refusedAfterLoss("who are you?"), HEARTBEAT, INCARNATION, 301, Map.of()),
                new Rejection(Rejection.Reason.RECOVERING, "why"),
                new CompareTreesResponse(CompareTreesResponse.State.READY, List.of(), true, PartitionSummary.EMPTY));
    }

    private static List<Message> ofMoves() {
        PartitionSummary summary = new PartitionSummary(300, new Digest(1, 2));
        return List.of(
                ofAMovedMember(),
                new CompareTreesResponse(CompareTreesResponse.State.READY, List.of(), false, summary),
                new CompareTreesRequest(255, 1, List.of(), true),
                new RangeRequest("carts", 255, KEY, 4_096),
                new RangeResponse(List.of(new RangeResponse.Entry(KEY, SET)), new byte[] {1}),
                new Greeting(new Address("host", 7101)),
                new ComparePrimariesRequest(255),
                new ComparePrimariesResponse(true),
                new BatchReplicaRequest(
                        "carts", true, true, List.of(new BatchReplicaRequest.Entry(KEY, SET, SEEN, false))),
                new BatchReplicaResponse(List.of(true, false), List.of()));
    }

    private static List<Message> ofTrees() {
        Digest digest = new Digest(0x4142_4344_4546_4748L, 0x5152_5354_5556_5758L);
        TreeNodeId treeNodeId = TreeNodeId.ROOT.child(15).child(1);
        TreeNode node = new TreeNode("carts", treeNodeId, Collections.nCopies(TreeNodeId.FAN_OUT, digest));
        TreeNode leaf = new TreeNode("carts", TreeNodeId.ROOT, List.of());
        List<Message> samples = new ArrayList<>(List.of(
                new CompareTreesRequest(255, 1, List.of(new CompareTreesRequest.Root("carts", digest)), false),
                new SubtreesRequest("carts", 255, List.of(TreeNodeId.ROOT, treeNodeId)),
                new SubtreesResponse(List.of(node)),
                new LeafRequest("carts", 255, treeNodeId, new byte[0], 256),
                new LeafRequest("carts", 255, treeNodeId, new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9}, 256),
                new LeafResponse(List.of(new LeafResponse.Entry(KEY, digest)), true),
                new CompareRecordRequest("carts", KEY, SET.withoutValues()),
                new CompareRecordRequest("carts", KEY, VersionSet.EMPTY),
                new CompareRecordResponse(SET, true),
                new CompareRecordResponse(VersionSet.EMPTY, false)));
        for (CompareTreesResponse.State state : CompareTreesResponse.State.values()) {
            samples.add(new CompareTreesResponse(
                    state,
                    state == CompareTreesResponse.State.READY ? List.of(node, leaf) : List.of(),
                    false,
                    PartitionSummary.EMPTY));
        }
        samples.addAll(ofThoseWhoAreBehind());
        samples.addAll(ofThoseWhoPurge(digest));
        return samples;
    }

    private static List<Message> ofThoseWhoPurge(Digest digest) {
        List<Message> samples = new ArrayList<>();
        PurgeRequest.Item item = new PurgeRequest.Item(KEY, digest, CausalContext.EMPTY);
        for (PurgeRequest.Step step : PurgeRequest.Step.values()) {
            samples.add(new PurgeRequest(step, 255, 300, "carts", List.of(item, item)));
        }
        samples.add(new PurgeResponse(300, List.of(0, 255)));
        samples.add(new PurgeResponse(0, List.of()));
        samples.add(CompareRecordResponse.removed(CausalContext.EMPTY));
        return samples;
    }

    private static CoordinatePutResponse failed(CoordinatePutResponse.Failure failure, ReplicaAnswer answer) {
        return new CoordinatePutResponse(failure, "why", Outcome.UNKNOWN, 2, 1, List.of(answer), Optional.empty(), 0);
    }

    private static byte[] bytes(Message message) {
        return MessageCodec.encode(new Envelope(
                        "a", 0x0102_0304_0506_0708L, 0x1112_1314_1516_1718L, 300, 0x1ff, 1_000_000, message))
                .bytes();
    }

    @Test
    void everyKindOfMessage_hasASample() {
        Set<Class<?>> sampled = new LinkedHashSet<>(Fields.map(samples(), Message::getClass));
        assertThat(sampled).containsExactlyInAnyOrderElementsOf(leaves(Message.class));
    }

    private static Set<Class<?>> leaves(Class<?> type) {
        Set<Class<?>> leaves = new LinkedHashSet<>();
        for (Class<?> permitted : type.getPermittedSubclasses()) {
            leaves.addAll(permitted.isSealed() ? leaves(permitted) : List.of(permitted));
        }
        return leaves;
    }

    @Test
    void everyMessage_roundTrips() {
        for (Message message : samples()) {
            Envelope back = MessageCodec.decode(bytes(message));
            assertThat(back.from()).isEqualTo("a");
            assertThat(back.incarnationId()).isEqualTo(0x0102_0304_0506_0708L);
            assertThat(back.placement()).isEqualTo(0x1112_1314_1516_1718L);
            assertThat(back.heard()).isEqualTo(300);
            assertThat(back.request()).isEqualTo(0x1ff);
            assertThat(back.timeoutMicros()).isEqualTo(1_000_000);
            assertThat(back.message())
                    .usingRecursiveComparison()
                    .withEqualsForType(Object::equals, AdminRequest.class)
                    .withEqualsForType(Object::equals, AdminResponse.class)
                    .ignoringFieldsMatchingRegexes(".*encoded")
                    .withEqualsForType(Slice::equals, Slice.class)
                    .isEqualTo(message);
        }
    }

    @Test
    void everyMessage_matchesItsGoldenBytes() {
        Map<String, String> now = new TreeMap<>();
        int number = 0;
        for (Message message : samples()) {
            String name = String.format("%02d %s", number++, message.getClass().getSimpleName());
            now.put(name, HexFormat.of().formatHex(bytes(message)));
        }
        StringBuilder text = new StringBuilder();
        now.forEach((name, hex) -> text.append(name).append(' ').append(hex).append('\n'));
        Golden.check("messages", text.toString());
    }

    @Test
    void hintWithTooManyTargets_isRefused() {
        List<String> many = IntStream.range(0, 51).mapToObj(i -> "n" + i).toList();

        byte[] bytes = bytes(new PutReplicaRequest("carts", KEY, SET, false, CausalContext.EMPTY, many));

        assertThatThrownBy(() -> MessageCodec.decode(bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("51 nodes");
    }

    @Test
    void damagedBytes_areRefusedOrDecodeToAnotherMessage() {
        Random random = new Random(7);
        for (Message message : samples()) {
            byte[] whole = bytes(message);
            for (int i = 0; i < 300; i++) {
                byte[] damaged = i % 2 == 0 ? Arrays.copyOf(whole, random.nextInt(whole.length)) : whole.clone();
                if (i % 2 == 1) {
                    damaged[random.nextInt(whole.length)] ^= (byte) (1 << random.nextInt(8));
                }
                decodeOrRefuse(message, damaged);
            }
        }
    }

    private static void decodeOrRefuse(Message message, byte[] damaged) {
        try {
            MessageCodec.decode(damaged);
        } catch (IllegalArgumentException e) {
            assertThat(e.getMessage()).isNotBlank();
        } catch (RuntimeException e) {
            fail("decoding a damaged " + message + " threw " + e, e);
        }
    }

    private static void addAdministration(List<Message> samples) {
        samples.add(new AskRequest(
                AdminRequest.newBuilder().setStore("carts").setGet("k").build()));
        samples.add(new AskResponse(AdminResponse.newBuilder()
                .setStatus(NodeStatus.newBuilder().setId("a").putDisconnected("c", "why"))
                .build()));
        samples.add(new HeartbeatResponse(Verdict.removed("c"), HEARTBEAT, 1, 2, Map.of("b", 3L)));
    }

    private static Heartbeat.DirectoryState startedAt(long millis) {
        return new Heartbeat.DirectoryState(millis, StartupCheckpoint.NONE, 0, false, false, List.of());
    }
}
