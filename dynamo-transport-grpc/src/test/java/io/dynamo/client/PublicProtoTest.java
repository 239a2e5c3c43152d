package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.KeyValueGrpc;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Clients in other languages are compiled against the public {@code .proto} files, so these may only grow. */
class PublicProtoTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/public-proto.txt");

    private final SortedSet<String> lines = new TreeSet<>();

    @Test
    void callsFieldsAndConstants_keepTheirNamesNumbersAndTypes() throws IOException {
        for (ServiceDescriptor service :
                List.of(KeyValueGrpc.getServiceDescriptor(), AdminGrpc.getServiceDescriptor())) {
            describe(((ProtoFileDescriptorSupplier) service.getSchemaDescriptor()).getFileDescriptor());
        }
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(GOLDEN, String.join("\n", lines) + "\n");
        }

        assertThat(lines).containsAll(Files.readAllLines(GOLDEN));
    }

    private void describe(FileDescriptor file) {
        file.getServices().forEach(one -> one.getMethods().forEach(this::describe));
        file.getMessageTypes().forEach(this::describe);
        file.getEnumTypes().forEach(this::describe);
        // The dashboard's messages may change.
        file.getDependencies().stream()
                .filter(other -> !other.getName().endsWith("/inspect.proto"))
                .forEach(this::describe);
    }

    private void describe(MethodDescriptor call) {
        lines.add(call.getFullName() + "(" + (call.isClientStreaming() ? "stream " : "")
                + call.getInputType().getName() + ") " + (call.isServerStreaming() ? "stream " : "")
                + call.getOutputType().getName());
    }

    private void describe(Descriptor message) {
        for (FieldDescriptor field : message.getFields()) {
            String type = switch (field.getType()) {
                case MESSAGE -> field.getMessageType().getName();
                case ENUM -> field.getEnumType().getName();
                default -> field.getType().name();
            };
            lines.add(
                    field.getFullName() + " = " + field.getNumber() + (field.isRepeated() ? " repeated " : " ") + type);
        }
        message.getNestedTypes().forEach(this::describe);
        message.getEnumTypes().forEach(this::describe);
    }

    private void describe(EnumDescriptor type) {
        type.getValues().forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
    }
}
