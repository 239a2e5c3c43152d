package io.dynamo.tests.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.document.Document;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.spi.internal.TokenLayout;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A delete with the token of a document removes what its read has seen, or is refused (ADR 0045). */
class TokenDeleteTest {
    private final SimulatedCluster cluster =
            SimulatedCluster.start(7, 3, DynamoConfig.empty().with("cluster.partitions", 4));

    @BeforeEach
    void fillCart() {
        carts("a")
                .update(
                        "k",
                        old -> Optional.of(
                                AddWinsCart.EMPTY.add("book", 1).add("tea", 4).set("lamp", 2)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 180})
    void checkout_afterFurtherAdditions_leavesOnlyThose(int seconds) {
        Context token = token();
        addMore();
        cluster.run(Duration.ofSeconds(seconds));

        carts("b").delete("k", token);
        assertThat(items()).isEqualTo(Map.of("pen", 1, "tea", 1));
        carts("c").delete("k", token);
        assertThat(items()).isEqualTo(Map.of("pen", 1, "tea", 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writeContext_onFallbacks_deletesWhatWasWritten(boolean isToken) {
        SimulatedCluster five =
                SimulatedCluster.start(7, 5, DynamoConfig.empty().with("cluster.partitions", 8));
        List<String> nodes =
                NodeInspector.of(five.open("a")).place("notes", "k").preferenceList();
        Store<Document> primary = five.open(nodes.get(0)).store("notes", Document.CODEC, Document.RECONCILER);
        Store<Document> notes = five.open(nodes.get(3)).store("notes", Document.CODEC, Document.RECONCILER);
        WriteId id = new WriteId(five.clock().millis(), 7);
        Context written = notes.put(
                        "k", Document.EMPTY.set("/a", "1").add("/n", 5).stamp(id), Context.none(), Option.writeId(id))
                .context();
        five.run(Duration.ofMinutes(3));
        five.isolate(nodes.get(3), nodes.get(4));
        five.run(Duration.ofSeconds(10));
        primary.update("k", old -> old.map(note -> note.set("/b", "2").renew("")));

        assertThatThrownBy(() -> notes.delete("k", Context.ofBytes(TokenLayout.withoutAttachment(written.toBytes()))))
                .isInstanceOfSatisfying(
                        QuorumException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        notes.delete("k", isToken ? Context.fromToken(written.toToken()) : written);

        five.heal();
        five.run(Duration.ofSeconds(20));
        assertThat(primary.get("k").value().orElseThrow().children("")).containsExactly("b");
    }

    @Test
    void cartEmptiedByAnUpdate_underAWrappingCodec_keepsOnlyAConcurrentAddition() {
        Codec<AddWinsCart> wrapping = Codec.of(
                cart -> Base64.getEncoder().encode(AddWinsCart.CODEC.encode(cart)),
                bytes -> AddWinsCart.CODEC.decode(Base64.getDecoder().decode(bytes)));
        Store<AddWinsCart> a = cluster.open("a").store("wrapped", wrapping, AddWinsCart.RECONCILER);
        Store<AddWinsCart> b = cluster.open("b").store("wrapped", wrapping, AddWinsCart.RECONCILER);
        a.update("k", old -> Optional.of(AddWinsCart.EMPTY.add("book", 1)), Option.w(3));

        var addition = b.async().update("k", old -> old.map(cart -> cart.add("pen", 1)));
        a.update("k", old -> Optional.of(AddWinsCart.EMPTY));
        cluster.await(addition, Duration.ofSeconds(5));

        assertThat(a.get("k").value().orElseThrow().items()).containsOnlyKeys("pen");
    }

    @Test
    void contextOfAnExpiredDocument_deletesNoLaterCreation() {
        // A value is dropped only once it has expired on this slow clock too.
        cluster.jumpClock("c", Duration.ofSeconds(-20));
        cluster.run(Duration.ofSeconds(5));
        carts("a").update("k", old -> old, Option.expiresAfter(Duration.ofSeconds(1)), Option.w(3));
        cluster.run(Duration.ofSeconds(2));
        Context expired = carts("a").get("k").context();
        carts("b").update("k", old -> Optional.of(AddWinsCart.EMPTY.add("pen", 1)), Option.w(3));

        carts("a").delete("k", expired);

        assertThat(items()).isEqualTo(Map.of("pen", 1));
    }

    @Test
    void token_showsNoContents_andIsTheSameForEqualReads() {
        assertThat(new String(token().toBytes(), ISO_8859_1)).doesNotContain("book", "tea", "lamp");
        assertThat(carts("b").get("k").context()).isEqualTo(token());
    }

    @Test
    void token_alteredOrTruncated_isRefused() {
        byte[] token = token().toBytes();
        for (int i = 0; i < token.length; i++) {
            byte[] altered = token.clone();
            altered[i] ^= 1;
            assertRefused(Context.ofBytes(altered));
            assertRefused(Context.ofBytes(Arrays.copyOf(token, Math.max(1, i))));
        }
        assertThat(items()).hasSize(3);
    }

    @Test
    void tokenWithoutAnOutline_ofAnUnchangedCart_deletesWhatItHasSeen() {
        Context bare = withoutOutline();
        carts("a").update("k", old -> {
            carts("b").delete("k", bare);
            carts("b").delete("k", bare);
            return old.map(cart -> cart.add("pen", 1));
        });
        assertThat(items()).isEqualTo(Map.of("pen", 1));
    }

    @Test
    void tokenWithoutAnOutline_ofAChangedCart_isRefused() {
        Context bare = withoutOutline();
        addMore();
        assertRefused(bare);
        assertThat(items()).isEqualTo(Map.of("book", 1, "lamp", 2, "pen", 1, "tea", 5));
    }

    @Test
    void token_servesAsSessionAndForAPut_whoseContextKeepsALaterChange() {
        Store<Document> documents = cluster.open("c").store("carts", Document.CODEC, Document.RECONCILER);
        Context token = token();
        Document read = documents.get("k", Option.session(token)).value().orElseThrow();
        Document changed =
                read.remove("/book").stamp(new WriteId(cluster.clock().millis(), 1));

        Context written = documents.put("k", changed, token).context();
        assertThat(documents.get("k").siblings()).containsExactly(changed);
        assertThat(documents.get("k", Option.session(written)).value()).contains(changed);
        addMore();
        documents.delete("k", written);
        assertThat(carts("a").get("k").value().orElseThrow().items()).isEqualTo(Map.of("pen", 1, "tea", 1));
    }

    private void assertRefused(Context context) {
        assertThatThrownBy(() -> carts("b").delete("k", context))
                .isInstanceOfSatisfying(
                        InvalidContextException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }

    private Context token() {
        return Context.fromToken(carts("a").get("k").context().toToken());
    }

    private Context withoutOutline() {
        return Context.ofBytes(TokenLayout.withoutAttachment(token().toBytes()));
    }

    private void addMore() {
        carts("a").update("k", old -> old.map(cart -> cart.add("pen", 1).add("tea", 1)));
    }

    private Map<String, Integer> items() {
        return carts("c").get("k").value().orElse(AddWinsCart.EMPTY).items();
    }

    private Store<AddWinsCart> carts(String node) {
        return cluster.open(node).store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }
}
