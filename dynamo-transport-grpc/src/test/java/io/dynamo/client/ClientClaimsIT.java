package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link Claims} through a client and real connections. */
@Tag("deep")
class ClientClaimsIT {
    private static final Option PATIENT = Option.timeout(Duration.ofSeconds(10));

    @Test
    void release_onAnInterruptedThread_getsThrough_andKeepsTheInterrupt() {
        try (Clusters nodes = Clusters.open(1);
                DynamoClient client = DynamoClient.connect(nodes.seed("a"))) {
            Claims payments = Claims.open(client, "payments");
            payments.claim("order", "request", PATIENT);

            Thread.currentThread().interrupt();
            try {
                payments.release("order", "request", PATIENT);
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }

            assertThat(payments.owner("order", PATIENT)).isEmpty();
        }
    }

    @Test
    void simultaneousClaimants_haveOneWinner_whoseClaimExpiresByTheNodesTime() {
        try (Clusters nodes = Clusters.open(3);
                DynamoClient client = DynamoClient.connect(nodes.seed("a"), nodes.seed("b"))) {
            Claims names = Claims.open(client, "names");
            Option oneHour = Option.expiresAfter(Duration.ofHours(1));
            Instant before = Instant.now();

            List<CompletableFuture<Boolean>> calls = IntStream.range(0, 32)
                    .mapToObj(i -> names.async()
                            .claim("ann", "owner-" + i, Option.pr(0), oneHour, PATIENT)
                            .toCompletableFuture())
                    .toList();

            List<String> winners = IntStream.range(0, 32)
                    .filter(i -> calls.get(i).join())
                    .mapToObj(i -> "owner-" + i)
                    .toList();
            assertThat(winners).containsExactly(names.owner("ann", PATIENT).orElseThrow());
            // The record outlives the claim by five times clock.skew-max, and a minute.
            assertThat(client.store("names", Codec.bytes(), Reconciler.siblings())
                            .get("ann")
                            .expiresAt()
                            .orElseThrow())
                    .isBetween(before.plusSeconds(3_809), Instant.now().plusSeconds(3_811));
            names.release("ann", winners.getFirst(), PATIENT);
            assertThat(names.claim("ann", "next", PATIENT)).isTrue();
        }
    }
}
