package io.dynamo.tests.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.check.RecordChecker.Customer;
import io.dynamo.tests.check.RecordChecker.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the checker of records on a hand-made history: update 2 adds to a shelf while update 4 drops it. */
class RecordCheckerTest {
    private static final Customer CUSTOMER = new Customer("alice", 4);
    private static final Map<String, Set<Long>> SHELVES = Map.of("left", Set.of(2L), "right", Set.of(4L));

    private final List<String> violations = new ArrayList<>();
    private final RecordChecker checker = new RecordChecker(what -> violations.add(what.split(" ", 2)[0]));

    @BeforeEach
    void history() {
        checker.changed(new Update(1, 0, "left", List.of()));
        checker.changed(new Update(2, 1, "left", List.of()));
        checker.changed(new Update(4, 1, "right", List.of("left")));
        checker.read(7, CUSTOMER, SHELVES, 3);
        assertThat(violations).isEmpty();
    }

    @Test
    void missingOrOverwrittenNestedRecord_isFound() {
        checker.read(7, null, SHELVES, 3);
        checker.read(7, new Customer("alice", 1), SHELVES, 3);
        assertThat(violations).containsExactly("customer", "customer");
    }

    @Test
    void lostAdditionOrRemoval_isFound() {
        checker.read(7, CUSTOMER, Map.of("right", Set.of(4L)), 3);
        checker.read(7, CUSTOMER, Map.of("left", Set.of(1L, 2L), "right", Set.of(4L)), 3);
        assertThat(violations).containsExactly("shelves", "shelves");
    }

    @Test
    void equalInsertsThatCountOnce_areFound() {
        checker.read(7, CUSTOMER, SHELVES, 2);
        assertThat(violations).containsExactly("ratings");
    }
}
