package io.dynamo.api.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dynamo.api.WriteId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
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
    void compactLater_compactsOnlyAStateThatHasEveryChange() {
        Document one = write(Document.EMPTY.add("/n", 1));
        Document complete = merge(one, write(Document.EMPTY.add("/n", 2)));
        long before = now + 1;
        Document later = complete.compactLater(before).apply(write(complete.add("/n", 4)));

        assertThat(later.uncompacted()).isOne();
        assertThat(later.sum("/n")).isEqualTo(7);
        assertThat(complete.compactLater(before).apply(one)).isSameAs(one);
        assertThat(complete.compact(before).compactLater(before + 1).apply(one)).isSameAs(one);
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
        Document.Stamped first = Document.EMPTY.add("/n", 1).stamp(new WriteId(1, 1), 0, null);
        Document.Stamped second = first.document().add("/n", 2).stamp(new WriteId(2, 2), 0, first.dot());

        Document.Stamped stale = first.document().add("/n", 4).stamp(new WriteId(3, 3), 0, second.dot());

        assertThat(second.dot().actor()).isEqualTo(first.dot().actor());
        assertThat(merge(second.document(), stale.document()).sum("/n")).isEqualTo(7);
    }

    @Test
    void compact_manyWritersAndRemovals_leavesTheValuesAndTheLastRemovalTimes() {
        Document grown = Document.EMPTY;
        for (int i = 0; i < 9; i++) {
            assertThat(grown.needsCompaction(Long.MAX_VALUE)).isFalse();
            grown = write(write(grown.add("/n", -1).set("/gone" + i, "1")).remove("/gone" + i));
        }

        Document compacted = grown.compact(now + 2 * MINUTE);

        assertThat(grown.needsCompaction(now + 2 * MINUTE)).isTrue();
        assertThat(grown.needsCompaction(now - 2)).isFalse();
        assertThat(compacted.sum("/n")).isEqualTo(-9);
        assertThat(Document.CODEC.encode(compacted)).hasSize(136);
        assertThat(merge(grown, compacted)).isEqualTo(compacted);
    }

    @Test
    void oneWriter_thatRemovesAndAddsOften_keepsTheSize() {
        Document.Stamped last = new Document.Stamped(Document.EMPTY, null, 0, false, false);
        for (int i = 0; i < 1_000; i++) {
            last = last.document().remove("/n").add("/n", 1).stamp(new WriteId(now + i, i), 0, last.dot());
        }

        assertThat(last.document().sum("/n")).isEqualTo(1);
        assertThat(Document.CODEC.encode(last.document())).hasSizeLessThan(90);
    }

    @Test
    void change_byAClockBehindTheCompactedTime_survivesAMerge() {
        Document compacted = write(Document.EMPTY.add("/n", 1)).compact(now + 10 * MINUTE);
        Document changed = write(compacted.add("/n", 1).set("/x", "1"));

        Document later = Document.RECONCILER.merge(changed, compacted).compact(now + 9 * MINUTE);

        assertThat(later).hasToString("Document{/n=2, /x=1}");
        assertThat(changed.needsCompaction(now + 9 * MINUTE)).isFalse();
    }

    @Test
    void node_namesThatSortBetweenAParentAndItsChildren_keepTheirPlaces() {
        List<String> names = List.of("", "a", "a-b", "a/b", "a0", "~1");
        Document document = Document.EMPTY.add("/zero", 1).add("/zero", -1);
        for (String name : names) {
            String path = Document.path("", name) + "/x";
            document = document.set(path, name).add(path, 2);
        }
        Node root = document.node("");

        assertThat(root.children()).map(Node::name).isEqualTo(names);
        for (String name : names) {
            String path = Document.path("", name);
            assertThat(root.child(name).children()).containsExactly(new Node(path + "/x", "x", name, 2, List.of()));
            assertThat(document.node(path)).isEqualTo(root.child(name));
        }
        assertThat(root.child("b/")).isEqualTo(new Node("/b~1", "b/", null, 0, List.of()));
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

    /** Stamps as one writer does while a member is down: the low watermark stands still. */
    private final class Writer {
        private Document.Dot dot;

        Document write(Document changed) {
            return write(changed, 0);
        }

        Document write(Document changed, long lowWatermarkMillis) {
            now += 15_000;
            Document.Stamped stamped = changed.stamp(new WriteId(now, now), lowWatermarkMillis, dot);
            dot = stamped.dot();
            return stamped.document();
        }
    }

    private static String bytes(Document document) {
        return new String(Document.CODEC.encode(document), StandardCharsets.ISO_8859_1);
    }

    @Test
    void remove_leavesNoNameAndNoValue() {
        Document both = write(Document.EMPTY.set("/m/secret/a", "secret").add("/n/secret", 1));
        Document removed = write(both.remove("/m/secret").remove("/n/secret"));

        assertThat(bytes(removed)).doesNotContain("secret");
        assertThat(bytes(merge(removed, write(both.set("/other", "1"))))).doesNotContain("secret");
        assertThat(bytes(write(merge(removed, write(both.set("/m/secret/b", "1"))))))
                .doesNotContain("secret");
    }

    @Test
    void clear_winsOverAConcurrentUpdate_exceptAtThePathsThatItRenews() {
        Writer writer = new Writer();
        Document both =
                writer.write(Document.EMPTY.set("/name", "1").set("/m/k/a", "1").add("/s/n", 100));
        Document cleared = write(both.clear());
        Document changed = both.set("/m/k/b", "2").add("/s/n", 1);
        Document lost = merge(cleared, write(changed));
        Document renewed = merge(cleared, writer.write(changed.renew("").renew("/s")));

        assertThat(lost.exists()).isFalse();
        assertThat(write(lost.set("/z", "3"))).hasToString("Document{/z=3}");
        assertThat(renewed).hasToString("Document{/s={}, /s/n=1}");
        assertThat(write(renewed.compact(now + MINUTE))).hasToString("Document{/s={}, /s/n=1}");
    }

    @Test
    void setDefault_losesToAnySet_andToAnEarlierDefault() {
        Document first = write(Document.EMPTY.set("/a", "1").setDefault("/b", "1"));
        Document second = write(Document.EMPTY.setDefault("/a", "2").setDefault("/b", "2"));

        assertThat(merge(first, second).setDefault("/a", "3")).hasToString("Document{/a=1, /b=1}");
    }

    @Test
    void sumsThatWritersKeepReplacing_withoutCompaction_keepTheSize() {
        List<Writer> writers = List.of(new Writer(), new Writer(), new Writer());
        Document document = Document.EMPTY;
        for (int i = 0; i < 1_000; i++) {
            document = writers.get(i % 3).write(document.remove("/m").add("/m/" + i, 1));
        }

        assertThat(bytes(document)).hasSizeLessThan(200);
    }

    @Test
    void sumsThatReturnToZero_areDropped_althoughTheirWritersStayBusy() {
        Writer opens = new Writer();
        Writer closes = new Writer();
        Writer alone = new Writer();
        Document shared = Document.EMPTY;
        Document own = Document.EMPTY;
        for (int i = 0; i < 500; i++) {
            shared = opens.write(shared.compact(now - 2 * MINUTE).add("/" + i, 1), now - MINUTE);
            shared = closes.write(shared.add("/" + i, -1), now - MINUTE);
            own = alone.write(own.add("/" + i, -1).add("/" + (i + 1), 1));
        }

        assertThat(bytes(shared)).hasSizeLessThan(1_000);
        assertThat(bytes(own)).hasSizeLessThan(1_000);
    }

    @Test
    void pendingChanges_readInAnyOrder_showEachDocumentsOwn() {
        Document first = Document.EMPTY.add("/n", 1);
        Document left = first.add("/n", 2);
        Document right = first.add("/n", 4).add("/n", 8);

        assertThat(List.of(first, left, right, first, right, left))
                .map(document -> document.sum("/n"))
                .containsExactly(1L, 3L, 13L, 1L, 13L, 3L);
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

    @Test
    void pathWithoutItsParent_isHidden_andLeavesWithTheNextWrite() {
        Document orphan =
                Document.CODEC.decode(encodedWith(Document.EMPTY.set("/name-a-b-c", "1"), "-a-b-c", "/a/b/c"));

        assertThat(orphan.node("").children()).isEmpty();
        assertThat(bytes(write(orphan.set("/x", "1")))).doesNotContain("name");
    }

    @Test
    void decode_pathsOutOfOrder_isRefused() {
        byte[] unsorted = encodedWith(Document.EMPTY.set("/ant", "1").set("/bee", "2"), "/ant", "/cat");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Document.CODEC.decode(unsorted))
                .withMessageContaining("out of order");
    }

    @Test
    void decode_invalidUtf8_isRefused_butTheReplacementCharacterIsNot() {
        byte[] invalid = encodedWith(Document.EMPTY.set("/a", "text"), "text", "te\u00fft");
        Document valid = write(Document.EMPTY.set("/a", "\ufffd"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Document.CODEC.decode(invalid))
                .withMessageContaining("UTF-8");
        assertThat(Document.CODEC.decode(Document.CODEC.encode(valid))).isEqualTo(valid);
    }

    @Test
    void changeThatHasLostToADelete_survivesTheCodec_andStaysHidden() {
        Document before = write(Document.EMPTY.set("/a/b/c/d", "1"));
        Document merged = merge(write(before.clear()), write(before.set("/a/b/c/d", "2")));

        assertThat(Document.CODEC.decode(Document.CODEC.encode(merged))).isEqualTo(merged);
        assertThat(merged.get("/a/b/c/d")).isEmpty();
    }

    private byte[] encodedWith(Document document, String text, String replacement) {
        return new String(Document.CODEC.encode(write(document)), StandardCharsets.ISO_8859_1)
                .replace(text, replacement)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    @Test
    void stamp_afterTheClockWasAhead_usesTheCorrectTime() {
        Document.Stamped ahead = Document.EMPTY.add("/n", 1).stamp(new WriteId(1_000 * now, 1), 0, null);

        assertThat(ahead.document()
                        .add("/n", 1)
                        .stamp(new WriteId(now, 2), 0, ahead.dot())
                        .dot()
                        .millis())
                .isEqualTo(now);
    }
}
