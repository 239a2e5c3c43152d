package io.dynamo.api.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.WriteId;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DocumentTest {
    private static final long MINUTE = 60_000;

    private long now = 100 * MINUTE;

    private Document write(Document changed) {
        now++;
        return changed.stamp(new WriteId(now, now));
    }

    private static Document merge(Document a, Document b) {
        assertThat(Document.RECONCILER.merge(b, a)).isEqualTo(Document.RECONCILER.merge(a, b));
        return Document.RECONCILER.merge(a, b);
    }

    @Test
    void concurrentChanges_ofDifferentPaths_allSurvive() {
        Document both =
                write(Document.EMPTY.set("/name", "1").set("/badges/a", "1").add("/coins", 5));

        Document merged = merge(
                write(both.set("/name", "2").set("/badges/b", "1").add("/coins", 2)),
                write(both.remove("/badges/a").set("/badges/c", "1").add("/coins", -4)));

        assertThat(merged).hasToString("Document{/badges={}, /badges/b=1, /badges/c=1, /coins=3, /name=2}");
    }

    @Test
    void concurrentUpdates_ofTheSamePaths_oneWinsAtAll() {
        Document both = Document.EMPTY.set("/x", "0").stamp(new WriteId(9, 1));

        Document merged = merge(
                both.set("/x", "1").set("/y", "1").stamp(new WriteId(5, 1L << 40)),
                both.set("/x", "2").set("/y", "2").stamp(new WriteId(6, 1)));

        assertThat(merged.get("/x")).isEqualTo(merged.get("/y")).isNotEqualTo(both.get("/x"));
    }

    @Test
    void set_byAWriterWhoseClockIsBehind_winsOverWhatItHasSeen() {
        Document first = Document.EMPTY.set("/x", "1").stamp(new WriteId(9, Long.MAX_VALUE));

        assertThat(merge(first, first.set("/x", "0").stamp(new WriteId(1, 1))).get("/x"))
                .contains("0");
    }

    @Test
    void remove_concurrentChangeBelow_winsAndTheChangeNeverReturns() {
        Document both = write(Document.EMPTY.set("/homes/paris/street", "1"));
        Document removed = write(both.remove("/homes/paris"));
        Document edited = write(both.set("/homes/paris/floor", "3").add("/homes/paris/visits", 1));

        Document merged = merge(removed, edited);
        Document again = merge(write(merged.set("/homes/paris/street", "2")), edited);

        assertThat(merged.children("/homes")).isEmpty();
        assertThat(merged.get("/homes/paris/floor")).isEmpty();
        assertThat(merged.sum("/homes/paris/visits")).isZero();
        assertThat(again.children("/homes/paris")).containsExactly("street");
    }

    @Test
    void twoRemovalsOfASum_takeItOnce() {
        Document both = write(Document.EMPTY.add("/n", 5));

        assertThat(merge(write(both.remove("/n")), write(both.remove("/n").add("/n", 2)))
                        .sum("/n"))
                .isEqualTo(2);
    }

    @Test
    void stamp_readThatMissedTheWritersLastAdd_takesAnotherActor() {
        Document.Stamped first = Document.EMPTY.add("/n", 1).stamp(new WriteId(1, 1), null);
        Document.Stamped second = first.document().add("/n", 2).stamp(new WriteId(2, 2), first.dot());

        Document.Stamped stale = first.document().add("/n", 4).stamp(new WriteId(3, 3), second.dot());

        assertThat(second.dot()).isEqualTo(new Document.Dot(1 + MINUTE, 1, 2));
        assertThat(merge(second.document(), stale.document()).sum("/n")).isEqualTo(7);
    }

    @Test
    void settle_manyWritersAndRemovals_leavesOnlyTheValues() {
        Document grown = Document.EMPTY;
        for (int i = 0; i < 9; i++) {
            assertThat(grown.needsSettling(Long.MAX_VALUE)).isFalse();
            grown = write(write(grown.add("/n", -1).set("/gone" + i, "1")).remove("/gone" + i));
        }

        Document settled = grown.settle(now + 2 * MINUTE);

        assertThat(grown.needsSettling(now + 2 * MINUTE)).isTrue();
        assertThat(grown.needsSettling(now)).isFalse();
        assertThat(settled.sum("/n")).isEqualTo(-9);
        assertThat(Document.CODEC.encode(settled)).hasSize(13);
        assertThat(merge(grown, settled)).isEqualTo(settled);
    }

    @Test
    void oneWriter_thatRemovesAndAddsOften_keepsTheSize() {
        Document.Stamped last = new Document.Stamped(Document.EMPTY, null);
        for (int i = 0; i < 1_000; i++) {
            last = last.document().remove("/n").add("/n", 1).stamp(new WriteId(now + i, i), last.dot());
        }

        assertThat(last.document().sum("/n")).isEqualTo(1);
        assertThat(Document.CODEC.encode(last.document())).hasSizeLessThan(50);
    }

    @Test
    void change_byAClockBehindTheSettledTime_survivesAMerge() {
        Document settled = write(Document.EMPTY.add("/n", 1)).settle(now + 10 * MINUTE);
        Document changed = write(settled.add("/n", 1).set("/x", "1"));

        Document later = Document.RECONCILER.merge(changed, settled).settle(now + 9 * MINUTE);

        assertThat(later).hasToString("Document{/n=2, /x=1}");
        assertThat(changed.needsSettling(now + 9 * MINUTE)).isFalse();
    }

    @Test
    void children_namesWithEscapes_comeBackAsGiven() {
        List<String> names = List.of("", "a/b", "a0", "~", "~1");
        Document document = Document.EMPTY;
        for (String name : names) {
            document = document.set(Document.path(Document.path("/m", name), "x"), "1");
        }

        assertThat(document.children("/m")).isEqualTo(names);
        assertThat(document.remove("/m/a0").children("/m")).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "name", "/a~", "/a~2", "/\ud800"})
    void set_badPath_isRefused(String path) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Document.EMPTY.set(path, "1"))
                .withMessageContaining("allowed");
    }

    @Test
    void codec_knownDocument_givesTheGoldenBytes() {
        Document first =
                Document.EMPTY.set("/a", "é").set("/b", "").add("/n", -3).stamp(new WriteId(5, 7));
        Document document =
                first.remove("/b").remove("/n").stamp(new WriteId(6, 8)).settle(2);
        String cells = "04" + "042f61" + "0a0000000000000007" + "0104c3a9" + "042f62" + "0c0000000000000008" + "00";
        String sums =
                "02" + "042f6e" + "00" + "02cca907000000000000000802" + "02caa9070000000000000007" + "0205" + "0205";

        assertThat(HexFormat.of().formatHex(Document.CODEC.encode(document))).isEqualTo("0104" + cells + sums);
    }

    @Test
    void decode_anyChangedOrMissingByte_isRefusedOrIsAnotherDocument() {
        byte[] bytes = Document.CODEC.encode(
                write(write(Document.EMPTY.set("/a/b", "1").add("/n", 3)).remove("/n")));
        for (int at = 0; at < bytes.length; at++) {
            byte[] cut = Arrays.copyOf(bytes, at);
            assertThatIllegalArgumentException().isThrownBy(() -> Document.CODEC.decode(cut));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] changed = bytes.clone();
                changed[at] ^= (byte) (1 << bit);
                Throwable thrown = catchThrowable(
                        () -> write(Document.CODEC.decode(changed).add("/n", 1)));
                assertThat(thrown == null || thrown instanceof IllegalArgumentException)
                        .as("%s", thrown)
                        .isTrue();
            }
        }
    }
}
