package io.dynamo.client.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.client.proto.GetDocumentRequest;
import io.dynamo.client.proto.PatchRequest;
import io.dynamo.client.proto.ReadOptions;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.spi.ByteStore;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.JsonDocuments;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what the service does without JSON; the module dynamo-json tests the rest. */
class DocumentsServiceTest {
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final RemoteServices services = new RemoteServices(loop, loop, (connection, isPaused) -> {});
    private final BlockingQueue<Object> answers = new LinkedBlockingQueue<>();
    private final List<Status> failures = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        loop.shutdownNow();
    }

    @Test
    void calls_whileTheNodeFinishesNone_areRefusedByTheAdmission() {
        ByteStore stalled = proxy(
                ByteStore.class,
                (proxy, method, arguments) ->
                        method.getName().equals("timeoutNanos") ? (Object) 1_000_000_000L : new CompletableFuture<>());
        services.open(proxy(ClientService.class, (proxy, method, arguments) -> stalled));
        DocumentsService service =
                new DocumentsService(services, proxy(JsonDocuments.class, (proxy, method, arguments) -> null));
        GetDocumentRequest get = GetDocumentRequest.newBuilder()
                .setOptions(ReadOptions.newBuilder().setTimeoutMillis(20))
                .build();

        for (int i = 0; i <= Admission.RUNNING_FIRST; i++) {
            service.get(get, recorded());
        }
        service.patch(
                PatchRequest.newBuilder()
                        .setOptions(WriteOptions.newBuilder().setTimeoutMillis(20))
                        .build(),
                recorded());

        Awaitility.await().until(() -> failures.size() == 2);
        assertThat(failures).extracting(Status::getCode).containsOnly(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void get_saysThatItsSessionHasExpired_andCanAskEveryMember() throws Exception {
        Function<Boolean, ByteStore.Siblings> read = isExpired ->
                new ByteStore.Siblings(List.of(), Context.none(), true, isExpired, List.of(), null, 0, List.of());
        ByteStore stale = proxy(ByteStore.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "get" -> CompletableFuture.completedFuture(read.apply(true));
            case "getComplete" -> CompletableFuture.completedFuture(new ByteStore.CompleteRead(read.apply(false), 0));
            default -> 1_000_000_000L;
        });
        services.open(proxy(ClientService.class, (proxy, method, arguments) -> stale));
        DocumentsService service =
                new DocumentsService(services, proxy(JsonDocuments.class, (proxy, method, arguments) -> null));

        for (boolean isComplete : List.of(false, true)) {
            service.get(GetDocumentRequest.newBuilder().setComplete(isComplete).build(), recorded());
            assertThat(answers.poll(1, TimeUnit.MINUTES)).hasFieldOrPropertyWithValue("sessionExpired", !isComplete);
        }
    }

    @Test
    void calls_withoutTheJsonModule_nameIt() {
        DocumentsService.of(services).get(GetDocumentRequest.getDefaultInstance(), recorded());
        DocumentsService.of(services).patch(PatchRequest.getDefaultInstance(), recorded());

        assertThat(failures)
                .hasSize(2)
                .allSatisfy(status -> assertThat(status.toString()).contains("UNIMPLEMENTED", "dynamo-json"));
    }

    private <A> StreamObserver<A> recorded() {
        return new StreamObserver<>() {
            @Override
            public void onNext(A answer) {
                answers.add(answer);
            }

            @Override
            public void onError(Throwable failure) {
                failures.add(Status.fromThrowable(failure));
            }

            @Override
            public void onCompleted() {}
        };
    }

    private static <T> T proxy(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }
}
