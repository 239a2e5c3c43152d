package io.dynamo.json.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.IntBinaryOperator;
import org.junit.jupiter.api.Test;

class PositionTest {
    private static final int INSERTS = 2_000;

    @Test
    void insertsInTheMiddle_moveNoElement_andKeepPositionsShort() {
        assertThat(longestAfterInserts((size, _) -> size / 2)).isLessThan(70);
    }

    @Test
    void insertsBesideThePreviousOne_keepPositionsShort() {
        assertThat(longestAfterInserts((size, _) -> size - 1)).isLessThan(30);
        assertThat(longestAfterInserts((_, _) -> 1)).isLessThan(30);
    }

    @Test
    void insertsAnywhere_keepPositionsShort() {
        Random random = new Random(1);
        assertThat(longestAfterInserts((size, _) -> random.nextInt(size + 1))).isLessThan(50);
    }

    @Test
    void insertsOnARandomSideOfThePreviousOne_addLessThanACharacterEach() {
        Random random = new Random(1);
        assertThat(longestAfterInserts((_, previous) -> previous + random.nextInt(2)))
                .isLessThan(INSERTS * 3 / 4);
    }

    /** Returns the length of the longest position. The function gets the size of the list and the previous index. */
    private static int longestAfterInserts(IntBinaryOperator nextIndex) {
        List<Position> positions = new ArrayList<>(List.of(new Position(1), new Position(2)));
        int longest = 0;
        for (int i = 0, index = 1; i < INSERTS; i++) {
            index = nextIndex.applyAsInt(positions.size(), index);
            positions.add(index, null);
            Position[] next = Position.assign(positions, Collections.nCopies(positions.size(), "e" + i), 9);
            positions.set(index, next[index]);

            assertThat(Arrays.asList(next).equals(positions))
                    .as("insert %d moves no element", i)
                    .isTrue();
            assertThat(Position.parse(next[index].toString())).isEqualByComparingTo(next[index]);
            longest = Math.max(longest, next[index].toString().length());
        }
        assertThat(List.copyOf(new TreeSet<>(positions))).isEqualTo(positions);
        return longest;
    }
}
