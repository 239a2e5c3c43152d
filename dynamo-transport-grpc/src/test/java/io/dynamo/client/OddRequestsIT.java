package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.InspectRequest;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.KeysRequest;
import io.dynamo.client.proto.LocateRequest;
import io.dynamo.client.proto.ScanRequest;
import io.dynamo.client.proto.Seen;
import io.dynamo.proto.AdminRequest;
import io.dynamo.proto.AdminRequest.Events;
import io.dynamo.proto.AdminRequest.Places;
import io.dynamo.proto.AdminRequest.Subtree;
import io.dynamo.proto.ChangeRequest;
import io.dynamo.proto.StoreQuorum;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends well-formed requests with odd values. They are derived from the schema, so new calls and fields are included. */
class OddRequestsIT {
    private static final String LONG = "x".repeat(70_000);
    // The first of each kind is an ordinary value.
    private static final List<String> TEXTS = List.of(
            "b", "", " ", "\0", "a\nb", "{", "{}", "../x", "f".repeat(15), "x".repeat(65), "語".repeat(2_000), LONG);
    private static final List<Integer> INTS = List.of(1, 0, -1, 4, 65_536, Integer.MAX_VALUE, Integer.MIN_VALUE);
    private static final List<Long> LONGS = List.of(1L, 0L, -1L, Long.MAX_VALUE, Long.MIN_VALUE);
    private static final List<byte[]> BYTES = List.of(
            new byte[0],
            new byte[1],
            new byte[4],
            new byte[] {-1, -1, -1, -1},
            new byte[] {0, 0, 0, 3, -1},
            new byte[70_000]);

    private final Clusters nodes = Clusters.open(3, "cluster.partitions", "4");
    private final ManagedChannel channel = nodes.channel("a");

    @AfterEach
    void close() {
        channel.shutdownNow();
        nodes.close();
    }

    @Test
    void valuesOutOfRange_areRefusedByName() {
        for (String member : List.of("a", "b")) {
            assertRefused(ask(member, about("").setLeaves(Subtree.newBuilder())), "store ''");
            assertRefused(ask(member, about(LONG).setRoots(true)), "a name has 1 to 64");
            assertRefused(
                    ask(member, about("s").setTree(Subtree.newBuilder().setPartition(4))),
                    "partition = 4; allowed: 0 to 3");
            assertRefused(ask(member, about("").setEvents(Events.newBuilder().setFeed(1))), "store ''");
            assertRefused(
                    ask(member, about("s").setPlaces(Places.newBuilder().addAllKeys(Collections.nCopies(257, "")))),
                    "257 elements");
            assertRefused(
                    ask(member, about("s").setEvents(Events.newBuilder().addAllKeys(Collections.nCopies(65, "k")))),
                    "watched keys = 65");
            assertRefused(ask(member, AdminRequest.newBuilder().setStatus(true)), "only members");
            UnknownFieldSet later =
                    UnknownFieldSet.newBuilder().mergeVarintField(99, 1).build();
            assertRefused(ask(member, about("s").setOwners(true).setUnknownFields(later)), "same version");
            assertRefused(
                    ask(member, about("s").setPlaces(Places.newBuilder().addAllKeys(Collections.nCopies(4, LONG)))),
                    "limits.key");
        }
        ByteString page = ByteString.copyFrom(new byte[70_000]);
        assertRefused(
                call(
                        KeyValueGrpc.getScanMethod(),
                        ScanRequest.newBuilder().setStore("s").setPage(page).build()),
                "page (70000 bytes)");
        assertRefused(
                call(
                        KeyValueGrpc.getKeysMethod(),
                        KeysRequest.newBuilder().setStore("s").setPage(page).build()),
                "page (70000 bytes)");
        assertRefused(
                call(
                        AdminGrpc.getLocateMethod(),
                        LocateRequest.newBuilder().setKey(LONG).build()),
                "limits.key");
        for (String id : List.of(LONG, "a\nb", "語".repeat(2_000))) {
            assertRefused(
                    call(
                            AdminGrpc.getChangeMethod(),
                            change(ChangeRequest.Kind.KIND_REPLACE)
                                    .setSuccessor(id)
                                    .build()),
                    "successor = ");
            assertRefused(
                    call(
                            AdminGrpc.getChangeMethod(),
                            change(ChangeRequest.Kind.KIND_JOIN).setNodes(0, id).build()),
                    "node = ");
        }
    }

    @Test
    @Tag("nightly")
    void everyAdminRequest_withAnOddField_isAnsweredOrRefused() {
        Map<AdminRequest.RequestCase, AdminRequest> kinds = new LinkedHashMap<>();
        Set<Message> requests = new LinkedHashSet<>(variants(about("b").build()));
        requests.stream().map(AdminRequest.class::cast).forEach(one -> kinds.putIfAbsent(one.getRequestCase(), one));
        kinds.values().forEach(kind -> requests.addAll(variants(kind)));
        assertThat(kinds).containsOnlyKeys(AdminRequest.RequestCase.values());
        for (Message variant : requests) {
            AdminRequest.Builder request = ((AdminRequest) variant).toBuilder();
            assertThat(ask("b", request).getCode())
                    .as("%.200s", request)
                    .isIn(Code.OK, Code.INVALID_ARGUMENT)
                    .isEqualTo(ask("a", request).getCode());
        }
        TEXTS.forEach(member ->
                assertThat(ask(member, about("").setOwners(true)).getCode()).isIn(Code.OK, Code.UNAVAILABLE));
    }

    @Test
    @Tag("nightly")
    void everyCall_withAnOddField_isAnsweredOrRefused() {
        Stream.of(AdminGrpc.getServiceDescriptor(), KeyValueGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .forEach(method -> variants(ordinary(method)).forEach(request -> assertNoDefect(method, request)));
    }

    /** A change that can be planned is not made: it would wait for a new node, or stop a member by right. */
    @Test
    @Tag("nightly")
    void everyChange_withAnOddField_isPlannedOrRefused() {
        for (var kind : ChangeRequest.Kind.getDescriptor().getValues()) {
            for (Message variant :
                    variants(change(ChangeRequest.Kind.valueOf(kind)).build())) {
                ChangeRequest.Builder request = ((ChangeRequest) variant).toBuilder();
                assertNoDefect(
                        AdminGrpc.getChangeMethod(), request.setPlan(true).build());
                if (request.getKind() == ChangeRequest.Kind.KIND_REPLACE
                        && request.getSuccessor().length() > 64) {
                    assertNoDefect(
                            AdminGrpc.getChangeMethod(), request.setPlan(false).build());
                }
            }
        }
    }

    private static ChangeRequest.Builder change(ChangeRequest.Kind kind) {
        ChangeRequest.Builder change = ChangeRequest.newBuilder().setKind(kind);
        return switch (kind) {
            case KIND_JOIN -> change.addNodes("d");
            case KIND_LEAVE, KIND_REMOVE -> change.addNodes("c");
            case KIND_REPLACE -> change.addNodes("c").setSuccessor("d");
            case KIND_QUORUM ->
                change.setQuorum(
                        StoreQuorum.newBuilder().setStore("s").setN(2).setR(1).setW(1));
            default -> change;
        };
    }

    private static Message ordinary(MethodDescriptor<?, ?> method) {
        Message.Builder request =
                ((Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype()).toBuilder();
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            switch (field.getName()) {
                case "store", "key" -> request.setField(field, method.getBareMethodName());
                case "seen" ->
                    request.setField(field, Seen.newBuilder().setBlind(true).build());
                default -> {}
            }
        }
        return request.build();
    }

    /** Returns copies of a message, each with another value in one field, at any depth. */
    private static List<Message> variants(Message message) {
        List<Message> variants = new ArrayList<>(List.of(message));
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            List<?> values = switch (field.getJavaType()) {
                case STRING -> TEXTS;
                case INT -> INTS;
                case LONG -> LONGS;
                case BOOLEAN -> List.of(false, true);
                case BYTE_STRING -> BYTES.stream().map(ByteString::copyFrom).toList();
                case ENUM ->
                    List.of(
                            field.getEnumType().findValueByNumber(1),
                            field.getEnumType().findValueByNumberCreatingIfUnknown(99));
                case MESSAGE ->
                    variants(
                            field.isRepeated()
                                    ? message.toBuilder()
                                            .newBuilderForField(field)
                                            .build()
                                    : (Message) message.getField(field));
                default -> throw new AssertionError("no odd values for " + field);
            };
            (field.isRepeated() ? lists(values) : values)
                    .forEach(value -> variants.add(
                            message.toBuilder().setField(field, value).build()));
        }
        return variants;
    }

    private static List<?> lists(List<?> values) {
        return Stream.concat(
                        values.stream().map(List::of),
                        Stream.of(0, 2, 2_000).map(size -> Collections.nCopies(size, values.get(0))))
                .toList();
    }

    private static void assertRefused(Status status, String words) {
        assertThat(status.toString()).contains("INVALID_ARGUMENT", words);
    }

    private void assertNoDefect(MethodDescriptor<?, ?> method, Message request) {
        Status status = call(method, request);
        assertThat(status.getCode())
                .as(() -> method.getFullMethodName() + " " + request.toString().replace(LONG, "x…") + status)
                .isNotIn(Code.INTERNAL, Code.UNKNOWN, Code.CANCELLED);
    }

    private Status ask(String member, AdminRequest.Builder request) {
        return call(
                AdminGrpc.getInspectMethod(),
                InspectRequest.newBuilder()
                        .setMember(member)
                        .setRequest(request)
                        .build());
    }

    /** Returns how a call has ended. It must end in time, and leave all nodes running. */
    @SuppressWarnings("unchecked")
    private Status call(MethodDescriptor<?, ?> method, Message request) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(15, TimeUnit.SECONDS);
        Status status = Status.OK;
        try {
            ClientCalls.blockingUnaryCall(channel, (MethodDescriptor<Message, ?>) method, options, request);
        } catch (StatusRuntimeException e) {
            status = e.getStatus();
        }
        assertThat(nodes.cluster().nodes())
                .allSatisfy(node -> assertThat(node.health().live())
                        .as(node.health().problem())
                        .isTrue());
        assertThat(options.getDeadline().isExpired())
                .as("no answer to %.200s", request)
                .isFalse();
        return status;
    }

    private static AdminRequest.Builder about(String store) {
        return AdminRequest.newBuilder().setStore(store);
    }
}
