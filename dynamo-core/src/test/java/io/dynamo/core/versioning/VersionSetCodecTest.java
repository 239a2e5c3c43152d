package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.WriteId;
import io.dynamo.testsupport.Golden;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The format on disk: a change needs a new format number. */
class VersionSetCodecTest {

    private static final Actor A = new Actor(0x0102030405060708L, 0x1112131415161718L, 1);
    private static final Actor B = new Actor(-2, 3, 300);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "empty",
                "one-value",
                "siblings-and-gaps",
                "tombstone-metadata",
                "lifetimes",
                "binding-lifetime",
                "largest-numbers"
            })
    void set_matchesItsGoldenBytes(String name) {
        VersionSet set = goldenSets(name);
        byte[] golden = Golden.check("version-set-" + name, set.encoded());
        assertThat(VersionSetCodec.decode(golden)).isEqualTo(set);
    }

    @Test
    void context_matchesItsGoldenBytes() {
        CausalContext context = goldenSets("siblings-and-gaps").context();
        byte[] golden = Golden.check("causal-context", VersionSetCodec.encode(context));
        assertThat(VersionSetCodec.decodeContext(golden)).isEqualTo(context);
    }

    private static VersionSet goldenSets(String name) {
        WriteId id = new WriteId(1_700_000_000_000L, 0x2122232425262728L);
        return switch (name) {
            case "empty" -> VersionSet.EMPTY;
            case "one-value" ->
                VersionSet.of(
                        CausalContext.EMPTY,
                        List.of(new Version(new Dot(A, 1), 1_700_000_000_000L << 16, 0, id, new byte[] {'v'})));
            case "siblings-and-gaps" ->
                VersionSet.of(
                        CausalContext.of(List.of(new Dot(A, 3)), List.of(new Dot(A, 5), new Dot(B, 2))),
                        List.of(
                                new Version(new Dot(A, 2), 7, 1_800_000_000_000L, id, new byte[0]),
                                new Version(new Dot(A, 5), 8, 0, id, (byte[]) null),
                                new Version(new Dot(B, 2), 9, 0, id, "value".getBytes(StandardCharsets.UTF_8))));
            case "tombstone-metadata" ->
                VersionSet.of(
                        CausalContext.EMPTY,
                        List.of(new Version(
                                new Dot(A, 1), 7, 0, id, null, Slice.of(new byte[] {'r'}), Lifetime.UNKNOWN, 7)));
            case "lifetimes", "binding-lifetime" -> {
                long millis = id.epochMillis();
                Lifetime kept = new Lifetime(
                        millis - 9,
                        true,
                        -millis,
                        true,
                        new Lifetime.End(millis - 300, millis - 500),
                        name.startsWith("binding"));
                Slice value = Slice.of(new byte[] {'v'});
                yield VersionSet.of(
                        CausalContext.EMPTY,
                        List.of(
                                new Version(
                                        new Dot(A, 1), millis << 16, millis + 7, id, value, null, kept, millis << 16),
                                new Version(new Dot(B, 1), 900, 0, id, null, null, Lifetime.UNKNOWN, 7)));
            }
            case "largest-numbers" ->
                VersionSet.of(
                        CausalContext.of(List.of(new Dot(new Actor(-1, -1, -1), Long.MAX_VALUE - 1)), List.of()),
                        List.of(new Version(
                                new Dot(new Actor(-1, -1, -1), Long.MAX_VALUE - 1),
                                Long.MAX_VALUE,
                                Long.MAX_VALUE,
                                new WriteId(Long.MAX_VALUE, -1),
                                (byte[]) null)));
            default -> throw new IllegalArgumentException(name);
        };
    }

    /** In format 2, a put with a context has the lifetime that a call by key has now, except that it is not binding. */
    @ParameterizedTest
    @CsvSource({"false, 2, true", "true, 3, false"})
    void laterBriefSibling_endsAPermanentOne_onlyInTheNewFormat(boolean isBinding, byte format, boolean survives) {
        Slice value = Slice.of(new byte[] {'v'});
        Lifetime.End none = Lifetime.UNKNOWN.previous();
        Lifetime permanent = new Lifetime(1_000, false, 1_000, false, none, false);
        Lifetime brief = new Lifetime(1_050, false, 1_050, false, none, isBinding);
        byte[] stored = VersionSetCodec.encode(VersionSet.of(
                CausalContext.EMPTY,
                List.of(
                        new Version(
                                new Dot(A, 1),
                                1_000 << 16,
                                0,
                                new WriteId(1_000, 1),
                                value,
                                null,
                                permanent,
                                1_000 << 16),
                        new Version(
                                new Dot(A, 2),
                                1_050 << 16,
                                2_050,
                                new WriteId(1_050, 2),
                                value,
                                null,
                                brief,
                                1_050 << 16))));

        assertThat(stored[0]).isEqualTo(format);
        assertThat(VersionSetCodec.decode(Slice.of(stored)).asOf(5_000).hasValue())
                .isEqualTo(survives);
    }

    /** An actor without a dot would be a second form of the same set: replicas that agree would look different. */
    @ParameterizedTest
    @CsvSource({
        "01 + actor1 + 00 + 00, an actor that nothing names",
        "02 + actor1 + actor1 + 01 + 01 + 01 + 01 + 03, an actor twice",
        "02 + actor2 + actor1 + 00 + 02 + 01 + 02 + 00 + 02, actors out of order",
        "02 + actor1 + actor2 + 01 + 01 + 01 + 00 + 03, an actor that nothing names besides others",
        "02 + actor2 + actor1 + 02 + 01 + 01 + 00, runs out of order",
        "01 + actor1 + 01 + 01 + 01 + 00 + 02, a dot that belongs to the run",
        "01 + actor1 + 00 + 01 + 00 + 01, a run given as a dot",
        "01 + actor1 + 00 + 02 + 00 + 03 + 00 + 03, a dot twice",
        "01 + actor1 + 01 + 00 + 00, counter 0",
        "01 + actor1 + 01 + ffffffffffffffff7f + 00, the last counter",
        "01 + actor1 + 01 + ffffffffffffffffff01 + 00, a negative counter",
        "01 + actor1 + 01 + 8100 + 00, a number in more bytes than it needs",
        "01 + actor1 + 01 + ffffffffffffffffff02 + 00, a number over 64 bits",
        "01 + actor1 + 02 + 01 + 01 + 00, more runs than actors",
        "01 + actor1 + 00 + 01 + 01 + 02, a dot of no actor",
        "01 + actor1 + 01 + 01 + 00 + 00, a byte too many",
    })
    void context_notCanonical_isRefused(String hex, String why) {
        String actor = "0000000000000000000000000000000";
        String bytes = hex.replace("actor1", actor + "0" + "01")
                .replace("actor2", actor + "0" + "02")
                .replaceAll("[ +]", "");
        assertThatThrownBy(() -> VersionSetCodec.decodeContext(HexFormat.of().parseHex(bytes)))
                .as(why)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("malformed at byte");
    }

    @ParameterizedTest
    @ValueSource(strings = {"01ffffffff0f", "01ffffffffffffffff7f", "0100ffffffff0f", "010000ffffffff0f", "010000007f"})
    void hostileCounts_areRefusedBeforeAllocation(String hex) {
        assertThatThrownBy(() -> VersionSetCodec.decode(HexFormat.of().parseHex(hex)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a count of");
    }

    @Test
    void set_ofAnotherFormat_isRefused() {
        byte[] bytes = VersionSet.EMPTY.encoded().clone();
        bytes[0] = 4;

        assertRefused(bytes, "not format 1 to 3");
    }

    @Test
    void value_longerThanTheInput_isRefused() {
        byte[] bytes = goldenSets("one-value").encoded().clone();
        bytes[bytes.length - 2] = 0x7f;
        assertThatThrownBy(() -> VersionSetCodec.decode(bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a count of 127 in 1 bytes");
    }

    @Test
    void versions_outOfOrderOrOutsideTheContextOrTwice_areRefused() {
        VersionSet set = VersionSet.of(
                CausalContext.EMPTY, List.of(Key.version(new Dot(A, 1), ""), Key.version(new Dot(A, 2), "")));
        byte[] bytes = set.encoded();
        int each = 15;
        int first = bytes.length - 2 * each;
        byte[] swapped = bytes.clone();
        System.arraycopy(bytes, first, swapped, first + each, each);
        System.arraycopy(bytes, first + each, swapped, first, each);
        byte[] outside = bytes.clone();
        outside[bytes.length - each + 1] = 3;
        byte[] twice = bytes.clone();
        twice[bytes.length - each + 1] = 1;

        assertRefused(swapped, "versions out of order");
        assertRefused(outside, "a version outside its context");
        assertRefused(twice, "versions out of order");
    }

    private static void assertRefused(byte[] bytes, String why) {
        assertThatThrownBy(() -> VersionSetCodec.decode(bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    /** The largest counter is invalid both in a dot and in its encoding, so every minted dot can be stored. */
    @Test
    void dot_outsideTheEncodableRange_isRefused() {
        assertThatThrownBy(() -> new Dot(A, Long.MAX_VALUE)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Dot(A, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @Tag("deep")
    void tenThousandEntries_takeReasonableTime() {
        List<Dot> runs = new ArrayList<>();
        List<Dot> apart = new ArrayList<>();
        List<Version> live = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            runs.add(new Dot(new Actor(i * 0x9e3779b97f4a7c15L, i, i), i + 1));
            apart.add(new Dot(new Actor(i * 0x9e3779b97f4a7c15L + 1, i, i), i + 2));
            live.add(Key.version(apart.get(i), "v"));
        }
        Assertions.assertTimeoutPreemptively(Duration.ofSeconds(3), () -> {
            CausalContext context = CausalContext.of(runs, apart);
            VersionSet set = VersionSet.of(context, live);
            VersionSet decoded = VersionSetCodec.decode(set.encoded());
            assertThat(decoded).isEqualTo(set);
            assertThat(decoded.merge(set)).isEqualTo(set);
            assertThat(VersionSet.of(CausalContext.of(runs, List.of()), live)).isEqualTo(set);
        });
    }
}
