package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.BatchRequest;
import io.dynamo.client.proto.BatchesGrpc;
import io.dynamo.client.proto.Call;
import io.dynamo.client.proto.CallsGrpc;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.PreferenceList;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.TopGrpc;
import io.dynamo.core.codec.proto.Wire;
import io.dynamo.internal.admin.ProtoFrame;
import io.dynamo.spi.internal.ByteStore;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A request that would fill the heap is refused before it is parsed. The requests are derived from the schema. */
class ParsingLimitIT {
    private static final List<MethodDescriptor<?, ?>> METHODS = Stream.of(
                    KeyValueGrpc.getServiceDescriptor(),
                    AdminGrpc.getServiceDescriptor(),
                    BatchesGrpc.getServiceDescriptor(),
                    TopGrpc.getServiceDescriptor(),
                    HealthGrpc.getServiceDescriptor(),
                    ServerReflectionGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .toList();

    private static final MethodDescriptor.Marshaller<InputStream> RAW = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream bytes) {
            return bytes;
        }

        @Override
        public InputStream parse(InputStream bytes) {
            return InputStream.nullInputStream();
        }
    };

    @Test
    void everyMethod_andTheClientsStream_refuseTooManyFields() throws Exception {
        try (Clusters nodes = Clusters.open(1, "cluster.partitions", "4")) {
            ManagedChannel channel = nodes.channel("a");
            try {
                for (MethodDescriptor<?, ?> method : METHODS) {
                    for (ByteString request : floods(input(method))) {
                        assertRefused(channel, method, request);
                    }
                }
                for (ByteString call : floods(Call.getDescriptor())) {
                    assertRefused(channel, CallsGrpc.getMultiplexMethod(), field(1, call));
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void packedField_countsItsElements() {
        var packed = PreferenceList.newBuilder().addAllMember(Collections.nCopies(400_000, 0));

        assertThatIOException()
                .isThrownBy(() -> ProtoFrame.checkFieldCount(
                        packed.build().toByteString().newInput(), PreferenceList.getDescriptor()))
                .withMessageContaining("too many fields");
    }

    @Test
    void everyField_inEveryWireType_isUnknownIfTheParserSaysSo() throws IOException {
        Set<Descriptor> types = new LinkedHashSet<>();
        METHODS.forEach(method -> collect(input(method), types));
        Stream.of(Call.getDescriptor(), Wire.Envelope.getDescriptor(), PreferenceList.getDescriptor())
                .forEach(type -> collect(type, types));
        for (Descriptor type : types) {
            for (FieldDescriptor field : type.getFields()) {
                for (Field.Builder value : List.of(
                        Field.newBuilder().addVarint(0),
                        Field.newBuilder().addFixed32(0),
                        Field.newBuilder().addFixed64(0),
                        Field.newBuilder().addLengthDelimited(ByteString.EMPTY))) {
                    ByteString one = UnknownFieldSet.newBuilder()
                            .addField(field.getNumber(), value.build())
                            .build()
                            .toByteString();
                    boolean isUnknown = DynamicMessage.parseFrom(type, one)
                            .getUnknownFields()
                            .hasField(field.getNumber());

                    Throwable refusal = catchThrowable(
                            () -> ProtoFrame.checkFieldCount(repeat(one, 2_000).newInput(), type));

                    assertThat(refusal != null)
                            .as("%s as %s is refused", field, one)
                            .isEqualTo(isUnknown);
                }
            }
        }
    }

    private static void collect(Descriptor type, Set<Descriptor> types) {
        if (types.add(type)) {
            messageFields(type).forEach(field -> collect(field.getMessageType(), types));
        }
    }

    @Test
    void fullBatch_withEveryFieldSet_isAccepted() throws IOException {
        PutRequest put = (PutRequest) filled(PutRequest.newBuilder());
        BatchRequest batch = BatchRequest.newBuilder()
                .addAllPuts(Collections.nCopies(ByteStore.BATCH_KEYS_MAX, put))
                .build();
        InputStream request = new ByteArrayInputStream(batch.toByteArray());

        ProtoFrame.checkFieldCount(request, BatchRequest.getDescriptor());

        assertThat(BatchRequest.parseFrom(request)).isEqualTo(batch);
    }

    @Test
    void noSchemaIsRecursive_soCountingNeedsNoDepthLimit() {
        Stream.concat(
                        METHODS.stream().map(ParsingLimitIT::input),
                        Stream.of(Call.getDescriptor(), Wire.Envelope.getDescriptor()))
                .forEach(type -> assertShallow(type, 0));
    }

    private static void assertShallow(Descriptor type, int depth) {
        assertThat(depth).as(type.getFullName()).isLessThan(20);
        messageFields(type).forEach(field -> assertShallow(field.getMessageType(), depth + 1));
    }

    private static Message filled(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            message.setField(
                    field,
                    switch (field.getJavaType()) {
                        case MESSAGE -> filled(message.newBuilderForField(field));
                        case ENUM -> field.getEnumType().getValues().get(1);
                        case STRING -> "x";
                        case BYTE_STRING -> ByteString.copyFromUtf8("x");
                        case BOOLEAN -> true;
                        case LONG -> 1L;
                        default -> 1;
                    });
        }
        return message.build();
    }

    /** Returns unknown fields in a type and in its messages, groups, and many elements of each repeated field. */
    private static List<ByteString> floods(Descriptor type) {
        ByteString unknown = repeat(field(999, ByteString.EMPTY), 2_000);
        // The tags that start and end group 1.
        ByteString groups = repeat(ByteString.copyFrom(new byte[] {0x0b, 0x0c}), 2_000);
        ByteString nestedGroups = repeat(ByteString.copyFrom(new byte[] {0x0b}), 50_000);
        List<ByteString> floods = new ArrayList<>(List.of(unknown, groups, nestedGroups));
        type.getFields().stream()
                .filter(FieldDescriptor::isRepeated)
                .forEach(field -> floods.add(repeat(field(field.getNumber(), ByteString.EMPTY), 400_000)));
        messageFields(type)
                .forEach(field -> floods.add(
                        field(field.getNumber(), floods(field.getMessageType()).get(0))));
        return floods;
    }

    private static Stream<FieldDescriptor> messageFields(Descriptor type) {
        return type.getFields().stream().filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE);
    }

    private static ByteString field(int number, ByteString content) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(number, content)
                .build()
                .toByteString();
    }

    private static ByteString repeat(ByteString part, int times) {
        byte[] all = new byte[part.size() * times];
        for (int i = 0; i < times; i++) {
            part.copyTo(all, i * part.size());
        }
        return ByteString.copyFrom(all);
    }

    private static Descriptor input(MethodDescriptor<?, ?> method) {
        return ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor())
                .getMethodDescriptor()
                .getInputType();
    }

    private static void assertRefused(ManagedChannel channel, MethodDescriptor<?, ?> method, ByteString request)
            throws Exception {
        ClientCall<InputStream, InputStream> call = channel.newCall(
                method.toBuilder(RAW, RAW).build(), CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS));
        CompletableFuture<Status> ended = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.complete(status);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request.newInput());
        call.halfClose();

        assertThat(ended.get().toString())
                .as(method.getFullMethodName())
                .containsPattern("INVALID_ARGUMENT.*(too many fields|contains a group)");
    }
}
