package io.dynamo.tests.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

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
 * <p>It also gives each fault to all primaries of a key, and to all nodes. {@link SharedFaultCell} states that law.
 *
 * <p>The counts of the whole run, including the time before detection and after the faults, are kept in a golden file.
 * A change that makes any cell worse therefore shows in its diff. {@code -Dgolden.write=true} runs all cells and
 * rewrites the file. {@code -Dfault.cells=REGEX} selects cells and prints them; with {@code -Dfault.seed=N} they run on
 * other seeds, and only the law is checked.
 */
@Tag("deep")
@Tag("nightly")
class FaultMatrixSimTest {
    private static final String LEGEND = """
            # Written by FaultMatrixSimTest. Each line is one run: the faults last 26 s, and the calls go on for 3 s more.
            # calls, failed, slow: calls through healthy nodes; a slow one took over 500 ms.
            # stale: reads through any node that missed the last write of their region.
            # messages: requests and responses between nodes per call, including those of background work.
            """;
    private static final String SHARED_LEGEND = """
            # Written by FaultMatrixSimTest. Each line is one run: the fault lasts 20 s, and the calls go on until 10 s after the recovery.
            # calls, failed: calls through any node. stale: reads that missed the last write of their region.
            # missing: reads that found no value. recovery: seconds from the end of the fault until all nodes are ready.
            """;

    /** One run of the matrix. Its {@code toString} names it. */
    interface Cell {
        Result run();
    }

    /** The line of the golden file, and the calls that have broken the law. */
    record Result(String line, List<String> violations) {}

    @Test
    void faultsInPairs_keepTheLaw_andTheirRecordedCounts() throws IOException {
        check(FaultMatrixCell.all(), Tier.size(118, 1), "fault-matrix.txt", LEGEND + FaultMatrixCell.HEADER);
    }

    @Test
    void sharedFaults_keepTheLaw_andTheirRecordedCounts() throws IOException {
        check(SharedFaultCell.all(), Tier.size(114, 1), "shared-faults.txt", SHARED_LEGEND + SharedFaultCell.HEADER);
    }

    private static void check(List<? extends Cell> all, int usualStep, String file, String header) throws IOException {
        Path golden = Path.of("src", "test", "resources", "golden", file);
        boolean isWriting = Boolean.getBoolean("golden.write");
        String selected = System.getProperty("fault.cells");
        int step = isWriting || selected != null ? 1 : usualStep;
        List<? extends Cell> cells = IntStream.range(0, all.size())
                .filter(index -> index % step == 0)
                .mapToObj(all::get)
                .filter(cell -> isWriting || selected == null || cell.toString().matches(".*(" + selected + ").*"))
                .toList();
        List<String> lines = new ArrayList<>();
        List<String> violations = new ArrayList<>();
        for (Cell cell : cells) {
            Result result = cell.run();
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
            Files.writeString(golden, header + "\n" + String.join("\n", lines) + "\n");
        }

        assumeFalse(lines.isEmpty(), "fault.cells selects no cell of " + file);
        assertThat(String.join("\n", violations)).isEmpty();
        if (Long.getLong("fault.seed") == null) {
            List<String> recorded = Files.readAllLines(golden);
            assertThat(lines.stream().filter(line -> !recorded.contains(line)))
                    .as("lines that differ from %s; if the change is intended, see the comment of this test", golden)
                    .isEmpty();
        }
    }
}
