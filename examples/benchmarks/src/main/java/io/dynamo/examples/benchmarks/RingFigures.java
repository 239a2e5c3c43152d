package io.dynamo.examples.benchmarks;

import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.examples.benchmarks.PartitionStrategies.Layout;
import io.dynamo.spi.Address;
import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Compares the partitioning strategies of the paper (Dynamo §6.2) for {@code docs/internals/measurements.md}. */
public final class RingFigures {

    static final int NODES = 30;
    static final int N = 3;

    private static final int DRAWS = 5;
    private static final int KEYS = 200_000;
    private static final int PARTITIONS = 256;
    private static final int POSITION_BITS = 12;

    private RingFigures() {}

    /**
     * Prints CSV.
     *
     * @param args {@code balance} for the load of nodes, {@code joins} for the copies that a join moves
     */
    public static void main(String[] args) {
        if (args[0].equals("balance")) {
            balance();
        } else {
            joins();
        }
    }

    private static void balance() {
        System.out.println("strategy,entries in the table of each node,mean load / highest load");
        for (int entries = 120; entries <= 30_720; entries *= 2) {
            for (int strategy = 1; strategy <= 3; strategy++) {
                print(strategy, entries, efficiency(strategy, entries));
            }
        }
    }

    /**
     * Returns the load-balancing efficiency of Figure 8: the mean load of a node, divided by that of the hottest one.
     *
     * @param strategy 1 to 3
     * @param entries the size of the table that each node keeps: tokens and partitions
     */
    static double efficiency(int strategy, int entries) {
        if (strategy == 3) {
            return efficiency(PartitionStrategies.equalPartitions(
                    bootstrapped(NODES, entries).placement()));
        }
        double sum = 0;
        for (int seed = 0; seed < DRAWS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            sum += efficiency(
                    strategy == 1
                            ? PartitionStrategies.randomTokens(NODES, entries / NODES, random)
                            : PartitionStrategies.randomTokensAndEqualPartitions(
                                    NODES, entries / 2 / NODES, entries / 2, random));
        }
        return sum / DRAWS;
    }

    /** Nine of ten requests are for a tenth of the keys. As the paper assumes, there are many popular keys. */
    private static double efficiency(Layout layout) {
        SplittableRandom keys = new SplittableRandom(42);
        long[] load = new long[NODES];
        for (int key = 0; key < KEYS; key++) {
            int requests = key % 10 == 0 ? 81 : 1;
            for (int node : layout.replicas(keys.nextLong(), N)) {
                load[node] += requests;
            }
        }
        return Arrays.stream(load).average().orElseThrow()
                / Arrays.stream(load).max().orElseThrow();
    }

    private static void joins() {
        System.out.println("strategy,members after the join,copies moved / fair share of the new member");
        ClusterState state = bootstrapped(1, PARTITIONS);
        for (int members = 2; members <= NODES; members++) {
            Layout before = PartitionStrategies.equalPartitions(state.placement());
            state = state.join(member(members - 1));
            while (state.phase() != Phase.STABLE) {
                state = state.advance();
            }
            print(1, members, moved(tokens(members - 1), tokens(members), members));
            print(3, members, moved(before, PartitionStrategies.equalPartitions(state.placement()), members));
        }
    }

    static ClusterState bootstrapped(int members, int partitions) {
        return ClusterState.first(
                IntStream.range(0, members).mapToObj(RingFigures::member).toList(), partitions, N);
    }

    private static Member member(int number) {
        String id = String.format(Locale.ROOT, "node-%02d", number);
        return new Member(id, new Address(id, 1), 1, "", Standing.JOINED);
    }

    private static void print(int strategy, int x, double y) {
        System.out.printf(Locale.ROOT, "strategy %d,%d,%.3f%n", strategy, x, y);
    }

    private static Layout tokens(int members) {
        return PartitionStrategies.randomTokens(members, PARTITIONS / NODES, new SplittableRandom(1));
    }

    /** Returns how many copies a join moves, relative to those that the new member must get. */
    private static double moved(Layout before, Layout after, int members) {
        int n = Math.min(N, members);
        long moved = 0;
        for (long i = 0; i < 1 << POSITION_BITS; i++) {
            long position = i << (Long.SIZE - POSITION_BITS);
            int[] old = before.replicas(position, Math.min(N, members - 1));
            moved += Arrays.stream(after.replicas(position, n))
                    .filter(node -> Arrays.stream(old).noneMatch(one -> one == node))
                    .count();
        }
        return (double) moved * members / n / (1 << POSITION_BITS);
    }
}
