package io.dynamo.transport.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dynamo.api.Context;
import io.dynamo.client.proto.LongPollRequest;
import io.dynamo.client.proto.LongPollResponse;
import io.dynamo.spi.ClientService;
import io.dynamo.spi.internal.ByteStore;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits of waits, on a node that ends a wait only when the test says so. */
class ClientLongPollsTest {

    private static final LongPollRequest SMALL = LongPollRequest.getDefaultInstance();

    private final List<CompletableFuture<Context>> held = new ArrayList<>();
    private final List<Status> failures = new ArrayList<>();
    // Without a timer, so that a wait that queued in the admission would fail the test.
    private final RemoteServices services = new RemoteServices(null, Runnable::run, (connection, isPaused) -> {});

    @BeforeEach
    void open() {
        services.open((ClientService) Proxy.newProxyInstance(
                ClientService.class.getClassLoader(),
                new Class<?>[] {ClientService.class, ByteStore.class},
                (node, method, arguments) -> method.getName().startsWith("await") ? hold() : node));
    }

    @Test
    void waits_beyondTheirMemory_areRefused_untilOthersEndOrFail() {
        ClientLongPolls longPolls = new ClientLongPolls(services, 3 * AdmittedCall.CALL_BYTES);

        send(
                longPolls,
                "x",
                SMALL.toBuilder()
                        .setContext(ByteString.copyFrom(new byte[2_000]))
                        .build(),
                1);
        assertThat(held).isEmpty();
        send(longPolls, "x", SMALL, 2);
        send(longPolls, "y", SMALL, 2);
        assertThat(held).hasSize(3);
        assertThat(failures)
                .hasSize(2)
                .allSatisfy(status -> assertThat(status.toString()).contains("RESOURCE_EXHAUSTED", "6144 bytes"));

        held.get(0).complete(Context.none());
        held.get(1).completeExceptionally(new IllegalStateException("closed"));
        send(longPolls, "y", SMALL, 3);
        assertThat(held).hasSize(5);
    }

    @Test
    void groupWaits_alsoCountTheirResponses() {
        send(
                new ClientLongPolls(services, 32 << 10),
                "x",
                SMALL.toBuilder().setCursor(0).build(),
                4);

        assertThat(held).hasSize(3);
        assertThat(failures).singleElement().asString().contains("RESOURCE_EXHAUSTED");
    }

    @Test
    void unaryWaits_areLimitedForEachConnection() {
        ClientLongPolls longPolls = new ClientLongPolls(services, Long.MAX_VALUE);

        send(longPolls, "x", SMALL, 1_001);
        send(longPolls, "y", SMALL, 1);
        held.get(0).complete(Context.none());
        send(longPolls, "x", SMALL, 1);

        assertThat(held).hasSize(1_002);
        assertThat(failures).singleElement().asString().contains("RESOURCE_EXHAUSTED", "1000 long polls");
    }

    @Test
    void wait_thatItsCallerCancels_endsAndFreesItsPlace() {
        ClientLongPolls longPolls = new ClientLongPolls(services, AdmittedCall.CALL_BYTES);

        try (var call = io.grpc.Context.ROOT.withCancellation()) {
            call.run(() -> send(longPolls, "x", SMALL, 1));
        }
        send(longPolls, "x", SMALL, 1);

        assertThat(held).extracting(CompletableFuture::isCancelled).containsExactly(true, false);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 120_001, -1})
    void timeout_outOfRange_isRefusedByName(int millis) {
        send(
                services.longPolls(),
                "x",
                SMALL.toBuilder().setTimeoutMillis(millis).build(),
                1);

        assertThat(failures)
                .singleElement()
                .asString()
                .contains("INVALID_ARGUMENT", "timeout_millis = " + Integer.toUnsignedString(millis), "1 to 120000");
    }

    private CompletableFuture<Context> hold() {
        held.add(new CompletableFuture<>());
        return held.get(held.size() - 1);
    }

    private void send(ClientLongPolls longPolls, String connection, LongPollRequest request, int times) {
        StreamObserver<LongPollResponse> answer = new StreamObserver<>() {
            @Override
            public void onNext(LongPollResponse response) {}

            @Override
            public void onError(Throwable failure) {
                failures.add(Status.fromThrowable(failure));
            }

            @Override
            public void onCompleted() {}
        };
        for (int i = 0; i < times; i++) {
            io.grpc.Context.current()
                    .withValue(AdmittedCall.CONNECTION, connection)
                    .run(() -> longPolls.serve(request, answer));
        }
    }
}
