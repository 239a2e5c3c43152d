package io.dynamo.json.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PositionTest {
    @Test
    void inserts_thatExhaustAGap_keepPositionsShort_andMoveOnlyTheirNeighbours() {
        List<Position> positions = new ArrayList<>(List.of(new Position(1), new Position(2)));
        int moved = 0;
        for (int i = 0; i < 600; i++) {
            positions.add(positions.size() / 2, null);
            List<Position> next =
                    List.of(Position.assign(positions, Collections.nCopies(positions.size(), "e" + i), 9));
            int middle = positions.indexOf(null);
            moved += next.get(middle - 1).equals(positions.get(middle - 1)) ? 0 : 1;

            assertThat(Position.parse(next.get(middle).toString())).isEqualByComparingTo(next.get(middle));
            assertThat(List.copyOf(new TreeSet<>(next))).isEqualTo(next);
            assertThat(next.get(0)).hasToString("@1");
            positions = new ArrayList<>(next);
        }
        assertThat(moved).isBetween(1, 30);
    }
}
