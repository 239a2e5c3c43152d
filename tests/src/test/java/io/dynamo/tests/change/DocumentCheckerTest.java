package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.document.Document;
import io.dynamo.tests.change.DocumentChecker.Fate;
import io.dynamo.tests.change.DocumentChecker.Write;
import io.dynamo.tests.check.Exemptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Shows wrong documents to the {@link DocumentChecker}. */
class DocumentCheckerTest {
    private DocumentChecker checker = checker(false);

    private static DocumentChecker checker(boolean renews) {
        return new DocumentChecker("k", renews, () -> Duration.ZERO, Duration.ofSeconds(5), new Exemptions());
    }

    private void delete(Document seen) {
        Write delete = checker.begin("b");
        checker.read(delete, seen);
        checker.delete(delete);
        checker.end(delete, Fate.APPLIED);
    }

    private Document update(Document old, Fate fate) {
        Write write = checker.begin("a");
        checker.read(write, old);
        checker.end(write, fate);
        return checker.update(write, old);
    }

    private void assertRefused(Document document, String why) {
        assertThatThrownBy(() -> checker.checkComplete(document)).hasMessageContaining(why);
    }

    @Test
    void update_thatIsLostOrCountedTwice_isReported() {
        Document first = update(Document.EMPTY, Fate.APPLIED);
        Document second = update(first, Fate.APPLIED);
        checker.checkComplete(second);

        assertRefused(first, "lost");
        assertRefused(second.remove("/sums/0"), "the add of 0");
        assertRefused(second.remove("/set/0"), "the element of 0");
        assertRefused(second.add("/sums/0", 1), "twice");
        assertRefused(second.set("/last", "0"), "overwritten");
    }

    @Test
    void update_thatWasRefusedButIsRead_isReported() {
        assertRefused(update(Document.EMPTY, Fate.NOT_APPLIED), "refused");
    }

    @Test
    void deleteBesideAnEdit_mayTakeIt_butLeavesNoPartOfTheDocument() {
        Document first = update(Document.EMPTY, Fate.APPLIED);
        Document second = update(first, Fate.APPLIED);
        delete(first);
        checker.checkComplete(Document.EMPTY);

        assertRefused(second.remove("/set/0").remove("/sums/0").remove("/created"), "survived");
    }

    @Test
    void deleteBesideACreation_mustLeaveItAndItsEdits() {
        delete(update(Document.EMPTY, Fate.APPLIED));
        Document created = update(Document.EMPTY, Fate.APPLIED);
        checker.checkComplete(update(created, Fate.APPLIED));

        assertRefused(created, "lost");
        assertRefused(Document.EMPTY, "lost");
    }

    @Test
    void deleteBesideARenewal_mustTakeExactlyWhatItHasSeen() {
        checker = checker(true);
        Document first = update(Document.EMPTY, Fate.APPLIED);
        Document second = update(first, Fate.APPLIED);
        delete(first);
        checker.checkComplete(second.remove("/set/0").remove("/sums/0"));

        assertRefused(second, "but back");
        assertRefused(Document.EMPTY, "lost");
    }
}
