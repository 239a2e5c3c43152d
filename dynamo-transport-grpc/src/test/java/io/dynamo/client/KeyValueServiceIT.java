package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.dynamo.client.mapping.ErrorMapper;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.Failure;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.HealthRequest;
import io.dynamo.client.proto.HealthResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.KeysRequest;
import io.dynamo.client.proto.KeysResponse;
import io.dynamo.client.proto.LocateRequest;
import io.dynamo.client.proto.LocateResponse;
import io.dynamo.client.proto.LongPollRequest;
import io.dynamo.client.proto.LongPollResponse;
import io.dynamo.client.proto.Outcome;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.ReadOptions;
import io.dynamo.client.proto.RingRequest;
import io.dynamo.client.proto.RingResponse;
import io.dynamo.client.proto.Seen;
import io.dynamo.client.proto.Value;
import io.dynamo.client.proto.WriteIdentity;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.client.proto.WriteResponse;
import io.dynamo.internal.Library;
import io.dynamo.proto.Mode;
import io.dynamo.proto.WriteId;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the gRPC service with a client that uses only its schema, as one in another language would. */
class KeyValueServiceIT {

    private static final Seen BLIND = Seen.newBuilder().setBlind(true).build();

    private static Clusters nodes;
    private static ManagedChannel channelToA;
    private static ManagedChannel channelToB;
    private static KeyValueGrpc.KeyValueBlockingStub a;
    private static KeyValueGrpc.KeyValueBlockingStub b;
    private static AdminGrpc.AdminBlockingStub admin;

    @BeforeAll
    static void open() {
        nodes = Clusters.open(3, "stores.strict.blind-put", "refuse", "stores.last.mode", "lww");
        channelToA = nodes.channel("a");
        channelToB = nodes.channel("b");
        a = KeyValueGrpc.newBlockingStub(channelToA);
        b = KeyValueGrpc.newBlockingStub(channelToB);
        admin = AdminGrpc.newBlockingStub(channelToA);
    }

    @AfterAll
    static void close() {
        channelToA.shutdownNow();
        channelToB.shutdownNow();
        nodes.close();
    }

    @Test
    void keyNeverWritten_hasNoValueAndAContext() {
        GetResponse read = get("never");
        assertThat(read.getValuesList()).isEmpty();
        assertThat(read.getContext().isEmpty()).isFalse();
        WriteResponse written = a.put(put("never", "one", seen(read)).build());
        assertThat(written.getAcknowledgedList()).hasSizeGreaterThanOrEqualTo(2);
        assertThat(texts(get("never"))).containsExactly("one");
    }

    @Test
    void session_isHonored_andRefusedForAnotherKey() {
        ByteString seen = a.put(put("in a session", "one", BLIND).build()).getContext();
        GetRequest.Builder read = GetRequest.newBuilder()
                .setStore("s")
                .setOptions(ReadOptions.newBuilder().setR(1).setSession(seen));
        GetResponse found = b.get(read.setKey("in a session").build());
        assertThat(texts(found)).containsExactly("one");
        assertThat(found.getSessionExpired()).isFalse();
        assertThatThrownBy(() -> b.get(read.setKey("another").build()))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(said(e).getKind()).isEqualTo(Failure.Kind.KIND_CONTEXT));
    }

    @Test
    void wait_endsWithTheNextVersion_orWithItsOwnContext() throws Exception {
        GetResponse before = get("awaited");
        LongPollRequest.Builder wait =
                LongPollRequest.newBuilder().setStore("s").setKey("awaited").setContext(before.getContext());
        Future<LongPollResponse> woken = KeyValueGrpc.newFutureStub(channelToB).longPoll(wait.build());

        assertThat(b.longPoll(wait.setTimeoutMillis(20).build()).getContext()).isEqualTo(before.getContext());
        a.put(put("awaited", "one", seen(before)).build());

        ByteString news = woken.get().getContext();
        assertThat(news).isNotEqualTo(before.getContext());
        ReadOptions session = ReadOptions.newBuilder().setR(1).setSession(news).build();
        assertThat(texts(b.get(GetRequest.newBuilder()
                        .setStore("s")
                        .setKey("awaited")
                        .setOptions(session)
                        .build())))
                .containsExactly("one");
        assertThatThrownBy(() -> b.longPoll(wait.setKey("another").build()))
                .hasMessageContaining("not valid for s/another");
        assertThatThrownBy(() -> b.longPoll(wait.clearContext().build())).hasMessageContaining("context of a get");
        assertThatThrownBy(() -> b.longPoll(wait.setCluster("other").build()))
                .hasMessageContaining("belongs to cluster");
    }

    @Test
    void putsOnOneContext_bothSurvive_untilOneCoversBoth() {
        GetResponse before = get("carts");
        a.put(put("carts", "left", seen(before)).build());
        b.put(put("carts", "right", seen(before)).build());
        GetResponse both = get("carts");
        assertThat(texts(both)).containsExactlyInAnyOrder("left", "right");
        a.put(put("carts", "both", seen(both)).build());
        assertThat(texts(get("carts"))).containsExactly("both");
    }

    @Test
    void contextOfAPut_coversThatPutAndNothingElse() {
        WriteResponse first = a.put(put("chain", "first", BLIND).build());
        b.put(put("chain", "unseen", BLIND).build());
        a.put(put(
                        "chain",
                        "second",
                        Seen.newBuilder().setContext(first.getContext()).build())
                .build());
        assertThat(texts(get("chain"))).containsExactlyInAnyOrder("unseen", "second");
    }

    @Test
    void delete_removesSeenVersions_andLeavesAConcurrentWrite() {
        a.put(put("gone", "old", BLIND).build());
        GetResponse seen = get("gone");
        b.put(put("gone", "concurrent", BLIND).build());
        a.delete(DeleteRequest.newBuilder()
                .setStore("s")
                .setKey("gone")
                .setSeen(seen(seen))
                .build());
        assertThat(texts(get("gone"))).containsExactly("concurrent");
    }

    @Test
    void writeRetriedOnAnotherNode_isAppliedOnce() {
        WriteId id = WriteId.newBuilder()
                .setEpochMillis(System.currentTimeMillis())
                .setRandom(77)
                .build();
        PutRequest.Builder put = put("twice", "once", BLIND);
        WriteResponse first =
                a.put(put.setName(WriteIdentity.newBuilder().setId(id)).build());
        WriteResponse again =
                b.put(put.setName(WriteIdentity.newBuilder().setId(id).setIsRetry(true))
                        .build());
        assertThat(again.getContext()).isEqualTo(first.getContext());
        assertThat(texts(get("twice"))).containsExactly("once");
    }

    @Test
    void lastWriteWinsStore_hasOneValue() {
        for (KeyValueGrpc.KeyValueBlockingStub node : List.of(a, b)) {
            node.put(put("k", "value", BLIND).setStore("last").build());
        }
        assertThat(a.get(GetRequest.newBuilder().setStore("last").setKey("k").build())
                        .getValuesList())
                .hasSize(1);
    }

    @Test
    @Tag("deep")
    void keys_comePageByPage_eachOnce_fromAnyNode() {
        List<String> written = new ArrayList<>();
        for (int i = 0; i < 700; i++) {
            a.put(put("key-" + i, "v", BLIND).setStore("many").build());
            written.add("key-" + i);
        }
        List<String> listed = new ArrayList<>();
        int pages = 0;
        ByteString page = ByteString.EMPTY;
        do {
            KeysResponse response = (pages++ % 2 == 0 ? a : b)
                    .keys(KeysRequest.newBuilder()
                            .setStore("many")
                            .setPage(page)
                            // Long enough that no page is cut short by its timeout.
                            .setOptions(ReadOptions.newBuilder().setTimeoutMillis(60_000))
                            .build());
            listed.addAll(response.getKeysList());
            page = response.getNextPage();
        } while (!page.isEmpty());
        assertThat(listed).containsExactlyInAnyOrderElementsOf(written);
        assertThat(pages).isBetween(2, 10);
    }

    @Test
    void badInput_errorNamesFieldValueAndAllowedValues() {
        PutRequest.Builder put = put("k", "v", BLIND);
        refused(() -> a.put(put("k", "v", Seen.getDefaultInstance()).build()), "seen is not set");
        refused(() -> a.put(put("", "v", BLIND).build()), "a key of store s is empty");
        refused(() -> a.put(put("k", "v", BLIND).setStore("no store").build()), "store 'no store'");
        refused(() -> a.put(put.setOptions(WriteOptions.newBuilder().setW(4)).build()), "w = 4", "allowed: 1 to n = 3");
        refused(
                () -> a.put(put.setOptions(WriteOptions.newBuilder().setTimeoutMillis(0))
                        .build()),
                "timeout = PT0S");
        refused(
                () -> a.put(put("k", "v", BLIND)
                        .setName(WriteIdentity.newBuilder().setIsRetry(true))
                        .build()),
                "name.id");
        refused(
                () -> a.get(GetRequest.newBuilder()
                        .setStore("s")
                        .setKey("k")
                        .setOptions(ReadOptions.newBuilder().setR(0))
                        .build()),
                "r = 0");
        refused(
                () -> a.keys(KeysRequest.newBuilder()
                        .setStore("s")
                        .setPage(ByteString.copyFromUtf8("?"))
                        .build()),
                "page (1 bytes)");
        refused(() -> admin.locate(LocateRequest.getDefaultInstance()), "key of 0 bytes");
    }

    private static void refused(ThrowingCallable call, String... parts) {
        assertThatThrownBy(call).isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(e.getStatus().getDescription()).contains(parts);
            assertThat(said(e).getOutcome()).isEqualTo(Outcome.OUTCOME_NOT_APPLIED);
        });
    }

    private static Failure said(Throwable thrown) {
        Failure said = ErrorMapper.failureOf(thrown);
        assertThat(said).isNotNull();
        return said;
    }

    @Test
    void contextOfAnotherKey_andALimitOfTheStore_areFailedPreconditions() {
        GetResponse other = get("other");
        assertThatThrownBy(() -> a.put(put("k", "v", seen(other)).build()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
                    assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
                    assertThat(said(e).getKind()).isEqualTo(Failure.Kind.KIND_CONTEXT);
                });
        assertThatThrownBy(() -> a.put(put("k", "v", BLIND).setStore("strict").build()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
                    assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
                    assertThat(said(e).getKind()).isEqualTo(Failure.Kind.KIND_LIMIT);
                    assertThat(e.getStatus().getDescription()).contains("stores.strict.blind-put");
                });
    }

    @Test
    void ring_matchesLocate_andIsOmittedIfKnown() {
        RingResponse ring = admin.ring(RingRequest.getDefaultInstance());
        assertThat(ring.getCluster()).matches("dynamo/[0-9a-f]{16}");
        assertThat(ring.getNode()).isEqualTo("a");
        assertThat(ring.getPartitionsCount()).isEqualTo(256);
        assertThat(ring.getMembersList()).extracting("port").contains(nodes.port("a"), nodes.port("c"));
        LocateResponse located =
                admin.locate(LocateRequest.newBuilder().setKey("alice").build());
        assertThat(located.getPartition()).isEqualTo((int) (located.getPosition() >>> 56));
        assertThat(ring.getPartitions(located.getPartition()).getMemberList().stream()
                        .map(member -> ring.getMembers(member).getId()))
                .containsExactlyElementsOf(located.getPreferenceListList());
        RingResponse known = admin.ring(
                RingRequest.newBuilder().setKnownDigest(ring.getDigest()).build());
        assertThat(known.getMembersList()).isEmpty();
        assertThat(known.getDigest()).isEqualTo(ring.getDigest());
        assertThat(get("any").getRing()).isEqualTo(ring.getDigest());
        assertThat(ring.getStoreDefaults().getN()).isEqualTo(3);
        assertThat(ring.getStoresList()).extracting("name", "mode").contains(tuple("last", Mode.MODE_LWW));
    }

    @Test
    @Tag("deep")
    void missingNodes_appearInHealthAndInFailures() {
        try (Clusters two = Clusters.open(2, "quorum.n", "2", "quorum.w", "2", "request.timeout", "300ms")) {
            ManagedChannel channel = two.channel("a");
            try {
                two.cluster().kill("b");
                KeyValueGrpc.KeyValueBlockingStub node = KeyValueGrpc.newBlockingStub(channel);
                assertThatThrownBy(() -> node.put(put("k", "v", BLIND).build()))
                        .isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
                            Failure said = said(e);
                            assertThat(said.getKind()).isEqualTo(Failure.Kind.KIND_QUORUM);
                            assertThat(said.getRequired()).isEqualTo(2);
                            assertThat(said.getReplicasList())
                                    .extracting("node")
                                    .contains("b");
                            // The write was sent before the link was known to be down, so its outcome is unknown.
                            assertThat(e.getStatus().getCode())
                                    .isEqualTo(
                                            said.getOutcome() == Outcome.OUTCOME_UNKNOWN
                                                    ? Status.Code.DEADLINE_EXCEEDED
                                                    : Status.Code.UNAVAILABLE);
                            assertThat(said.hasWriteId()).isTrue();
                        });
                AdminGrpc.AdminBlockingStub asked = AdminGrpc.newBlockingStub(channel);
                await().atMost(10, TimeUnit.SECONDS)
                        .until(() ->
                                asked.health(HealthRequest.getDefaultInstance()).getMissingCount() == 1);
                HealthResponse health = asked.health(HealthRequest.getDefaultInstance());
                assertThat(health.getNode()).isEqualTo("a");
                assertThat(health.getLive()).isTrue();
                assertThat(health.getReady()).isFalse();
                assertThat(health.getMissingList()).containsExactly("b");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    @Tag("deep")
    void callDeadline_shortensTheTimeout_andNeverExtendsIt() {
        try (Clusters two = Clusters.open(
                2, "quorum.n", "2", "quorum.w", "2", "request.timeout", "20s", "write-id.retention", "30s")) {
            ManagedChannel channel = two.channel("a");
            try {
                KeyValueGrpc.KeyValueBlockingStub node = KeyValueGrpc.newBlockingStub(channel);
                node.put(put("k", "v", BLIND).build());
                two.cluster().kill("b");
                // The node times out before the call's deadline, and reports the outcome.
                assertThatThrownBy(() -> node.withDeadlineAfter(2, TimeUnit.SECONDS)
                                .put(put("k", "v", BLIND).build()))
                        .satisfies(e -> assertThat(said(e).getKind()).isEqualTo(Failure.Kind.KIND_QUORUM));
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void retry_isNeverReportedAsNotApplied() {
        WriteIdentity old = WriteIdentity.newBuilder()
                .setId(WriteId.newBuilder()
                        .setEpochMillis(System.currentTimeMillis() - 60_000)
                        .setRandom(5))
                .setIsRetry(true)
                .build();
        assertThatThrownBy(() -> a.put(put("k", "v", BLIND).setName(old).build()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
                    assertThat(e.getStatus().getDescription()).contains("no longer known whether it was applied");
                    assertThat(said(e).getOutcome()).isEqualTo(Outcome.OUTCOME_UNKNOWN);
                    assertThat(said(e).getWriteId()).isEqualTo(old.getId());
                });
    }

    @Test
    void writeIdOutsideTheWindow_isRefused() {
        long now = System.currentTimeMillis();
        for (long millis : new long[] {0, now - 60_000, now + 3_600_000, now * 1_000}) {
            WriteIdentity name = WriteIdentity.newBuilder()
                    .setId(WriteId.newBuilder().setEpochMillis(millis).setRandom(5))
                    .build();
            refused(() -> a.put(put("k", "v", BLIND).setName(name).build()), "ms old", "write-id.retention");
        }
    }

    @Test
    void requestForAnotherCluster_isRefused() {
        assertThatThrownBy(() -> a.put(put("k", "v", BLIND).setCluster("shop").build()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
                    assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
                    assertThat(e.getStatus().getDescription())
                            .contains("cluster = \"shop\"; this node belongs to cluster \"dynamo/");
                    assertThat(said(e).getKind()).isEqualTo(Failure.Kind.KIND_CLUSTER);
                });
    }

    @Test
    void nodeWithClientsDisabled_doesNotOfferTheService() {
        try (Clusters one = Clusters.open(1, "transport.grpc.clients", "false")) {
            ManagedChannel channel = one.channel("a");
            try {
                assertThatThrownBy(() -> KeyValueGrpc.newBlockingStub(channel)
                                .get(GetRequest.newBuilder()
                                        .setStore("s")
                                        .setKey("k")
                                        .build()))
                        .isInstanceOfSatisfying(
                                StatusRuntimeException.class,
                                e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED))
                        .hasMessageContaining("runs version " + Library.VERSION
                                + " and does not offer dynamo.v1.KeyValue/Get: update the node");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static GetResponse get(String key) {
        return a.get(GetRequest.newBuilder().setStore("s").setKey(key).build());
    }

    private static Seen seen(GetResponse read) {
        return Seen.newBuilder().setContext(read.getContext()).build();
    }

    private static PutRequest.Builder put(String key, String value, Seen seen) {
        return PutRequest.newBuilder()
                .setStore("s")
                .setKey(key)
                .setValue(ByteString.copyFromUtf8(value))
                .setSeen(seen);
    }

    private static List<String> texts(GetResponse read) {
        return read.getValuesList().stream()
                .map(Value::getData)
                .map(ByteString::toStringUtf8)
                .toList();
    }
}
