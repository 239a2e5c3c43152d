package io.dynamo.tests.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.check.ListChecker.Element;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the checker of lists on hand-made histories. Update 1 writes "a b c", and then updates 2 and 4 change it
 * concurrently. An element is written as {@code id:title:votes}.
 */
class ListCheckerTest {

    private final List<String> violations = new ArrayList<>();

    @ParameterizedTest
    @CsvSource(textBlock = """
            # ids, update 2,  update 4,  a right merge, a wrong merge, violation
            false, a b c x,   a b c y,   a b c y x,     a b c x,       lacks
            true,  a b c x,   a b c y,   a b c x y,     a b c y,       lacks
            true,  a b c x,   a b c x,   a b c x,       a b c x x,     repeats
            true,  b c a,     b c x a,   b c x a,       b c a x a,     repeats
            false, a c,       a b,       a,             a b,           shows
            true,  a b c,     a b c,     a b c,         a b c z,       shows
            false, b c,       b c a,     b c a,         b c,           lacks
            true,  b c,       b c a,     b c,           b c a,         shows
            true,  b c,       a:5 b c,   b c,           a:5 b c,       shows
            false, a x b c,   a b,       a x b,         a b x,         reorders
            true,  b c a,     a:5 b c,   b c a:5,       a:5 b c,       reorders
            true,  b c a,     a:5 b c,   b c a:5,       b c a,         misnames
            true,  a:0:2,     a:0:4,     a:0:6,         a:0:4,         miscounts
            true,  a:0:2,     a,         a:0:2,         a:0:4,         miscounts
            false, a x y,     a z,       a z x y,       a x z y,       interleaves
            """)
    void wrongMerge_isFound(boolean hasIds, String one, String other, String right, String wrong, String violation) {
        history(hasIds, one, other).read(7, list(right));
        assertViolations();

        history(hasIds, one, other).read(7, list(wrong));
        assertViolations(violation);
    }

    @Test
    void readersThatDisagreeOnConcurrentInserts_areFound() {
        ListChecker checker = history(false, "a x", "a y");

        checker.read(7, list("a x y"));
        checker.read(7, list("a y x"));

        assertViolations("reorders");
    }

    @Test
    void staleRead_isJudgedByTheUpdatesThatItContains() {
        ListChecker checker = history(true, "a b c x", "a b y");

        checker.read(0, List.of());
        checker.read(3, list("a b c x"));
        assertViolations();

        checker.read(3, list("a b x y"));
        assertViolations("shows", "lacks");
    }

    @Test
    void updateThatRunsAgain_countsWithItsLastRun() {
        ListChecker checker = history(true, "a x", "a y");
        checker.changed(4, 3, list("a x"), list("z a x"));

        checker.readBack(4, list("z a x"));
        checker.read(7, list("z a x"));
        assertViolations();

        checker.readBack(4, list("a y"));
        assertThat(violations).singleElement().asString().startsWith("is read back as");
    }

    @Test
    void recordThatWasCreatedAgain_hasTheInsertsOfLateUpdates_butNoDeletedElement() {
        ListChecker checker = history(true, "a b c x", "a:5 b c");

        checker.read(6, list("x"));
        assertViolations();

        checker.read(6, list("a:5"));
        checker.read(6, list("b x"));
        assertViolations("shows", "lacks", "shows");
    }

    private ListChecker history(boolean hasIds, String one, String other) {
        ListChecker checker = new ListChecker(hasIds, violations::add);
        checker.changed(1, 0, List.of(), list("a b c"));
        checker.changed(2, 1, list("a b c"), list(one));
        checker.changed(4, 1, list("a b c"), list(other));
        return checker;
    }

    private static List<Element> list(String text) {
        return Stream.of(text.split(" "))
                .map(element -> (element + ":0:0").split(":", -1))
                .map(parts -> new Element(parts[0], Integer.parseInt(parts[1]), Long.parseLong(parts[2])))
                .toList();
    }

    private void assertViolations(String... verbs) {
        assertThat(violations).map(violation -> violation.split(" ", 2)[0]).containsExactly(verbs);
    }
}
