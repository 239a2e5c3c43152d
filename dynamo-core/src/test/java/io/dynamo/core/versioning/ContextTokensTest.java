package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.Outcome;
import io.dynamo.core.Cases;
import io.dynamo.testsupport.Golden;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContextTokensTest {

    private static final byte[] KEY = "alice".getBytes(StandardCharsets.UTF_8);
    private static final ContextTokens TOKENS = new ContextTokens("shop", "secret");
    private static final CausalContext SEEN = CausalContext.of(
            List.of(new Dot(Key.actor(1), 3)), List.of(new Dot(Key.actor(1), 5), new Dot(Key.actor(2), 2)));

    @Test
    void sealedToken_matchesItsGoldenBytes_andOpensOnAnotherNode() {
        byte[] attachment = {1, 2, 3};
        var made = (ContextTokens.Seen) TOKENS.context("carts", KEY, SEEN, Observed.at(7), /* hasDocument= */ true);

        Context golden = Context.ofBytes(Golden.check("sealed-context", made.seal(attachment)));

        ContextTokens.Seen opened = new ContextTokens("shop", "secret").verify(golden, "carts", KEY);
        assertThat(opened.causal()).isEqualTo(SEEN);
        assertThat(opened.attachment().orElseThrow()).isEqualTo(attachment);
        assertThat(made.seal(new byte[Context.MAX_BYTES])).isEqualTo(made.toBytes());
    }

    @Test
    void token_throughText_roundTrips() {
        Cases.check(10_000, random -> {
            CausalContext seen = Generated.context(random, Generated.dots(random));
            byte[] key = new byte[random.nextInt(20)];
            random.nextBytes(key);
            long timestamp = random.nextLong() >>> random.nextInt(1, 64);

            Context made = TOKENS.context("carts", key, seen, timestamp);
            Context carried = Context.fromToken(made.toToken());
            ContextTokens.Seen opened = new ContextTokens("shop", "secret").verify(carried, "carts", key);

            assertThat(opened.causal()).isEqualTo(seen);
            assertThat(opened.highestTimestamp()).isEqualTo(timestamp);
            assertThat(opened).isEqualTo(made).hasSameHashCodeAs(carried);
            assertThat(opened.toToken()).isEqualTo(made.toToken());
            assertThat(made.isNone()).as("a not-found read is not none").isFalse();
        });
    }

    @Test
    void context_insideTheProcess_isOpenedWithoutBytes() {
        Context made = TOKENS.context("carts", KEY, SEEN, 1);
        assertThat(TOKENS.verify(made, "carts", KEY)).isSameAs(made);
    }

    @Test
    void token_matchesItsGoldenBytes() {
        byte[] golden = Golden.check(
                "context-token", TOKENS.context("carts", KEY, SEEN, 77).toBytes());
        assertThat(TOKENS.verify(Context.ofBytes(golden), "carts", KEY).causal())
                .isEqualTo(SEEN);
    }

    @Test
    void token_ofAnotherKeyStoreOrCluster_isRefused() {
        Context made = TOKENS.context("carts", KEY, SEEN, 1);
        for (Context context : List.of(made, Context.ofBytes(made.toBytes()))) {
            assertRefused(() -> TOKENS.verify(context, "carts2", KEY), "carts2/alice");
            assertRefused(() -> TOKENS.verify(context, "carts", new byte[] {'b', 'o', 'b'}), "carts/bob");
            assertRefused(() -> TOKENS.verify(context, "carts", new byte[0]), "carts/");
            assertRefused(
                    () -> TOKENS.verify(context, "carts", "alicf".getBytes(StandardCharsets.UTF_8)), "carts/alicf");
            assertRefused(
                    () -> new ContextTokens("shop2", "secret").verify(context, "carts", KEY), "another key or cluster");
            assertRefused(
                    () -> new ContextTokens("shop", "secret2").verify(context, "carts", KEY), "another key or cluster");
        }
    }

    @Test
    void token_anyBitChanged_isRefused() {
        byte[] token = TOKENS.context("carts", KEY, SEEN, 1).toBytes();
        for (int bit = 0; bit < token.length * 8; bit++) {
            byte[] changed = token.clone();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertRefused(() -> TOKENS.verify(Context.ofBytes(changed), "carts", KEY), "or it was altered");
        }
    }

    @Test
    void token_cutOrExtended_isRefused() {
        byte[] token = TOKENS.context("carts", KEY, SEEN, 1).toBytes();
        for (int length = 1; length < token.length; length++) {
            byte[] cut = Arrays.copyOf(token, length);
            assertRefused(
                    () -> TOKENS.verify(Context.ofBytes(cut), "carts", KEY),
                    length > 12 ? "or it was altered" : "a context token of " + length + " bytes");
        }
        byte[] longer = Arrays.copyOf(token, token.length + 1);
        assertRefused(() -> TOKENS.verify(Context.ofBytes(longer), "carts", KEY), "or it was altered");
    }

    @Test
    void context_beyondTheLimit_worksInsideTheProcess_butIsNotAcceptedAsBytes() {
        Context made = TOKENS.context("carts", KEY, ofStarts(60_000), 1);
        assertThat(TOKENS.verify(made, "carts", KEY)).isEqualTo(made).hasSameHashCodeAs(made);
        assertRefused(() -> Context.ofBytes(made.toBytes()), "at most 1048576");
    }

    @Test
    void none_cannotBeOpened() {
        assertRefused(() -> TOKENS.verify(Context.none(), "carts", KEY), "Context.none() used for carts/alice");
        assertRefused(() -> TOKENS.verify(Context.fromToken(""), "carts", KEY), "Context.none() used for carts/alice");
    }

    @Test
    void malformedText_isRefused() {
        assertRefused(() -> Context.fromToken("not base64!"), "not base64url");
        assertRefused(() -> Context.fromToken("A".repeat(2 * Context.MAX_BYTES)), "too long");
    }

    @Test
    void counterAheadOfTheRecord_isLegal() {
        CausalContext ahead = CausalContext.of(List.of(new Dot(Key.actor(1), 1_000_000)), List.of());
        Context carried = Context.ofBytes(TOKENS.context("carts", KEY, ahead, 1).toBytes());
        CausalContext seen = TOKENS.verify(carried, "carts", KEY).causal();

        VersionSet behind = Key.put(VersionSet.EMPTY, Key.actor(1), CausalContext.EMPTY, "old");
        VersionSet after = Key.put(behind, Key.actor(2), seen, "new");

        assertThat(Key.values(after)).containsExactly("new");
        assertThat(after.context().highestCounter(Key.actor(1))).isEqualTo(1_000_000);
    }

    /** Signed with the right secret, but not in a format that this version writes. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "01",
                "0105",
                "018000",
                "01050000",
                "0105000001",
                "0105ffffffff0f",
                "01050100000000000000000000000000000000010000",
                "02050000000000",
            })
    void signedNonsense_isAnInvalidContext(String body) throws GeneralSecurityException {
        byte[] token = signed(HexFormat.of().parseHex(body));
        assertRefused(() -> TOKENS.verify(Context.ofBytes(token), "carts", KEY), "the context token");
    }

    @Test
    void signedBody_ofThisVersion_isOpened() throws GeneralSecurityException {
        byte[] token = signed(HexFormat.of().parseHex("0105000000"));
        assertThat(TOKENS.verify(Context.ofBytes(token), "carts", KEY).causal().isEmpty())
                .isTrue();
    }

    private static byte[] signed(byte[] body) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec("shop\0secret".getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        mac.update("carts\0".getBytes(StandardCharsets.UTF_8));
        mac.update(ByteBuffer.allocate(4).putInt(0, KEY.length));
        mac.update(KEY);
        return ByteBuffer.allocate(body.length + 12)
                .put(body)
                .put(mac.doFinal(body), 0, 12)
                .array();
    }

    @Test
    void longKey_isTruncatedInMessages() {
        byte[] key = "k".repeat(60_000).getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> TOKENS.verify(Context.ofBytes(new byte[20]), "carts", key))
                .hasMessageContaining("(60000 bytes)")
                .satisfies(e -> assertThat(e.getMessage()).hasSizeLessThan(300));
    }

    /** How many incarnations a key's context can contain before it is too long for a token. */
    @Test
    void largestToken_holdsFiftyThousandActors_whichArePrunedAtOnce() {
        CausalContext all = ofStarts(50_000);
        Context carried = Context.fromToken(
                TOKENS.context("carts", KEY, all, Long.MAX_VALUE).toToken());
        assertThat(TOKENS.verify(carried, "carts", KEY)
                        .causal()
                        .without(all, actor -> false)
                        .isEmpty())
                .isTrue();
    }

    private static CausalContext ofStarts(int starts) {
        List<Dot> runs = new ArrayList<>();
        for (int i = 0; i < starts; i++) {
            runs.add(new Dot(new Actor(i, i, 1_000), 100));
        }
        return CausalContext.of(runs, List.of());
    }

    private static void assertRefused(ThrowingCallable action, String why) {
        assertThatThrownBy(action)
                .isInstanceOfSatisfying(
                        InvalidContextException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                .hasMessageContaining(why);
    }
}
