package io.dynamo.tests.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.check.WriteEvent.Outcome;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the checker on hand-made histories: it finds each violation, and accepts a similar valid history. */
class HistoryCheckerTest extends HistoryFixture {

    @Test
    void acknowledgedWrite_inTheFinalState_isFine() {
        put(Outcome.OK);
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, true, 301, 1", "2, true, 299, 0", "2, false, 301, 0", "1, true, 301, 0"})
    void writeOnAFallback_mustBeSeenByAReadThatReachesAllNodes_onceItIsReported(
            int r, boolean reachesAllNodes, long millis, int violations) {
        promise(r, 2, false);
        put(Outcome.OK).acknowledgedBy(List.of("a"), 3);
        history.read(seen(millis * 1_000_000));
        if (reachesAllNodes) {
            history.lastReadReachedAllNodes();
        }
        assertThat(HistoryChecker.check(history)).hasSize(violations);
    }

    @Test
    void acknowledgedWrite_gone_isLost() {
        put(Outcome.OK);
        end(List.of());
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I1 k: write #0");
    }

    @Test
    void acknowledgedWrite_overwrittenByASurvivingSuccessor_isFine() {
        put(Outcome.OK);
        put(Outcome.UNKNOWN, 0);
        put(Outcome.OK, 1);
        end(List.of(2));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void acknowledgedWrite_overwrittenByALostUnknownSuccessor_isLost() {
        put(Outcome.OK);
        put(Outcome.UNKNOWN, 0);
        put(Outcome.OK);
        end(List.of(2));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I1 k: write #0");
    }

    @Test
    void concurrentWrite_erasedByAWriterThatNeverSawIt_isLost() {
        put(Outcome.OK);
        put(Outcome.OK, 0);
        put(Outcome.OK, 0);
        end(List.of(2));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I1 k: write #1");
    }

    @Test
    void unknownWrite_presentOrAbsent_isFine() {
        put(Outcome.UNKNOWN);
        put(Outcome.UNKNOWN);
        end(List.of(1));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void deletedValue_coveredByTheDelete_isFine() {
        put(Outcome.OK);
        delete(Outcome.OK, 0);
        end(List.of(), 1);
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void deletedValue_inTheFinalState_isResurrected() {
        put(Outcome.OK);
        delete(Outcome.OK, 0);
        end(List.of(0), 1);
        assertThat(HistoryChecker.check(history))
                .singleElement()
                .asString()
                .startsWith("I3 k: value #0 stands beside #1");
    }

    @Test
    void acknowledgedDelete_forgotten_isLost() {
        put(Outcome.OK);
        delete(Outcome.OK, 0);
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I1 k: write #1");
    }

    @Test
    void valueThatWasNeverWritten_isAPhantom() {
        end(List.of(7));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I2");
    }

    @Test
    void valueOfAnotherKey_isAPhantom() {
        history.begin("other", false, "c1", 0, new TreeSet<>()).answered(Outcome.OK, 4, "");
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).anyMatch(text -> text.startsWith("I2 k: value #0 belongs to other"));
    }

    @Test
    void notAppliedValue_read_isAPhantom() {
        put(Outcome.NOT_APPLIED);
        history.read(seen(5, 0));
        assertThat(HistoryChecker.check(history))
                .singleElement()
                .asString()
                .startsWith("I8 k: value #0 was NOT_APPLIED");
    }

    @Test
    void dominatedSibling_read_isFound() {
        put(Outcome.OK);
        put(Outcome.OK, 0);
        put(Outcome.OK, 1);
        history.read(seen(5, 0, 2));
        assertThat(HistoryChecker.check(history))
                .singleElement()
                .asString()
                .startsWith("I3 k: value #0 stands beside #2");
    }

    @Test
    void oneWriteTwice_isFound() {
        put(Outcome.OK);
        end(List.of(0, 0));
        assertThat(HistoryChecker.check(history))
                .singleElement()
                .asString()
                .startsWith("I3 k: value #0 is present twice");
    }

    @Test
    void acknowledgedWrite_notSeenByALaterRead_isStale() {
        put(Outcome.OK);
        history.read(seen(5));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I6 k: write #0");
    }

    @Test
    void acknowledgedWrite_notSeenByAnEarlierRead_isFine() {
        put(Outcome.OK);
        history.read(seen(3));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void acknowledgedWrite_deletedByADeleteThatTheReadCovers_isFine() {
        put(Outcome.OK);
        delete(Outcome.UNKNOWN, 0);
        ReadEvent read = seen(5);
        read.deletes().add(1);
        history.read(read);
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void acknowledgedWrite_staleReadWithoutOverlap_isFine() {
        promise(1, 2, false);
        put(Outcome.OK);
        history.read(seenBy(List.of("c"), 5));
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void acknowledgedWrite_missedByAReadWithExtraAnswers_isStale() {
        promise(1, 2, false);
        put(Outcome.OK);
        history.read(seen(5));
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I6 k: write #0");
    }

    @Test
    void acknowledgedWrite_missedByAReadOfFallbacks_isFine() {
        put(Outcome.OK);
        history.read(seenBy(List.of("c", "d"), 5));
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void acknowledgedWrite_keptByAFallback_isNotExpectedOfReads() {
        put(Outcome.OK).acknowledgedBy(List.of("a"), 3);
        history.read(seen(5));
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void acknowledgedWrite_lostAfterWCopiesWereDestroyed_isNotJudged() {
        history.lostEveryCopy(put(Outcome.OK));
        history.destroyed("a", 10);
        history.destroyed("b", 11);
        end(List.of());
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void acknowledgedWrite_lostAlthoughASnapshotHadIt_isLost() {
        put(Outcome.OK);
        List.of("a", "b", "c").forEach(node -> history.destroyed(node, 10));
        end(List.of());
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I1");
    }

    /** A fallback may have been one of the W. */
    @Test
    void acknowledgedWrite_lostAfterAPrimaryAndAnotherNodeLostCopies_isNotJudged() {
        history.lostEveryCopy(put(Outcome.OK));
        history.destroyed("a", 10);
        history.destroyed("elsewhere", 12);
        end(List.of());
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void acknowledgedWrite_lostAfterFewerCopiesWereDestroyed_isLost() {
        history.lostEveryCopy(put(Outcome.OK));
        history.destroyed("a", 10);
        history.destroyed("a", 11);
        end(List.of());
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I1");
    }

    @Test
    void acknowledgedWrite_destructionsBeforeItBegan_doNotExcuse() {
        history.destroyed("a", 10);
        history.destroyed("b", 10);
        WriteEvent late = history.begin("k", false, "c1", 20, new TreeSet<>());
        history.lostEveryCopy(late);
        late.answered(Outcome.OK, 30, "");
        end(List.of());
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I1");
    }

    @Test
    void freshRead_afterACopyWasDestroyed_isNotJudged() {
        put(Outcome.OK);
        history.destroyed("a", 4);
        history.read(seen(5));
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void staleRead_isNotExcusedByACopyThatIsDestroyedLater() {
        put(Outcome.OK);
        history.read(seen(5));
        history.destroyed("a", 7);
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I6 k: write #0");
    }

    @Test
    void staleRead_afterACopyWasRecovered_isJudged() {
        put(Outcome.OK);
        history.wiped("a", 5);
        history.restored("a", 10);
        history.read(seen(20));
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I6 k: write #0");
    }

    /** A node that lost its copy refuses reads, so each node that answers had a copy. */
    @Test
    void staleRead_whileACopyIsGone_isJudged() {
        put(Outcome.OK);
        history.wiped("a", 5);
        history.read(seen(7));
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I6 k: write #0");
    }

    @Test
    void staleRead_afterAllCopiesWereGoneAtOnce_isNotJudged() {
        history.lostEveryCopy(put(Outcome.OK));
        history.wiped("a", 5);
        history.wiped("b", 6);
        history.restored("a", 10);
        history.restored("b", 11);
        history.read(seen(20));
        end(List.of());
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void acknowledgedWrite_copiesDestroyedInTurn_isLost() {
        history.lostEveryCopy(put(Outcome.OK));
        history.wiped("a", 5);
        history.restored("a", 10);
        history.wiped("b", 11);
        history.restored("b", 15);
        end(List.of());
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith("I1 k: write #0");
    }

    /** Anti-entropy does not restore a fallback's copy. */
    @Test
    void acknowledgedWrite_onAFallback_lostWithBothCopies_isNotChecked() {
        put(Outcome.OK).acknowledgedBy(List.of("a"), 3);
        history.wiped("a", 5);
        history.restored("a", 10);
        history.wiped("d", 11);
        history.lostEveryCopy(history.writes().get(0));
        history.restored("d", 15);
        end(List.of());
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void valueBesideADeleteThatIsPerhapsCovered_isFine() {
        put(Outcome.OK);
        delete(Outcome.UNKNOWN, 0);
        ReadEvent read = seen(5, 0);
        read.perhaps().add(1);
        history.read(read);
        end(List.of(0));
        assertThat(HistoryChecker.check(history)).isEmpty();
    }

    @Test
    void deletedValue_readBesideTheDelete_isFound() {
        put(Outcome.OK);
        delete(Outcome.OK, 0);
        ReadEvent read = seen(5, 0);
        read.deletes().add(1);
        history.read(read);
        end(List.of(), 1);
        assertThat(HistoryChecker.check(history))
                .singleElement()
                .asString()
                .startsWith("I3 k: value #0 stands beside #1");
    }

    @Test
    void unknownThenOk_isOk_andNeverBecomesUnknownAgain() {
        WriteEvent write = put(Outcome.UNKNOWN);
        write.answered(Outcome.NOT_APPLIED, 5, "");
        assertThat(write.outcome()).isEqualTo(Outcome.UNKNOWN);
        write.answered(Outcome.OK, 6, "");
        assertThat(write.outcome()).isEqualTo(Outcome.OK);
        assertThat(write.okNanos()).isEqualTo(6);
    }

    @Test
    void timeline_listsTheEventsOfAKeyInOrder() {
        history.happened(2_000_000, "-- crash (b)");
        put(Outcome.OK);
        history.begin("k", true, "c2", 3_000_000, new TreeSet<>(List.of(0)))
                .answered(Outcome.UNKNOWN, 1_003_000_000, "a said UNKNOWN");
        history.read(seen(1_500_000, 0));
        end(List.of(0));
        assertThat(Timeline.of(history, "k")).isEqualTo("""
            timeline of k
                    0 ms  c1 puts #0, having seen nothing: OK (at 0 ms )
                    1 ms  c1 read [0] (at 1 ms)
                    2 ms  -- crash (b)
                    3 ms  c2 deletes #1, having seen [0]: UNKNOWN (at 1003 ms a said UNKNOWN)
              in the end: [0]
            """);
    }
}
