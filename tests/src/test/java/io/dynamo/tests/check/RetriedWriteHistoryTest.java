package io.dynamo.tests.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.dynamo.tests.check.History.LateRetry;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests when the checker lets a write that two coordinators executed stand beside its successors (ADR 0003, 0004). */
class RetriedWriteHistoryTest {

    private static final String OBSOLETE = "I3 k: value #0 stands beside #2";
    private static final Duration RETENTION = Duration.ofSeconds(10);
    private static final Duration TOO_OLD = RETENTION.multipliedBy(2).plusMillis(1);
    private static final LateRetry FORGOTTEN = new LateRetry(true, TOO_OLD, true);

    private final History history = new History();
    private final ReadEvent firstAndLast = new ReadEvent(
            "k", List.of(0, 2), new TreeSet<>(), new TreeSet<>(), 5, 6, "client", List.of("a"), new TreeSet<>());

    @BeforeEach
    void threeWritesInARow_andARead() {
        history.promise("k", new History.Rules(3, 1, 1, false, List.of("a", "b", "c")));
        history.writeIdRetention(RETENTION);
        history.begin("k", false, "client", 0, new TreeSet<>());
        history.begin("k", false, "client", 1, new TreeSet<>(List.of(0)));
        history.begin("k", false, "client", 2, new TreeSet<>(List.of(1)));
        history.read(firstAndLast);
    }

    @Test
    void value_whoseRetryWasReplaced_mustNeverBeRead() {
        history.executedTwice(0, new TreeSet<>(List.of(1)));
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith(OBSOLETE);
    }

    @Test
    void value_withOnlyItsFirstAttemptReplaced_mayBeRead_butMustNotStay() {
        history.executedTwice(0, new TreeSet<>());
        assertThat(HistoryChecker.check(history)).isEmpty();
        history.end(firstAndLast);
        assertThat(HistoryChecker.check(history)).singleElement().asString().startsWith(OBSOLETE);
    }

    @Test
    void value_whoseWriteIdWasForgotten_mayStay() {
        history.executedTwice(0, new TreeSet<>());

        assertThat(violationsInTheEnd(FORGOTTEN, new LateRetry(false, RETENTION, true)))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("remembered")
    void value_whoseWriteIdAReplicaMustRemember_mustNotStay(List<LateRetry> retries) {
        history.executedTwice(0, new TreeSet<>());

        assertThat(violationsInTheEnd(retries.toArray(LateRetry[]::new)))
                .singleElement()
                .asString()
                .startsWith(OBSOLETE);
    }

    static List<Named<List<LateRetry>>> remembered() {
        return List.of(
                named("only twice the retention", List.of(new LateRetry(true, RETENTION.multipliedBy(2), true))),
                named("no restart", List.of(new LateRetry(true, TOO_OLD, false))),
                named("another replica has not restarted", List.of(FORGOTTEN, new LateRetry(false, TOO_OLD, false))),
                named(
                        "late only at another replica",
                        List.of(new LateRetry(true, RETENTION, true), new LateRetry(false, TOO_OLD, true))));
    }

    @Test
    void value_thatOnlyOneCoordinatorExecuted_mustNotStay() {
        assertThat(violationsInTheEnd(FORGOTTEN)).singleElement().asString().startsWith(OBSOLETE);
    }

    @Test
    void value_whoseRetryWasReplaced_mustNotStay_evenIfItsWriteIdWasForgotten() {
        history.executedTwice(0, new TreeSet<>(List.of(1)));

        assertThat(violationsInTheEnd(FORGOTTEN)).singleElement().asString().startsWith(OBSOLETE);
    }

    @Test
    void forgottenWriteId_ofAnotherWrite_excusesNothing() {
        history.executedTwice(0, new TreeSet<>());
        history.executedTwice(1, new TreeSet<>());
        history.storedLate(1, FORGOTTEN);

        assertThat(violationsInTheEnd()).singleElement().asString().startsWith(OBSOLETE);
    }

    private List<String> violationsInTheEnd(LateRetry... ofFirstWrite) {
        List.of(ofFirstWrite).forEach(retry -> history.storedLate(0, retry));
        history.end(firstAndLast);
        return HistoryChecker.check(history).stream()
                .filter(violation -> violation.endsWith("in the end"))
                .toList();
    }
}
