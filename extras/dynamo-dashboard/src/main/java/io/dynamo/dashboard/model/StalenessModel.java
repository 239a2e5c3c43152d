package io.dynamo.dashboard.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Predicts, for each R and W, the latency and how often a read misses the write just before it: probabilistically
 * bounded staleness (Bailis et al., VLDB 2012). It simulates requests with measured message latencies.
 */
final class StalenessModel {

    /**
     * Measured latencies in microseconds: of a write and its acknowledgement, and of a read and its answer. No list is
     * empty.
     */
    record Legs(List<Long> write, List<Long> ack, List<Long> read, List<Long> answer) {}

    /**
     * The forecast for one setting.
     *
     * @param stale the share of reads that miss the preceding write
     */
    record Forecast(int n, int r, int w, double stale, Latency readMicros, Latency writeMicros) {}

    /** One replica in one simulated request. */
    private record Copy(long writtenAt, long ackedAt, long askedAt, long answeredAt) {}

    private final Legs legs;
    private final Random random;

    StalenessModel(Legs legs, Random random) {
        this.legs = legs;
        this.random = random;
    }

    /** Returns the forecast of every setting of N replicas. */
    List<Forecast> forecast(int n, int plays) {
        int[][] stale = new int[n + 1][n + 1];
        long[][] reads = new long[n][plays];
        long[][] writes = new long[n][plays];
        for (int play = 0; play < plays; play++) {
            List<Copy> copies = IntStream.range(0, n).mapToObj(i -> copy()).toList();
            long[] acks = copies.stream().mapToLong(Copy::ackedAt).sorted().toArray();
            List<Copy> answers = copies.stream()
                    .sorted(Comparator.comparingLong(Copy::answeredAt))
                    .toList();
            for (int i = 0; i < n; i++) {
                writes[i][play] = acks[i];
                reads[i][play] = answers.get(i).answeredAt();
            }
            for (int w = 1; w <= n; w++) {
                for (int r = 1; r <= n; r++) {
                    stale[r][w] += isStale(answers.subList(0, r), acks[w - 1]) ? 1 : 0;
                }
            }
        }
        List<Forecast> forecasts = new ArrayList<>();
        Arrays.stream(reads).forEach(Arrays::sort);
        Arrays.stream(writes).forEach(Arrays::sort);
        for (int r = 1; r <= n; r++) {
            for (int w = 1; w <= n; w++) {
                double share = (double) stale[r][w] / plays;
                forecasts.add(
                        new Forecast(n, r, w, share, Latency.ofSorted(reads[r - 1]), Latency.ofSorted(writes[w - 1])));
            }
        }
        return forecasts;
    }

    /**
     * Returns whether all these replicas were asked before the write reached them. The read starts at the
     * acknowledgement.
     */
    private static boolean isStale(List<Copy> asked, long readBegan) {
        return asked.stream().allMatch(copy -> copy.writtenAt() > readBegan + copy.askedAt());
    }

    private Copy copy() {
        long written = any(legs.write());
        long asked = any(legs.read());
        return new Copy(written, written + any(legs.ack()), asked, asked + any(legs.answer()));
    }

    private long any(List<Long> measured) {
        return measured.get(random.nextInt(measured.size()));
    }
}
