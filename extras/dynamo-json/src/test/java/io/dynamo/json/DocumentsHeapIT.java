package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.client.proto.DeleteDocumentRequest;
import io.dynamo.client.proto.DocumentChange;
import io.dynamo.client.proto.DocumentsGrpc;
import io.dynamo.client.proto.GetDocumentRequest;
import io.dynamo.client.proto.PatchRequest;
import io.dynamo.testkit.FreePorts;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls the service {@code Documents} in a JVM whose heap holds only a few decoded documents. */
@Tag("nightly")
class DocumentsHeapIT {
    private static final int KEYS = 8;

    @Test
    void parallelCalls_onLargeDocuments_allSucceed_andCountOnce(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx56m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:ActiveProcessorCount=8",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DocumentsHeapIT.class.getName(),
                        "" + FreePorts.inARow(1))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(child.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws Exception {
        try (DynamoNode node = DynamoNode.open(DynamoConfig.of(
                Map.of("transport.type", "grpc", "transport.grpc.port", arguments[0], "request.timeout", "10s")))) {
            putSiblings(node.store("large", Codec.bytes(), Reconciler.siblings()));
            var documents = DocumentsGrpc.newFutureStub(
                    Grpc.newChannelBuilder("127.0.0.1:" + arguments[0], InsecureChannelCredentials.create())
                            .build());
            var get = GetDocumentRequest.newBuilder().setStore("large");
            var delete = DeleteDocumentRequest.newBuilder().setStore("large");
            var patch = PatchRequest.newBuilder()
                    .setStore("large")
                    .addChanges(DocumentChange.newBuilder().setPath("/count").setIncrement(1));

            twicePerKey(key -> documents.patch(patch.setKey(key).build()));
            assertThat(twicePerKey(key -> documents.get(get.setKey(key).build())))
                    .allMatch(read -> read.getJson().contains("\"count\":2"));
            twicePerKey(key -> documents.delete(delete.setKey(key).build()));
        }
    }

    private static void putSiblings(Store<byte[]> store) {
        for (int sibling = 0; sibling < 4; sibling++) {
            Document document = Document.EMPTY;
            for (int field = sibling; field < 24_000; field += 4) {
                document = document.set("/" + field, "1");
            }
            WriteId id = new WriteId(System.currentTimeMillis(), sibling);
            byte[] bytes = Document.CODEC.encode(document.stamp(id, 0, null).document());
            IntStream.range(0, KEYS).forEach(key -> store.put("k" + key, bytes, Context.none()));
        }
    }

    private static <T> List<T> twicePerKey(Function<String, Future<T>> call) throws Exception {
        List<Future<T>> calls = IntStream.range(0, 2 * KEYS)
                .mapToObj(i -> call.apply("k" + i % KEYS))
                .toList();
        List<T> responses = new ArrayList<>();
        for (Future<T> each : calls) {
            responses.add(each.get());
        }
        return responses;
    }
}
