package io.dynamo.tests.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks {@code CHAIN}: in a fault-free period, the updates of a key in one region form one chain. Each update stores its
 * own number, and reports the number that it has replaced. A missing key has the number 0.
 */
public final class ChainChecker {

    private final String key;
    private final Map<Integer, Integer> successors = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private int acknowledged;

    public ChainChecker(String key) {
        this.key = key;
    }

    /** Records an update that has succeeded. */
    public void replaced(int previous, int number) {
        acknowledged++;
        Integer rival = successors.putIfAbsent(previous, number);
        if (rival != null) {
            violated("the updates " + rival + " and " + number + " have both replaced " + previous);
        }
    }

    /** Records an update that has failed, for which there is no excuse without a fault. */
    public void failed(int number, Throwable failure) {
        violated("the update " + number + " has failed: " + failure);
    }

    /** Returns the violations, given the number that the key has after all updates. */
    public List<String> check(int stored) {
        int last = 0;
        int length = 0;
        for (; length < acknowledged && successors.containsKey(last); length++) {
            last = successors.getOrDefault(last, 0);
        }
        if (violations.isEmpty() && (length < acknowledged || last != stored)) {
            violated("of " + acknowledged + " updates, " + length + " lead to " + last + ", and the key has " + stored);
        }
        return violations;
    }

    private void violated(String what) {
        violations.add("CHAIN " + key + ": " + what);
    }
}
