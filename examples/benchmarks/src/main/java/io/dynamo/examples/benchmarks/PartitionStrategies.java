package io.dynamo.examples.benchmarks;

import io.dynamo.core.ring.Placement;
import io.dynamo.core.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The three partitioning strategies that the paper compares (Dynamo §6.2, Figure 8), for measurements. Clusters use the
 * third one, {@link Placement}.
 */
final class PartitionStrategies {

    private PartitionStrategies() {}

    /** Maps keys to nodes under one strategy. */
    @FunctionalInterface
    interface Layout {

        /**
         * Returns the nodes that store a key.
         *
         * @param position the key's position, from {@link Ring#position}
         * @param n the number of replicas
         * @return distinct nodes, the coordinator first
         */
        int[] replicas(long position, int n);
    }

    /** A node's place on the ring. */
    private record Token(long position, int node) {}

    /**
     * Strategy 1: random tokens; partitions are the ranges between them.
     *
     * @param nodes the number of nodes, S
     * @param tokensEach the number of tokens per node, T
     * @param random draws the tokens
     * @return the layout
     */
    static Layout randomTokens(int nodes, int tokensEach, RandomGenerator random) {
        List<Token> tokens = draw(nodes, tokensEach, random);
        return (position, n) -> walk(tokens, firstAfter(tokens, position), n);
    }

    /**
     * Strategy 2: random tokens and equal partitions. A partition is stored on the first nodes clockwise from its end.
     *
     * @param nodes the number of nodes, S
     * @param tokensEach the number of tokens per node, T
     * @param partitions the number of partitions, Q
     * @param random draws the tokens
     * @return the layout
     */
    static Layout randomTokensAndEqualPartitions(int nodes, int tokensEach, int partitions, RandomGenerator random) {
        List<Token> tokens = draw(nodes, tokensEach, random);
        int[] first = new int[partitions];
        for (int p = 0; p < partitions; p++) {
            first[p] = firstAfter(tokens, lastPositionOf(p, partitions));
        }
        return (position, n) -> walk(tokens, first[Ring.partition(position, partitions)], n);
    }

    /**
     * Strategy 3: equal partitions, assigned to the nodes.
     *
     * @param placement the assignment
     * @return the layout
     */
    static Layout equalPartitions(Placement placement) {
        return (position, n) ->
                Arrays.copyOf(placement.preferenceList(Ring.partition(position, placement.partitions())), n);
    }

    private static List<Token> draw(int nodes, int tokensEach, RandomGenerator random) {
        List<Token> tokens = new ArrayList<>(nodes * tokensEach);
        for (int i = 0; i < nodes * tokensEach; i++) {
            tokens.add(new Token(random.nextLong(), i / tokensEach));
        }
        tokens.sort((a, b) -> Long.compareUnsigned(a.position(), b.position()));
        return tokens;
    }

    private static long lastPositionOf(int partition, int partitions) {
        // The last x with x * Q / 2^64 < p + 1, by bisection over its bits.
        long last = 0;
        for (int bit = 63; bit >= 0; bit--) {
            long higher = last | (1L << bit);
            last = Ring.partition(higher, partitions) <= partition ? higher : last;
        }
        return last;
    }

    /** Returns the index of the first token larger than a position, wrapping at the end of the ring. */
    private static int firstAfter(List<Token> tokens, long position) {
        int low = 0;
        int high = tokens.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(tokens.get(middle).position(), position) > 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low % tokens.size();
    }

    private static int[] walk(List<Token> tokens, int from, int n) {
        int[] nodes = new int[n];
        int filled = 0;
        for (int step = 0; filled < n && step < tokens.size(); step++) {
            int node = tokens.get((from + step) % tokens.size()).node();
            if (Arrays.stream(nodes, 0, filled).noneMatch(taken -> taken == node)) {
                nodes[filled++] = node;
            }
        }
        return Arrays.copyOf(nodes, filled);
    }
}
