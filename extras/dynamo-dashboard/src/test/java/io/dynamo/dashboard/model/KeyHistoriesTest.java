package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.LocalRecord.ClockEntry;
import io.dynamo.api.inspect.LocalRecord.LocalVersion;
import io.dynamo.dashboard.backend.WatchedKeys;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyHistoriesTest {

    private final KeyHistories histories =
            new KeyHistories(new Journal(0), value -> new String(value, StandardCharsets.UTF_8), WatchedKeys.KEYS_MAX);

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
        histories.recordCopy("a", record("1", "2"));
        List<String> large = List.of("one", "two");
        for (int counter = 1; counter <= 30; counter++) {
            ClockEntry dot = new ClockEntry("a", "a1", counter);
            LocalVersion version = new LocalVersion(
                    dot, Instant.EPOCH, Optional.of("x".repeat(100_000).getBytes(StandardCharsets.UTF_8)));
            large.forEach(key -> histories.recordCopy(
                    "a", new LocalRecord("data", key, List.of(version), List.of(dot), List.of(), List.of())));
        }

        List<Version> kept = large.stream()
                .flatMap(key -> histories.view(key).orElseThrow().versions().stream())
                .toList();
        assertThat(kept.stream().mapToLong(version -> version.value().length()).sum())
                .isBetween(KeyHistories.CHARS_MAX / 2, KeyHistories.CHARS_MAX);
        assertThat(kept).filteredOn(version -> version.name().equals("v30")).hasSize(2);
        assertThat(histories.view("k").orElseThrow().versions()).hasSize(2);
    }

    /** Events can be lost, so a write may never be reported. */
    @Test
    void cancelledWrite_isNotMatchedToALaterVersionWithItsValue() {
        histories.watch("k");
        histories.recordCopy("a", record("\"old\""));
        histories.recordRead("k", List.of("\"old\""), Context.none());
        histories
                .recordWrite("k", "a", "\"new\"", Context.none(), Context.none())
                .cancel(false);

        histories.recordCopy("a", record("\"old\"", "\"new\""));

        List<Version> versions = histories.view("k").orElseThrow().versions();
        assertThat(versions).extracting(Version::name).containsExactly("v1", "v2");
        assertThat(versions.get(1).parents()).isEmpty();
    }

    /** A fallback learns of earlier writes only from the context, which may have gaps. */
    @Test
    void versionInAGapOfTheClock_isNeitherSeenNorReplaced() {
        histories.watch("k");
        histories.recordCopy("a", record("1", "2", "3"));
        ClockEntry dot = new ClockEntry("c", "c1", 1);
        histories.recordCopy(
                "c", single(dot, List.of(new ClockEntry("a", "a1", 1), dot), List.of(new ClockEntry("a", "a1", 3))));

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
        histories.recordCopy("c", single(dot, List.of(dot), List.of()));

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
