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
    private final DocumentChecker checker =
            new DocumentChecker("k", () -> Duration.ZERO, Duration.ofSeconds(5), new Exemptions());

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
    void deleteBesideAnUpdate_mustTakeExactlyWhatItHasSeen() {
        Document first = update(Document.EMPTY, Fate.APPLIED);
        Document second = update(first, Fate.APPLIED);
        Write delete = checker.begin("b");
        checker.read(delete, first);
        checker.delete(delete);
        checker.end(delete, Fate.APPLIED);
        checker.checkComplete(second.remove("/set/0").remove("/sums/0"));

        assertRefused(second, "but back");
        assertRefused(Document.EMPTY, "lost");
    }
}
