package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.antientropy.ExchangeResult;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testkit.internal.SimulatedSettings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new primary copies its partitions in ranges, and then compares them with all primaries (Dynamo §4.9, traps T28). */
@Tag("deep")
class RangeCopyTest extends GrowingCluster {

    /** More than one range in each partition. */
    private static final int MANY = 6_000;

    private final List<RangeResponse> ranges = new ArrayList<>();
    private int singleRecords;

    private void fill(int keys, int bytes, int n) {
        for (int key = 0; key < keys; key++) {
            cluster.await(notes("a").put("k" + key, "x".repeat(bytes), Context.none(), Option.w(n)), LIMIT);
        }
    }

    private void watch(Predicate<Message> isLost) {
        cluster.network().setLossRule((from, to, frame) -> {
            Message message = MessageFrame.open(frame).message();
            if (isLost.test(message)) {
                return true;
            }
            if (message instanceof RangeResponse range) {
                ranges.add(range);
            }
            singleRecords += message instanceof CompareRecordRequest ? 1 : 0;
            return false;
        });
    }

    private int inRanges() {
        return ranges.stream().mapToInt(range -> range.entries().size()).sum();
    }

    private int recordsOn(String id) {
        return cluster.machine(id)
                .disk
                .scan(KeySpace.RECORDS, new byte[0], null)
                .size();
    }

    private int allRecords() {
        cluster.run(SECOND.multipliedBy(5));
        return cluster.ids().stream().mapToInt(this::recordsOn).sum();
    }

    @Test
    void newMember_getsEachRecordOnce_inRanges() {
        open(3, 3);
        fill(MANY, 10, 3);
        watch(message -> false);
        cluster.join();
        awaitSettled();
        assertThat(singleRecords).isZero();
        assertThat(inRanges()).isEqualTo(recordsOn("d")).isGreaterThan(MANY / 2);
        assertThat(ranges).hasSizeLessThan(inRanges() / 100).anyMatch(range -> range.next().length > 0);
    }

    @Test
    void newPrimaries_afterALeaveOrALargerN_copyRangesToo() {
        open(5, 3);
        fill(1_000, 10, 3);
        int ofLeaving = recordsOn("e");
        watch(message -> false);
        leave("e");
        assertThat(inRanges()).isGreaterThanOrEqualTo(ofLeaving);

        ranges.clear();
        change("a", state -> state.withQuorum(new StoreQuorum("notes", 3, 2, 2), new StoreQuorum("notes", 4, 2, 2)));
        awaitSettled();
        assertThat(inRanges()).isEqualTo(1_000);
        assertThat(singleRecords).isZero();
    }

    @Test
    void largeRecords_comeInSmallRanges_withinTheRate() {
        open(1, 1);
        fill(600, 100_000, 1);
        watch(message -> false);
        cluster.join();
        cluster.runUntil(() -> !ranges.isEmpty(), LIMIT);
        cluster.run(SECOND);
        assertThat(inRanges() * 100_000L)
                .isLessThan(cluster.core("b").settings().antiEntropy().bytesPerSecond() * 5 / 4);
        awaitSettled();
        assertThat(ranges).allMatch(range -> range.entries().size() <= 2);
        assertThat(inRanges()).isEqualTo(recordsOn("b"));
    }

    @Test
    void receiverThatCrashes_resumesItsCopy() {
        open(3, 3);
        fill(MANY, 10, 3);
        watch(message -> false);
        cluster.join();
        cluster.runUntil(() -> inRanges() > MANY * 2 / 3, LIMIT);
        cluster.crash("d");
        int kept = recordsOn("d");
        ranges.clear();
        cluster.restart("d");
        awaitSettled();
        assertThat(kept).isGreaterThan(MANY / 3).isLessThan(recordsOn("d"));
        assertThat(inRanges()).isLessThanOrEqualTo(2 * (recordsOn("d") - kept));
        assertThat(allRecords()).isEqualTo(3 * MANY);
    }

    @Test
    void wipedMember_getsEachRecordOnce_inRanges() {
        open(3, 3);
        fill(MANY, 10, 3);
        watch(message -> false);

        wipe("a");

        assertThat(singleRecords).isZero();
        assertThat(inRanges()).isEqualTo(recordsOn("a")).isEqualTo(MANY);
    }

    @Test
    void comparison_inTheSecondHalfOfACopy_sendsNoSingleRecords() {
        open(3, 3);
        for (int key = 0; key < 600; key++) {
            cluster.await(notes("a").put("{group}" + key, "x", Context.none(), Option.w(3)), LIMIT);
        }
        int partition = StoredKey.of("notes", "{group}".getBytes(StandardCharsets.UTF_8), SimulatedSettings.PARTITIONS)
                .partition();
        watch(message -> message instanceof RangeResponse && inRanges() > 300);
        cluster.wipe("a");
        cluster.restart("a");
        cluster.runUntil(() -> inRanges() > 300, LIMIT);

        List<ExchangeResult.State> states = new ArrayList<>();
        cluster.core("b").compareNow(partition, result -> states.add(result.state()));
        cluster.runUntil(() -> states.size() == 2, LIMIT);

        assertThat(singleRecords).isZero();
        assertThat(states).containsExactlyInAnyOrder(ExchangeResult.State.BUSY, ExchangeResult.State.EQUAL);
    }

    @Test
    void twoWipedMembers_whoseRangesAreLost_recoverRecordByRecord() {
        open(3, 3);
        for (int key = 0; key < 300; key++) {
            cluster.await(notes("a").put("{group}" + key, "x", Context.none(), Option.w(3)), LIMIT);
        }
        watch(message -> message instanceof RangeResponse);

        wipe("a", "b");

        assertThat(allRecords()).isEqualTo(3 * 300);
    }

    private void wipe(String... ids) {
        for (String id : ids) {
            cluster.wipe(id);
            cluster.restart(id);
        }
        awaitAllReady();
    }

    @Test
    void lostRanges_areRepairedRecordByRecord() {
        open(3, 3);
        fill(300, 10, 3);
        watch(message -> message instanceof RangeResponse);
        cluster.join();
        awaitSettled();
        assertThat(singleRecords).isPositive();
        assertThat(allRecords()).isEqualTo(3 * 300);
    }

    @Test
    void recordsThatTheSenderLacks_comeFromTheOtherPrimaries() {
        open(3, 3);
        fill(300, 10, 3);
        for (int key = 0; key < 300; key += 2) {
            StoredKey stored = stored(key);
            String first = lists().get(stored.partition()).substring(0, 1);
            WriteBatch loss =
                    new WriteBatch().delete(KeySpace.RECORDS, stored.bytes()).delete(KeySpace.MERKLE, stored.treeKey());
            cluster.core(first).services().engine().write(loss, Durability.SYNC, failure -> {});
        }
        // Nothing is repaired before the copying has begun.
        watch(message -> message instanceof LeafRequest && ranges.isEmpty());
        cluster.run(SECOND);
        // Restart, so that their Merkle trees show the loss.
        cluster.ids().forEach(cluster::crash);
        cluster.ids().forEach(cluster::restart);
        awaitAllReady();
        cluster.join();
        awaitSettled();
        long owned = IntStream.range(0, 300)
                .filter(key -> lists().get(stored(key).partition()).indexOf('d') < 3)
                .count();
        assertThat(recordsOn("d")).isEqualTo(owned);
        assertThat(inRanges()).isPositive().isLessThan(recordsOn("d"));
    }

    private static StoredKey stored(int key) {
        return StoredKey.of("notes", ("k" + key).getBytes(StandardCharsets.UTF_8), SimulatedSettings.PARTITIONS);
    }
}
