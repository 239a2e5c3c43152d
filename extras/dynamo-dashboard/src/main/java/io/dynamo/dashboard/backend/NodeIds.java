package io.dynamo.dashboard.backend;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Translates ids: nodes named by one letter appear in upper case, as in the paper. */
public final class NodeIds {

    private static final int LETTERS = 26;

    private NodeIds() {}

    /** Returns the letter of a node, from 0; empty after the last one. */
    public static Optional<String> ofNumber(int number) {
        return number < LETTERS ? Optional.of(String.valueOf((char) ('a' + number))) : Optional.empty();
    }

    public static String shown(String id) {
        return id.length() == 1 ? id.toUpperCase(Locale.ROOT) : id;
    }

    /** Returns the id that is shown like this. */
    static String ofCluster(String shown) {
        return shown.length() == 1 ? shown.toLowerCase(Locale.ROOT) : shown;
    }

    public static List<String> shown(Collection<String> ids) {
        return ids.stream().map(NodeIds::shown).toList();
    }
}
