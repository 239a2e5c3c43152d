package io.dynamo.testkit.antientropy;

import static io.dynamo.testkit.handoff.HintsTest.bytes;
import static io.dynamo.testkit.handoff.HintsTest.write;

import io.dynamo.core.antientropy.ExchangeResult;
import io.dynamo.core.antientropy.ExchangeResult.State;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.testkit.scripted.TestCluster;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the messages of an anti-entropy exchange (Dynamo §4.7) between two owners of n records, of which one lacks
 * d. Run it as docs/performance.md says. It prints a line of CSV for each n and d.
 */
final class ExchangeFigures {

    private static final int PARTITIONS = 16;
    private static final int[] DIFFERENCES = {0, 1, 10, 100, 1_000, 10_000};

    private final TestCluster cluster = TestCluster.of(2, "cluster.partitions", "" + PARTITIONS, "quorum.n", "2");
    private final PrintStream out;
    private int written;

    private ExchangeFigures(PrintStream out) {
        this.out = out;
    }

    /**
     * Measures.
     *
     * @param args how many records, once or more
     */
    public static void main(String[] args) {
        System.out.println("size,records that differ,digests sent,records sent,messages sent");
        for (String n : args) {
            new ExchangeFigures(System.out).measure(Integer.parseInt(n));
        }
    }

    private void measure(int n) {
        while (written < n) {
            VersionSet set = write(++written, "x");
            give("a", set);
            give("b", set);
            cluster.network.forget();
        }
        // Trees are built by the first comparison, and say nothing yet.
        compareAll();
        for (int d : DIFFERENCES) {
            if (d > n / 10) {
                break;
            }
            for (int i = 0; i < d; i++) {
                give("a", write(++written, "x"));
            }
            cluster.network.forget();
            measure(n, d);
        }
    }

    private void measure(int n, int d) {
        List<ExchangeResult> results = compareAll();
        long digests = results.stream().mapToLong(ExchangeResult::hashes).sum();
        long records = results.stream().mapToLong(ExchangeResult::repaired).sum();
        if (records != d) {
            throw new IllegalStateException(records + " records were brought up to date; there were " + d);
        }
        out.println(n + " records," + d + "," + digests + "," + records + ","
                + cluster.network.sent(Message.class).size());
    }

    /** One pass over all partitions. */
    private List<ExchangeResult> compareAll() {
        List<ExchangeResult> results = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            ExchangeResult result;
            do {
                result = compare(partition);
                results.add(result);
            } while (result.state() == State.BUSY || result.state() == State.PARTIAL);
        }
        return results;
    }

    private ExchangeResult compare(int partition) {
        List<ExchangeResult> results = new ArrayList<>();
        cluster.core("a").compareNow(partition, results::add);
        cluster.time.runUntil(() -> !results.isEmpty(), Duration.ofMinutes(10));
        cluster.time.run(Duration.ofMillis(10));
        return results.get(0);
    }

    private void give(String id, VersionSet set) {
        String other = id.equals("a") ? "b" : "a";
        cluster.tell(other, id, new PutReplicaRequest("notes", bytes("key" + written), set, false));
    }
}
