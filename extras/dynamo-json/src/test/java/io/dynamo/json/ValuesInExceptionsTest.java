package io.dynamo.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a logged exception names the problem, but quotes no value, map key or id. */
class ValuesInExceptionsTest {
    private static final String SECRET = "XX00123456780000";

    record Text(String number, Map<String, String> byKey) {}

    record Numbers(long number, Map<String, Long> byKey) {}

    record Checked(String number) {
        Checked {
            if (!number.isEmpty()) {
                throw new IllegalArgumentException("invalid: " + number);
            }
        }
    }

    record Grant(String token, Map<String, Object> claims) {}

    record Item(@Id String id) {}

    record Lists(Map<String, List<Item>> lists, @Sum Map<String, Long> sums) {}

    private final DynamoNode node = DynamoNode.open(DynamoConfig.empty().with("storage.engine", "memory"));

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void unreadableRecord() {
        Records.open(node, "s", new Text("", Map.of())).put("k", new Text(SECRET, Map.of()));

        assertLog(() -> Records.open(node, "s", new Numbers(0, Map.of())).get("k"), "/number does not match");
        assertLog(() -> Records.open(node, "s", new Checked("")).get("k"), "Checked.<init>");
    }

    @Test
    void refusedRecord() {
        Records<Lists> lists = Records.open(node, "lists", new Lists(Map.of(), Map.of()));
        List<Item> twice = List.of(new Item(SECRET), new Item(SECRET));

        assertLog(() -> lists.put("k", new Lists(Map.of(SECRET, twice), Map.of())), "a repeated 'id' at index");
        assertLog(() -> lists.put("k", new Lists(Map.of(), Map.of(SECRET, Long.MAX_VALUE))), "the sum /sums");
    }

    @Test
    void jsonCodec() {
        Grant grant = new Grant(SECRET, Map.of(SECRET, new BigDecimal("12.50")));
        byte[] stored = Json.codec(Text.class).encode(new Text("1", Map.of(SECRET, SECRET)));

        assertLog(() -> Json.codec(Grant.class).encode(grant), "Grant.claims");
        assertLog(() -> Json.codec(Numbers.class).decode(stored), "Numbers.byKey cannot be read");
        assertLog(() -> Json.codec(Numbers.class).decode(SECRET.getBytes(UTF_8)), "Numbers cannot be read");
        assertLog(() -> Json.codec(Item.class).decode(('"' + SECRET + '"').getBytes(UTF_8)), "Item cannot be read");
    }

    @Test
    void codecAndReconcilerOfTheApplication() {
        Codec<String> numeric = Codec.of(Codec.utf8()::encode, bytes -> "" + Long.parseLong(new String(bytes, UTF_8)));
        Store<String> parsed = node.store("parsed", numeric, Reconciler.siblings());
        Store<String> merged = node.store("merged", Codec.utf8(), (a, b) -> {
            throw new IllegalStateException("cannot merge", new ArithmeticException(a + b));
        });
        parsed.put("k", SECRET);
        merged.put("k", SECRET, Context.none());
        merged.put("k", "other", Context.none());

        assertLog(() -> parsed.get("k").value(), "NumberFormatException");
        assertLog(() -> merged.get("k").value(), "ArithmeticException");
    }

    private static void assertLog(ThrowingCallable call, String expected) {
        StringWriter log = new StringWriter();
        catchThrowable(call).printStackTrace(new PrintWriter(log));
        assertThat(log.toString()).contains(expected).doesNotContain(SECRET);
    }
}
