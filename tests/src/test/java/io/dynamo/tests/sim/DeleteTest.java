package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest.Step;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.tests.scripted.OtherMembers;
import io.dynamo.testsupport.Golden;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Replays the known ways in which deleted values came back in other databases, in a cluster that purges
 * tombstones after seconds. Each is also a transcript. Members join and leave by restarting all nodes with another
 * configuration, on disks that have forgotten the old one: a node refuses to open data of another placement.
 */
class DeleteTest {

    private static final String KEY = "cart";

    /** Long enough for a tombstone to age, be scanned, be voted on and be purged. */
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(40);

    private final Transcript story = Transcript.purging(4);
    private final List<String> primaries = story.primaries(KEY);
    private final String first = primaries.get(0);
    private final String second = primaries.get(1);
    private final String third = primaries.get(2);
    private final String fallback = story.cluster.ids().stream()
            .filter(id -> !primaries.contains(id))
            .findFirst()
            .orElseThrow();

    private static byte[] place() {
        return StoredKey.of("things", KEY.getBytes(StandardCharsets.UTF_8), SimulatedSettings.PARTITIONS)
                .bytes();
    }

    private VersionSet onDisk(String id) {
        byte[] record = story.cluster.machine(id).disk.visibleValue(KeySpace.RECORDS, place());
        return record == null ? VersionSet.EMPTY : DotLedger.setIn(record);
    }

    private void disks() {
        List<String> contents = new ArrayList<>();
        for (String id : primaries) {
            contents.add(id + ": " + (onDisk(id).isEmpty() ? "nothing" : Transcript.describe(onDisk(id))));
        }
        story.narrate("On the disks of its replicas: " + String.join(", ", contents) + ".");
    }

    private static boolean isStep(Message message, Step step) {
        return message instanceof PurgeRequest purge && purge.step() == step;
    }

    @Test
    void tombstone_isPurged() {
        Context seen = story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.delete(second, KEY, seen);
        story.narrate("The tombstone is old enough after a few seconds. " + first
                + ", first in the preference list, starts the purge.");
        story.cluster.run(LONG_ENOUGH);
        disks();
        story.get(third, KEY);
        primaries.forEach(id -> assertThat(onDisk(id).isEmpty()).isTrue());
        isAsWritten("purge");
    }

    @Test
    void crashedPrimary_blocksPurge_andResurrectsNothing() {
        Context seen = story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.narrate(third + " crashes with the book on its disk, and the book is deleted.");
        story.cluster.crash(third);
        story.silently(() -> story.cluster.run(Duration.ofSeconds(6)));
        story.delete(first, KEY, seen);
        story.narrate("Ten times the minimum age passes, but the tombstone is not purged.");
        story.silently(() -> story.cluster.run(Duration.ofMinutes(2)));
        disks();
        story.narrate(third + " comes back and gets the missed delete. Now the tombstone is purged.");
        story.restart(third);
        story.cluster.run(LONG_ENOUGH);
        disks();
        story.get(third, KEY, Option.r(1));
        primaries.forEach(id -> assertThat(onDisk(id).isEmpty()).isTrue());
        isAsWritten("purge-waits-for-a-crashed-owner");
    }

    @Test
    void primaryDownLongerThanAnyGracePeriod_resurrectsNothing() {
        Context seen = story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.narrate(third + " is cut off, and the book is deleted.");
        story.cluster.isolate(third);
        story.silently(() -> story.cluster.run(Duration.ofSeconds(6)));
        story.delete(first, KEY, seen);
        story.narrate("All clocks jump ahead by a year.");
        story.cluster.ids().forEach(id -> story.cluster.jumpClock(id, Duration.ofDays(400)));
        story.silently(() -> story.cluster.run(Duration.ofMinutes(5)));
        disks();
        story.narrate("The links work again.");
        story.cluster.reconnectAll();
        story.silently(() -> story.cluster.run(Duration.ofSeconds(60)));
        disks();
        story.get(third, KEY, Option.r(1));
        primaries.forEach(id -> assertThat(onDisk(id).isEmpty()).isTrue());
        isAsWritten("purge-waits-a-year");
    }

    @Test
    void tombstoneOfAFallback_doesNotDeleteANewerWrite() {
        Context seen = story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.narrate(third + " is down when the book is deleted: " + fallback + " stores a hint.");
        story.cluster.crash(third);
        story.silently(() -> story.cluster.run(Duration.ofSeconds(6)));
        story.delete(first, KEY, seen, Option.w(3));
        List<PutReplicaRequest> kept = new ArrayList<>();
        story.lose((route, message) -> {
            if (message instanceof PutReplicaRequest put && put.hintFor().isEmpty()) {
                kept.add(put);
            }
            return false;
        });
        story.narrate(third + " comes back and gets the hint. Then the tombstone is purged.");
        story.restart(third);
        story.cluster.run(LONG_ENOUGH);
        disks();
        story.narrate("The cart is filled again.");
        story.put(first, KEY, "pen", Context.none(), Option.w(3));
        story.narrate("The old delete arrives again, as a forged frame. It does not delete the new value.");
        assertThat(kept).isNotEmpty();
        story.forge(fallback, third, kept.get(0));
        story.get(third, KEY, Option.r(1));
        assertThat(onDisk(third).hasValue()).isTrue();
        isAsWritten("purge-and-a-doomstone");
    }

    @Test
    void pendingHint_ofAnyAge_blocksPurge() {
        story.narrate(third + " is down when the book is put: " + fallback + " stores a hint, and crashes, too.");
        story.cluster.crash(third);
        story.silently(() -> story.cluster.run(Duration.ofSeconds(6)));
        Context seen = story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.cluster.crash(fallback);
        story.silently(() -> story.cluster.run(Duration.ofSeconds(6)));
        story.cluster.restart(third);
        story.silently(() -> story.cluster.run(Duration.ofSeconds(6)));
        story.narrate(third + " is back, and the book is deleted on all replicas.");
        story.delete(first, KEY, seen, Option.w(3));
        story.silently(() -> story.cluster.run(Duration.ofMinutes(2)));
        disks();
        story.narrate(fallback
                + " comes back and delivers the hint, which the newer delete covers. Then the tombstone is purged.");
        story.restart(fallback);
        story.cluster.run(LONG_ENOUGH);
        disks();
        story.get(third, KEY, Option.r(1));
        primaries.forEach(id -> assertThat(onDisk(id).isEmpty()).isTrue());
        isAsWritten("purge-waits-for-a-hint");
    }

    @Test
    void primaryThatMissedThePurge_resurrectsNothingByAntiEntropy() {
        Context seen = story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.delete(first, KEY, seen, Option.w(3));
        story.narrate("The request to purge does not reach " + third + ".");
        story.lose((route, message) -> isStep(message, Step.COMMIT) && route.endsWith(third));
        story.cluster.run(LONG_ENOUGH);
        disks();
        story.lose((route, message) -> false);
        story.compare(third, KEY);
        disks();
        story.narrate("The next comparison finds no difference.");
        story.compare(third, KEY);
        primaries.forEach(id -> assertThat(onDisk(id).isEmpty()).isTrue());
        isAsWritten("purge-and-a-comparison");
    }

    @Test
    void directoryRestoredAfterThePurge_resurrectsNothing() {
        Context seen = story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.narrate(
                "The data directory of " + third + " is copied. Then the book is deleted, and the tombstone purged.");
        story.cluster.snapshotDisk(third);
        story.delete(second, KEY, seen, Option.w(3));
        story.silently(() -> story.cluster.run(LONG_ENOUGH));
        disks();
        story.narrate(third + " crashes and restarts on the copy, which contains the book and no sign of its age.");
        story.cluster.restoreDisk(third);
        disks();
        story.silently(() -> {
            story.cluster.restart(third);
            story.cluster.run(Duration.ofSeconds(5));
        });
        story.narrate("The others know of a purge that the copy lacks. So " + third + " stops, and deletes nothing.");
        assertThat(story.cluster.hasRefusedSnapshot(third)).isTrue();
        disks();
        story.get(first, KEY, Option.askAll());
        story.narrate("The other primaries are intact, so the operator starts it on an empty directory.");
        story.silently(() -> {
            story.cluster.wipe(third);
            story.cluster.restart(third);
            story.cluster.settle();
        });
        story.lacks(third);
        story.get(third, KEY, Option.r(1));
        primaries.forEach(id -> assertThat(onDisk(id).isEmpty()).isTrue());
        isAsWritten("purge-and-an-old-copy");
    }

    /** Stops all nodes, and starts the new members. */
    private void restartWith(List<String> members) {
        ClusterState all = story.cluster.members().latest();
        story.silently(() -> {
            story.cluster.ids().forEach(story.cluster::stop);
            story.cluster.run(Duration.ofSeconds(1));
            members.forEach(id -> story.cluster.machine(id).disk.writeInitialBatch(OtherMembers.of(all, members)));
            members.forEach(story.cluster::restart);
            story.cluster.run(Duration.ofSeconds(10));
        });
    }

    private void disksOfAll() {
        List<String> contents = new ArrayList<>();
        for (String id : story.cluster.ids()) {
            contents.add(id + ": " + (onDisk(id).isEmpty() ? "nothing" : Transcript.describe(onDisk(id))));
        }
        story.narrate("On the disks: " + String.join(", ", contents) + ".");
    }

    @Test
    void partitionThatMovesAwayAndBack_resurrectsNothing() {
        List<String> three = List.of(fallback, first, second);
        story.narrate("At first " + third + " is not a member: the three others are the replicas of cart.");
        restartWith(three);
        Context seen = story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.narrate(fallback + " is down when the book is deleted.");
        story.cluster.stop(fallback);
        story.silently(() -> story.cluster.run(Duration.ofSeconds(6)));
        story.delete(first, KEY, seen);
        story.narrate(third + " becomes a member and replaces " + fallback
                + " as a replica of cart. The new replica is empty.");
        restartWith(story.cluster.ids());
        story.silently(() -> story.cluster.run(LONG_ENOUGH));
        disksOfAll();
        story.narrate("It gets the missing versions. The old version on " + fallback + " delays the purge.");
        story.compare(third, KEY);
        story.silently(() -> story.cluster.run(LONG_ENOUGH));
        disksOfAll();
        story.narrate(third + " leaves, and the partition moves back.");
        restartWith(three);
        story.compare(fallback, KEY);
        story.silently(() -> story.cluster.run(LONG_ENOUGH));
        disksOfAll();
        story.get(fallback, KEY, Option.r(1));
        three.forEach(id -> assertThat(onDisk(id).isEmpty()).as(id).isTrue());
        isAsWritten("purge-and-a-partition-that-moves");
    }

    @Test
    void memberRejoiningOnItsOldDisk_resurrectsNothing() {
        Context seen = story.put(first, KEY, "book", Context.none(), Option.w(3));
        story.narrate(third + " leaves with the book on its disk; " + fallback + " replaces it as a replica.");
        restartWith(List.of(fallback, first, second));
        story.compare(fallback, KEY);
        story.delete(first, KEY, seen, Option.w(3));
        story.silently(() -> story.cluster.run(LONG_ENOUGH));
        disksOfAll();
        story.narrate(third + " joins again with its old disk, and refuses to serve.");
        restartWith(story.cluster.ids());
        assertThat(story.cluster.hasRefusedSnapshot(third)).isTrue();
        disksOfAll();
        story.narrate("The operator starts it on an empty directory.");
        story.cluster.wipe(third);
        story.cluster.restart(third);
        story.silently(() -> story.cluster.run(LONG_ENOUGH));
        disksOfAll();
        story.get(third, KEY, Option.r(1));
        story.get(first, KEY, Option.askAll());
        story.cluster
                .ids()
                .forEach(id -> assertThat(onDisk(id).isEmpty()).as(id).isTrue());
        isAsWritten("purge-and-a-member-that-comes-back");
    }

    private void isAsWritten(String name) {
        String text = "# The replicas of " + KEY + " are " + String.join(", ", primaries) + ".\n" + story.text();
        Golden.check("transcripts/" + name, text);
    }
}
