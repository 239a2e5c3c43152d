package io.dynamo.tests.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.tests.scripted.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Keys and values cannot add lines or terminal commands to the log. */
class LogInjectionTest {

    private static final String HOSTILE = "k\nforged\rforged\u0085forged\u2028forged\033forged";

    private final TestCluster cluster = TestCluster.of(1, "cluster.partitions", "8");
    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();

    @BeforeEach
    void captureLog() {
        System.setErr(new PrintStream(log, true, UTF_8));
    }

    @AfterEach
    void close() {
        System.setErr(standardError);
        cluster.close();
    }

    private void assertLoggedSafely(String message) {
        cluster.time.run(Duration.ofSeconds(5));
        assertThat(log.toString(UTF_8))
                .contains(message)
                .containsAnyOf("k?forged", "k\\nforged")
                .doesNotContainPattern("[^?\\w]forged");
    }

    @Test
    void key_withManySiblings() {
        for (int i = 0; i < 26; i++) {
            cluster.text("a").put(HOSTILE, "v" + i, Context.none());
        }
        assertLoggedSafely("26 siblings");
    }

    @Test
    void watchedValue_thatCannotBeDecoded() {
        Codec<Integer> codec = Codec.of(n -> HOSTILE.getBytes(UTF_8), b -> Integer.valueOf(new String(b, UTF_8)));
        Store<Integer> numbers = cluster.node("a").store("numbers", codec, Reconciler.siblings());
        var unused = numbers.watch(HOSTILE, read -> {});
        numbers.put(HOSTILE, 1, Context.none());

        assertLoggedSafely("cannot deliver");
    }

    @Test
    void watchListener_whoseExceptionQuotesTheKey() {
        cluster.text("a").put(HOSTILE, "v", Context.none());
        var unused = cluster.text("a").watch(HOSTILE, read -> {
            throw new IllegalStateException("failed", new IllegalArgumentException(HOSTILE));
        });

        assertLoggedSafely("IllegalArgumentException");
    }

    @Test
    void eventListener_whoseExceptionQuotesTheKey() {
        var unused = cluster.core("a").services().events().listen(event -> {
            IllegalStateException failure = new IllegalStateException("failed");
            failure.addSuppressed(new IllegalArgumentException(HOSTILE));
            throw failure;
        });
        cluster.text("a").put(HOSTILE, "v", Context.none());

        assertLoggedSafely("a listener failed");
    }
}
