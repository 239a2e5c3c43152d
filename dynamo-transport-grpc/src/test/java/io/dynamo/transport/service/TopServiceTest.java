package io.dynamo.transport.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.client.proto.TopRequest;
import io.dynamo.client.proto.TopResponse;
import io.dynamo.spi.ClientService;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopServiceTest {

    private static final int LONGEST_MILLIS = 300_000;

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private final RemoteServices services = new RemoteServices(timer, Runnable::run, (connection, isPaused) -> {});
    private final TopService top = new TopService(services, timer);
    private final List<Object> observers = new ArrayList<>();
    private final List<Status> errors = new ArrayList<>();

    @BeforeEach
    void open() {
        timer.setRemoveOnCancelPolicy(true);
        services.open((ClientService) Proxy.newProxyInstance(
                ClientService.class.getClassLoader(), new Class<?>[] {ClientService.class}, (_, _, arguments) -> {
                    observers.add(arguments[0]);
                    return (Runnable) () -> observers.remove(arguments[0]);
                }));
    }

    @AfterEach
    void close() {
        timer.shutdownNow();
    }

    @Test
    void observers_areLimited_andOneThatDisconnectsIsDropped() {
        List<Context.CancellableContext> calls = Stream.generate(() -> call("carts", LONGEST_MILLIS))
                .limit(TopService.OBSERVERS_MAX + 1)
                .toList();
        assertThat(observers).hasSize(TopService.OBSERVERS_MAX);
        assertThat(errors).extracting(Status::getCode).containsExactly(Status.Code.RESOURCE_EXHAUSTED);

        calls.forEach(Context.CancellableContext::close);
        assertThat(observers).isEmpty();
        assertThat(timer.getQueue()).isEmpty();

        try (var _ = call("carts", LONGEST_MILLIS)) {
            assertThat(observers).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "carts, 0,      duration_millis = 0; allowed: 100 to 300000",
        "carts, 300001, duration_millis = 300001; allowed",
        "carts, -1,     duration_millis = 4294967295; allowed",
        "*,     1000,   a name has 1 to 64 letters"
    })
    void request_thatIsInvalid_isRefused(String store, int millis, String message) {
        try (var _ = call(store, millis)) {
            assertThat(observers).isEmpty();
            assertThat(errors.getFirst().getDescription()).contains(message);
        }
    }

    private Context.CancellableContext call(String store, int millis) {
        TopRequest request = TopRequest.newBuilder()
                .addStores(store)
                .setDurationMillis(millis)
                .build();
        Context.CancellableContext connection = Context.current().withCancellation();
        connection.run(() -> top.count(request, new StreamObserver<>() {
            @Override
            public void onNext(TopResponse response) {}

            @Override
            public void onError(Throwable thrown) {
                errors.add(Status.fromThrowable(thrown));
            }

            @Override
            public void onCompleted() {}
        }));
        return connection;
    }
}
