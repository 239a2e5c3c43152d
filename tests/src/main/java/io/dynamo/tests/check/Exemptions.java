package io.dynamo.tests.check;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/** Counts how often each {@link Exemption} applied in one run. */
public final class Exemptions {

    private final Map<Exemption, Integer> counts = new EnumMap<>(Exemption.class);

    /**
     * Returns {@code condition}, and counts the exemption if it is true. Call it only for a result that would otherwise be
     * a violation.
     */
    public boolean applies(Exemption exemption, boolean condition) {
        if (condition) {
            counts.merge(exemption, 1, Integer::sum);
        }
        return condition;
    }

    /** Returns the exemptions that have applied, with their counts. */
    public Map<Exemption, Integer> counts() {
        return Collections.unmodifiableMap(counts);
    }
}
