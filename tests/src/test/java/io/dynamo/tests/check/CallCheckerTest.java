package io.dynamo.tests.check;

import static io.dynamo.tests.check.CallEvent.Consistency.CONVERGED;
import static io.dynamo.tests.check.CallEvent.Consistency.MAJORITY;
import static io.dynamo.tests.check.CallEvent.Consistency.ONE_PRIMARY;
import static io.dynamo.tests.check.CallEvent.Consistency.SLOPPY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.check.CallChecker.DataLoss;
import io.dynamo.tests.check.CallEvent.Consistency;
import io.dynamo.tests.check.CallEvent.Content;
import io.dynamo.tests.check.WriteEvent.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the checker of an application's calls on hand-made histories. Each begins with one acknowledged add. */
class CallCheckerTest implements CallChecker.Evidence {

    private static final long ADD = 2;
    private static final Content ADDED = new Content(0, 1, 0);

    private final Exemptions exemptions = new Exemptions();
    private CallChecker checker = new CallChecker("k", false, this, exemptions);
    private final List<DataLoss> losses = new ArrayList<>();
    private long expired;
    private boolean isOutlived;
    private boolean hasOneLifetime;
    private long expiredNanos;
    // The marks of the only version that is live on the slowest clock.
    private long liveOnSlowestClock;
    private long nowNanos;

    @BeforeEach
    void add() {
        call(MAJORITY, 0).writes(ADD, 0).returned(ADDED);
    }

    @Test
    void writeMissingFromAReadThatMustSeeIt_isFound() {
        call(SLOPPY, ADD).returned(Content.NONE);
        call(ONE_PRIMARY, ADD).returned(Content.NONE);
        call(MAJORITY, 0).returned(Content.NONE);
        call(CONVERGED, 0).returned(Content.NONE);
        assertViolations("I6", "I6", "I1");
        assertThat(exemptions.counts()).isEqualTo(Map.of(Exemption.QUORUMS_DO_NOT_OVERLAP, 1));
    }

    @Test
    void lostWriteThatIsOnASnapshot_isFound() {
        losses.add(new DataLoss(nowNanos, ADD, 0, true, ADD));
        call(CONVERGED, 0).returned(Content.NONE);
        assertViolations("I1");
    }

    @Test
    void lostWriteThatIsOnNoDisk_isExempt() {
        losses.add(new DataLoss(nowNanos, 0, 0, true, 0));
        call(CONVERGED, 0).returned(Content.NONE);
        assertViolations();
        assertThat(exemptions.counts()).containsOnlyKeys(Exemption.ALL_COPIES_DESTROYED);
    }

    @Test
    void deleteThatLeavesAWriteOfAllPrimaries_isFound() {
        call(ONE_PRIMARY, ADD).writes(0, CallEvent.ADDS);
        call(CONVERGED, 0).returned(ADDED);
        assertViolations("I5");
    }

    @Test
    void deleteThatLeavesAWriteThatAPrimaryLacked_isExemptUnlessQuorumsOverlap() {
        call(ONE_PRIMARY, 0).writes(0, CallEvent.ADDS);
        call(MAJORITY, 0).writes(0, CallEvent.ADDS);
        call(CONVERGED, 0).returned(ADDED);
        assertViolations("I5");
        assertThat(exemptions.counts()).isEqualTo(Map.of(Exemption.UNSEEN_BY_DELETE, 1));
    }

    @ParameterizedTest
    @CsvSource({"2, 2, true, true, 1", "1, 2, true, true, 0", "2, 2, false, true, 0", "2, 2, true, false, 0"})
    void staleRead_isExemptOnlyWithSmallQuorumsOrAFallback(
            int r, int w, boolean primariesWrote, boolean primariesRead, int violations) {
        CallEvent write = call(SLOPPY, 0).writes(8, 0);
        CallEvent read = call(SLOPPY, 0).returned(ADDED);
        if (primariesWrote) {
            write.answeredByPrimaries(3, r, w);
        }
        if (primariesRead) {
            read.answeredByPrimaries(3, r, w);
        }
        assertThat(checker.check()).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 1", "true, false, 0", "false, true, 0"})
    void staleRead_thatCouldAskTheHolders_isFoundOnceTheyAreReported(
            boolean asksHolders, boolean isReported, int violations) {
        nowNanos += isReported ? History.REPORT_NANOS : 0;
        CallEvent read = call(ONE_PRIMARY, 0).returned(Content.NONE);
        if (asksHolders) {
            read.askedHolders();
        }
        assertThat(checker.check()).hasSize(violations);
    }

    @Test
    void deleteThatLeavesAWriteOfReachableHolders_isFound() {
        nowNanos += History.REPORT_NANOS;
        call(ONE_PRIMARY, 0).writes(0, CallEvent.ADDS).askedHolders();
        call(CONVERGED, 0).returned(ADDED);
        assertViolations("I5");
    }

    @ParameterizedTest
    @CsvSource({"true, ONE_PRIMARY, 1", "true, SLOPPY, 0", "false, ONE_PRIMARY, 0"})
    void readOfAPrimary_mustSeeADeleteThatAwaitedAllPrimaries(boolean awaitsAll, Consistency ofRead, int violations) {
        CallEvent delete = call(ONE_PRIMARY, ADD).writes(0, CallEvent.ADDS);
        if (awaitsAll) {
            delete.awaitedAllPrimaries();
        }
        call(ofRead, 0).returned(ADDED);
        assertThat(checker.check()).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 0", "true, false, 1", "false, true, 1"})
    void deletedAdd_returnsOnlyIfALongerLivedSiblingOutlastsTheDelete(
            boolean followsDelete, boolean hasLongerLivedSibling, int violations) {
        expired = 8;
        isOutlived = hasLongerLivedSibling;
        call(MAJORITY, 0).writes(followsDelete ? 0 : expired, 0);
        call(MAJORITY, 0).writes(0, CallEvent.ADDS);
        call(MAJORITY, 0).writes(followsDelete ? expired : 0, 0);
        call(CONVERGED, 0).returned(ADDED);
        assertThat(checker.check()).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"true, true, true, 0", "false, true, true, 1", "true, false, true, 1", "true, true, false, 1"})
    void expiredAdd_outlivesADelete_onlyIfAnUpdateHasCreatedItsKeyAgain(
            boolean isCreatedAgain, boolean hadExpired, boolean isExtended, int violations) {
        CallEvent renewal = call(SLOPPY, 0).writes(8, 0).returned(new Content(0, 5, 0));
        expired = ADD;
        expiredNanos = hadExpired ? nowNanos : Long.MAX_VALUE;
        isOutlived = isExtended;
        if (isCreatedAgain) {
            call(SLOPPY, 0).writes(32, 0).returned(new Content(0, 16, 0));
        }
        delete();
        renewal.ended(Outcome.OK, nowNanos);
        call(CONVERGED, 0).returned(new Content(0, 5, 0));
        assertThat(checker.check()).filteredOn(text -> text.startsWith("I5")).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 5, 0", "false, true, 5, 1", "true, false, 5, 1", "true, true, 1, 1"})
    void watch_showsAnExpiredAddAgain_onlyWithAnUpdateAndWhileClocksDisagree(
            boolean hadExpired, boolean isClockBehind, long last, int violations) {
        call(SLOPPY, 0).writes(8, 0).returned(new Content(0, 5, 0));
        delete();
        List.of(ADDED, Content.NONE).forEach(content -> checker.notified("watch", content, ++nowNanos));
        expired = ADD;
        expiredNanos = hadExpired ? nowNanos : nowNanos + 1;
        liveOnSlowestClock = isClockBehind ? expired : 0;
        checker.notified("watch", new Content(0, last, 0), ++nowNanos);
        assertThat(checker.check()).hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void put_clearsTheAddThatARenewalHasFound_onlyIfTheKeyHadExpired(boolean hadExpired, int violations) {
        CallEvent renewal = call(SLOPPY, 0).writes(8, 0).returned(new Content(0, 5, 0));
        expired = ADD;
        expiredNanos = hadExpired ? nowNanos : Long.MAX_VALUE;
        call(SLOPPY, 0).writes(16, CallEvent.ITEMS);
        renewal.ended(Outcome.OK, nowNanos);
        call(CONVERGED, 0).returned(new Content(16, 4, 0));
        assertThat(checker.check())
                .filteredOn(text -> text.contains("lacks a part"))
                .hasSize(violations);
    }

    /** The history of seed 1600149 of the profile swarm. */
    @ParameterizedTest
    @CsvSource({
        "increment, true, 2, 5, 0",
        "failed add, true, 2, 5, 0",
        "add that found nothing, true, 2, 5, 1",
        "increment, false, 2, 5, 1", // the counter vanished before its expiry
        "increment, true, 0, 5, 1", // it has expired on all clocks
        "increment, true, 10, 5, 1", // it has expired on all clocks, and the increment has revived it
        "increment, true, 2, 1, 1" // it returns without the increment
    })
    void watch_showsAnExpiredAddAgain_withAnUpdateWithoutAResult_onlyWhileClocksDisagree(
            String kind, boolean hadExpired, long live, long last, int violations) {
        List.of(ADDED, Content.NONE).forEach(content -> checker.notified("watch", content, ++nowNanos));
        expired = ADD;
        expiredNanos = hadExpired ? nowNanos : nowNanos + 1;
        liveOnSlowestClock = live;
        CallEvent update = call(SLOPPY, 0).writes(8, 0);
        switch (kind) {
            case "failed add" -> update.ended(Outcome.UNKNOWN, nowNanos);
            case "add that found nothing" -> update.returned(new Content(0, 4, 0));
            default -> {}
        }
        checker.notified("watch", new Content(0, last, 0), ++nowNanos);
        assertThat(checker.check())
                .filteredOn(text -> text.contains("shows again"))
                .hasSize(violations);
    }

    @ParameterizedTest
    @CsvSource({"52, true, true, 0", "48, true, true, 1", "4, true, true, 1", "52, false, true, 1", "52, true, false, 1"
    })
    void itemThatAPutRemoved_returnsOnlyInAnExpiredUpdateThatACreationExtends(
            long expiredMarks, boolean isExtended, boolean isCreation, int violations) {
        createRecord();
        call(MAJORITY, 0).writes(4, CallEvent.ITEMS);
        call(SLOPPY, 0).writes(48, 0).returned(record(17));
        expired = expiredMarks;
        expiredNanos = nowNanos + 1;
        isOutlived = isExtended;
        hasOneLifetime = true;
        call(SLOPPY, 0).writes(192, 0).returned(record(isCreation ? 64 : 81));
        call(CONVERGED, 0).returned(record(81));
        assertThat(checker.check()).filteredOn(text -> text.startsWith("I5")).hasSize(violations);
    }

    @Test
    void itemThatAPutFoundExpired_mustNotStayInARenewal() {
        createRecord();
        CallEvent renewal = call(SLOPPY, 0).writes(12, 0).returned(record(5));
        call(ONE_PRIMARY, 3).writes(16, CallEvent.ITEMS);
        expired = 1;
        expiredNanos = nowNanos;
        isOutlived = true;
        renewal.ended(Outcome.OK, nowNanos);
        call(CONVERGED, 0).returned(new Content(21, 5, CallChecker.BALANCE + 5));
        assertThat(checker.check()).anyMatch(text -> text.startsWith("I5") && text.endsWith("[item 0]"));
    }

    @ParameterizedTest
    @CsvSource({"true, true, 4, 0", "false, true, 4, 1", "true, false, 4, 1", "true, true, 0, 1", "true, true, 5, 1"})
    void watch_showsAnExpiredRecordAgain_onlyWithWhatAPutKeepsAndWhileClocksDisagree(
            boolean hadExpired, boolean isClockBehind, long items, int violations) {
        createRecord();
        call(SLOPPY, 0).writes(4, CallEvent.ITEMS);
        List.of(record(1), Content.NONE).forEach(content -> checker.notified("watch", content, ++nowNanos));
        expired = 3;
        expiredNanos = hadExpired ? nowNanos : nowNanos + 1;
        liveOnSlowestClock = isClockBehind ? expired : 0;
        checker.notified("watch", new Content(items, 1, 0), ++nowNanos);
        assertThat(checker.check())
                .filteredOn(text -> text.contains("shows again"))
                .hasSize(violations);
    }

    @Test
    void putsThatDoubleTheBalanceOrEraseAnUnknownField_areFound() {
        createRecord();
        call(ONE_PRIMARY, 0).writes(4, CallEvent.ITEMS);
        call(ONE_PRIMARY, 0).writes(16, CallEvent.ITEMS);
        call(CONVERGED, 0).returned(new Content(20, 1, CallChecker.BALANCE));
        call(CONVERGED, 0).returned(new Content(20, 1, 2 * CallChecker.BALANCE));
        call(CONVERGED, 0).returned(new Content(20, 1, 0));
        call(CONVERGED, 0).returned(new Content(20, 0, CallChecker.BALANCE));
        assertViolations("I3", "I3", "I1");
    }

    @Test
    void addThatHasMissedADelete_mustStayInACounter() {
        delete();
        call(SLOPPY, 0).writes(8, 0).returned(new Content(0, 5, 0));
        call(CONVERGED, 0).returned(Content.NONE);
        assertViolations("I1");
    }

    @Test
    void editsThatHaveMissedADelete_mayBeGone() {
        createRecord();
        delete();
        call(SLOPPY, 0).writes(12, 0).returned(record(5));
        call(CONVERGED, 0).returned(Content.NONE);
        assertViolations();
    }

    @Test
    void putThatHasMissedAnEarlierDelete_mustStay() {
        createRecord();
        delete();
        call(ONE_PRIMARY, 0).writes(4, CallEvent.ITEMS);
        call(CONVERGED, 0).returned(Content.NONE);

        assertViolations("I1");
    }

    @ParameterizedTest
    @CsvSource({"true, ONE_PRIMARY, 0, 0", "true, ONE_PRIMARY, 3, 1", "true, MAJORITY, 0, 1", "false, ONE_PRIMARY, 0, 1"
    })
    void deletedField_returnsOnlyWithALaterPutThatHasMissedItAndTheDelete(
            boolean isLater, Consistency ofPut, long onAllPrimaries, int violations) {
        createRecord();
        if (isLater) {
            delete();
        }
        call(ofPut, onAllPrimaries).writes(4, CallEvent.ITEMS);
        if (!isLater) {
            delete();
        }
        call(CONVERGED, 0).returned(new Content(4, 1, CallChecker.BALANCE));

        assertThat(checker.check()).hasSize(violations);
    }

    @Test
    void creationAfterADelete_andItsEdit_mustStay() {
        createRecord();
        delete();
        call(MAJORITY, 0).writes(4, CallEvent.ITEMS);
        call(SLOPPY, 0).writes(48, 0).returned(new Content(20, 16, CallChecker.BALANCE + 16));
        call(SLOPPY, 0).writes(192, 0).returned(record(64));
        call(CONVERGED, 0).returned(Content.NONE);
        assertViolations("I1", "I1", "I1", "I1", "I1");
    }

    @ParameterizedTest
    @CsvSource({"20, 0", "4, 2", "21, 2"})
    void watch_showsAnEditAgain_onlyWithANewCreation(long last, int violations) {
        createRecord();
        delete();
        call(SLOPPY, 0).writes(12, 0).returned(record(5));
        call(SLOPPY, 0).writes(48, 0).returned(record(16));
        List.of(record(5), Content.NONE, record(last)).forEach(each -> checker.notified("watch", each, ++nowNanos));
        assertThat(checker.check()).hasSize(violations);
    }

    @Test
    void expiry_explainsAMissingKey_butNoMissingPart() {
        expired = ADD;
        call(MAJORITY, 0).returned(Content.NONE);
        call(SLOPPY, 0).writes(8, 0).returned(new Content(0, 5, 0));
        call(CONVERGED, 0).returned(new Content(0, 4, 0));
        assertViolations("I1");
    }

    @Test
    void doubledRefusedOrUnwrittenAdd_isFound() {
        call(SLOPPY, 0).writes(8, 0).ended(Outcome.NOT_APPLIED, nowNanos);
        List.of(2, 4, 16).forEach(sum -> call(SLOPPY, 0).returned(new Content(0, sum, 0)));
        assertViolations("I3", "I8", "I2");
    }

    @Test
    void watchThatGoesBack_isFound() {
        List.of(ADDED, Content.NONE, ADDED).forEach(content -> checker.notified("watch", content, ++nowNanos));
        assertViolations("BACK", "BACK");
    }

    @Test
    void editOfADeletedRecord_thatANewRecordInherits_isFound() {
        createRecord();
        call(SLOPPY, 0).writes(12, 0).returned(record(5));
        delete();
        call(MAJORITY, 0).writes(48, 0).returned(record(16));
        call(CONVERGED, 0).returned(record(20));
        assertViolations("I5", "I5");
    }

    /** Begins the history again, with the update that creates a record. */
    private void createRecord() {
        checker = new CallChecker("k", true, this, exemptions);
        call(MAJORITY, 0).writes(3, 0).returned(record(1));
    }

    private static Content record(long updates) {
        return new Content(updates, updates, updates);
    }

    private void delete() {
        call(MAJORITY, 0).writes(0, CallEvent.ITEMS | CallEvent.ADDS);
    }

    private CallEvent call(Consistency consistency, long onAllPrimaries) {
        return checker.add(new CallEvent("call", consistency, ++nowNanos, onAllPrimaries))
                .ended(Outcome.OK, ++nowNanos);
    }

    private void assertViolations(String... invariants) {
        assertThat(checker.check()).map(violation -> violation.split(" ")[0]).containsExactly(invariants);
    }

    @Override
    public boolean hadExpired(long marks, long nanos) {
        return (marks & expired) != 0 && nanos >= expiredNanos;
    }

    @Override
    public boolean hadExpiredWithout(long marks, long removed, long nanos) {
        return isOutlived && !hasOneLifetime && hadExpired(marks & ~removed, nanos);
    }

    @Override
    public boolean mayBeExtended(long mark, long nanos) {
        return isOutlived && hadExpired(mark, nanos);
    }

    @Override
    public boolean wasLiveOnSomeClock(long mark, long news, long notifiedNanos) {
        return (liveOnSlowestClock & mark) != 0 && (liveOnSlowestClock & news) == 0;
    }

    @Override
    public long skewNanosMax() {
        return 0;
    }

    @Override
    public boolean wasExecutedTwice(long mark) {
        return false;
    }

    @Override
    public List<DataLoss> lossesSince(long nanos) {
        return losses;
    }
}
