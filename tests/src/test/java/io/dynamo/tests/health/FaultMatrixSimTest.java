package io.dynamo.tests.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs each {@link Layout} with each {@link SingleFault}, and with each pair of them on two replicas of a key.
 *
 * <p>The law: once the faults have been detected, and R and W healthy nodes can reach each other, calls through them
 * succeed. A read sees the writes that its region has acknowledged since then, and asks at most 2N nodes.
 *
 * <p>The counts of the whole run, including the time before detection and after the faults, are kept in a golden file.
 * A change that makes any cell worse therefore shows in its diff. {@code -Dgolden.write=true} runs all cells and
 * rewrites the file. {@code -Dfault.cells=REGEX} selects cells and prints them; with {@code -Dfault.seed=N} they run on
 * other seeds, and only the law is checked.
 */
@Tag("deep")
@Tag("nightly")
class FaultMatrixSimTest {
    private static final Path GOLDEN = Path.of("src", "test", "resources", "golden", "fault-matrix.txt");
    private static final String LEGEND = """
            # Written by FaultMatrixSimTest. Each line is one run: the faults last 26 s, and the calls go on for 3 s more.
            # calls, failed, slow: calls through healthy nodes; a slow one took over 500 ms.
            # stale: reads through any node that missed the last write of their region.
            # messages: requests and responses between nodes per call, including those of background work.
            """;

    @Test
    void faultsInPairs_keepTheLaw_andTheirRecordedCounts() throws IOException {
        boolean isWriting = Boolean.getBoolean("golden.write");
        String selected = System.getProperty("fault.cells");
        List<FaultMatrixCell> all = FaultMatrixCell.all();
        int step = isWriting || selected != null ? 1 : Tier.size(94, 1);
        List<FaultMatrixCell> cells = IntStream.range(0, all.size())
                .filter(index -> index % step == 0)
                .mapToObj(all::get)
                .filter(cell -> isWriting || selected == null || cell.toString().matches(".*(" + selected + ").*"))
                .toList();
        List<String> lines = new ArrayList<>();
        List<String> violations = new ArrayList<>();
        for (FaultMatrixCell cell : cells) {
            FaultMatrixCell.Result result = cell.run();
            lines.add(result.line());
            result.violations().stream()
                    .limit(1)
                    .forEach(first ->
                            violations.add(cell + " " + result.violations().size() + " times, first " + first));
            if (selected != null) {
                System.out.println(result.line());
            }
        }
        if (isWriting) {
            Files.writeString(GOLDEN, LEGEND + FaultMatrixCell.HEADER + "\n" + String.join("\n", lines) + "\n");
        }

        assertThat(lines).isNotEmpty();
        assertThat(String.join("\n", violations)).isEmpty();
        if (Long.getLong("fault.seed") == null) {
            List<String> recorded = Files.readAllLines(GOLDEN);
            assertThat(lines.stream().filter(line -> !recorded.contains(line)))
                    .as("lines that differ from %s; if the change is intended, see the comment of this test", GOLDEN)
                    .isEmpty();
        }
    }
}
