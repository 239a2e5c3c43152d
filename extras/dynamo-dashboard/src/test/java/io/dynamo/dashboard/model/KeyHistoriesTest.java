package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.LocalRecord.ClockEntry;
import io.dynamo.api.inspect.LocalRecord.LocalVersion;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.backend.WatchedKeys;
import io.dynamo.dashboard.model.Version.Absence;
import io.dynamo.dashboard.model.Version.Content;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyHistoriesTest {

    private final KeyHistories histories = histories(/* keepsOldValues= */ true);
    private final KeyHistories operators = histories(/* keepsOldValues= */ false);
    private Instant now = Instant.EPOCH;

    private KeyHistories histories(boolean keepsOldValues) {
        return new KeyHistories(
                new Journal(0),
                NodeIds.PAPER,
                value -> new String(value, StandardCharsets.UTF_8),
                WatchedKeys.KEYS_MAX,
                keepsOldValues,
                () -> now);
    }

    /** The dashboard cannot reach the node "down". */
    private static void report(KeyHistories to, String node, LocalRecord record) {
        to.recordCopy(node, record, id -> !id.equals("down"));
    }

    @Test
    void expiredValue_isDiscarded_untilANodeReportsALaterExpiry() {
        report(operators, "a", expiring(10, /* isOverruled= */ false));
        now = Instant.ofEpochMilli(9);
        assertThat(onlyContent()).isEqualTo(new Content("0", null, 10L, null));

        now = Instant.ofEpochMilli(10);
        assertThat(onlyContent()).isEqualTo(Content.absent(Absence.EXPIRED));
        report(operators, "b", expiring(10, /* isOverruled= */ false));
        assertThat(onlyContent()).isEqualTo(Content.absent(Absence.EXPIRED));

        report(operators, "a", expiring(20, /* isOverruled= */ false));
        assertThat(onlyContent()).isEqualTo(new Content("0", null, 20L, null));
    }

    @Test
    void loserOfLastWriteWins_hasNoValue() {
        report(operators, "a", expiring(10, /* isOverruled= */ true));

        assertThat(onlyContent()).isEqualTo(Content.absent(Absence.OVERRULED));
    }

    @Test
    void editThatHasLostToADelete_isDiscarded() {
        LocalRecord edit = expiring(10, /* isOverruled= */ false);
        report(operators, "a", edit);
        LocalVersion hidden = new LocalVersion(edit.clock().getFirst(), Instant.EPOCH, Optional.empty());

        report(operators, "a", new LocalRecord("data", "k", List.of(hidden), edit.clock(), List.of(), List.of()));

        assertThat(onlyContent()).isEqualTo(Content.absent(Absence.DELETED));
    }

    @Test
    void keyThatHasVanished_keepsNoValueForAnUnreachableNode() {
        report(operators, "a", record("0"));
        report(operators, "down", record("0"));

        report(operators, "a", record());

        assertThat(onlyContent()).isEqualTo(Content.absent(Absence.REPLACED));
    }

    @Test
    void clockOfASibling_isUnknown_untilANodeReportsItAlone() {
        report(operators, "b", record("1", "2"));
        report(operators, "c", record("1"));

        assertThat(operators.view("k").orElseThrow().versions())
                .extracting(Version::seen)
                .containsExactly(List.of(), null);
    }

    private Content onlyContent() {
        List<Version> versions = operators.view("k").orElseThrow().versions();
        assertThat(versions).hasSize(1);
        return versions.get(0).content();
    }

    private static LocalRecord expiring(long atMillis, boolean isOverruled) {
        ClockEntry dot = new ClockEntry("a", "a1", 1);
        LocalVersion version = new LocalVersion(
                dot,
                Instant.EPOCH,
                Optional.of(new byte[] {'0'}),
                Optional.empty(),
                Optional.of(Instant.ofEpochMilli(atMillis)),
                isOverruled);
        return new LocalRecord("data", "k", List.of(version), List.of(dot), List.of(), List.of());
    }

    @Test
    void recentlyWatchedKey_outlivesOlderKeys() {
        for (int i = 0; i < WatchedKeys.KEYS_MAX; i++) {
            histories.watch("k" + i);
        }

        histories.watch("k0");
        histories.watch("new");

        assertThat(histories.isWatched("k0")).isTrue();
        assertThat(histories.isWatched("k1")).isFalse();
    }

    @Test
    @Tag("deep")
    void largeValues_ofTwoKeys_stayWithinTheLimit_andLeaveSmallHistoriesAlone() {
        histories.watch("k");
        report(histories, "a", record("1", "2"));
        List<String> large = List.of("one", "two");
        for (int counter = 1; counter <= 30; counter++) {
            ClockEntry dot = new ClockEntry("a", "a1", counter);
            LocalVersion version = new LocalVersion(
                    dot, Instant.EPOCH, Optional.of("x".repeat(100_000).getBytes(StandardCharsets.UTF_8)));
            large.forEach(key -> report(
                    histories,
                    "a",
                    new LocalRecord("data", key, List.of(version), List.of(dot), List.of(), List.of())));
        }

        List<Version> kept = large.stream()
                .flatMap(key -> histories.view(key).orElseThrow().versions().stream())
                .toList();
        assertThat(kept.stream().mapToLong(version -> version.text().length()).sum())
                .isBetween(KeyHistories.CHARS_MAX / 2, KeyHistories.CHARS_MAX);
        assertThat(kept).filteredOn(version -> version.name().equals("v30")).hasSize(2);
        assertThat(histories.view("k").orElseThrow().versions()).hasSize(2);
    }

    /** Events can be lost, so a write may never be reported. */
    @Test
    void cancelledWrite_isNotMatchedToALaterVersionWithItsValue() {
        histories.watch("k");
        report(histories, "a", record("\"old\""));
        histories.recordRead("k", List.of("\"old\""), Context.none());
        histories
                .recordWrite("k", "a", "\"new\"", Context.none(), Context.none())
                .cancel(false);

        report(histories, "a", record("\"old\"", "\"new\""));

        List<Version> versions = histories.view("k").orElseThrow().versions();
        assertThat(versions).extracting(Version::name).containsExactly("v1", "v2");
        assertThat(versions.get(1).parents()).isEmpty();
    }

    /** A fallback learns of earlier writes only from the context, which may have gaps. */
    @Test
    void versionInAGapOfTheClock_isNeitherSeenNorReplaced() {
        histories.watch("k");
        report(histories, "a", record("1", "2", "3"));
        ClockEntry dot = new ClockEntry("c", "c1", 1);
        report(
                histories,
                "c",
                single(dot, List.of(new ClockEntry("a", "a1", 1), dot), List.of(new ClockEntry("a", "a1", 3))));

        KeyHistories.View view = histories.view("k").orElseThrow();
        assertThat(view.heads()).containsExactly("a1:2", "c1:1");
        assertThat(view.versions())
                .filteredOn(view.versions().get(3)::hasSeen)
                .extracting(Version::name)
                .containsExactly("v1", "v3");
    }

    @Test
    void retriedWrite_whoseDotNamesNoNode_isMatchedToItsVersion() {
        histories.watch("k");
        ClockEntry dot = new ClockEntry("", "r1", 1);
        report(histories, "c", single(dot, List.of(dot), List.of()));

        assertThat(histories.recordWrite("k", "c", "0", Context.none(), Context.none()))
                .isCompletedWithValueMatching(version -> version.coordinator().equals("C"));
    }

    private static LocalRecord single(ClockEntry dot, List<ClockEntry> clock, List<ClockEntry> detached) {
        LocalVersion version = new LocalVersion(dot, Instant.EPOCH, Optional.of(new byte[] {'0'}));
        return new LocalRecord("data", "k", List.of(version), clock, detached, List.of());
    }

    /** All siblings are written by one node. */
    private static LocalRecord record(String... siblings) {
        List<LocalVersion> versions = IntStream.range(0, siblings.length)
                .mapToObj(i -> new LocalVersion(
                        new ClockEntry("a", "a1", i + 1),
                        Instant.ofEpochMilli(i),
                        Optional.of(siblings[i].getBytes(StandardCharsets.UTF_8))))
                .toList();
        return new LocalRecord(
                "data", "k", versions, List.of(new ClockEntry("a", "a1", siblings.length)), List.of(), List.of());
    }
}
