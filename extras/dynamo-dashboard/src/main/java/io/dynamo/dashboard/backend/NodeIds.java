package io.dynamo.dashboard.backend;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Converts node ids for the page: one-letter ids appear in upper case, as in the paper. */
public final class NodeIds {

    private static final int LETTERS = 26;

    private NodeIds() {}

    /** Returns the id of the node with this number, counted from 0; empty beyond z. */
    public static Optional<String> ofNumber(int number) {
        return number < LETTERS ? Optional.of(String.valueOf((char) ('a' + number))) : Optional.empty();
    }

    public static String format(String id) {
        return id.length() == 1 ? id.toUpperCase(Locale.ROOT) : id;
    }

    public static List<String> format(Collection<String> ids) {
        return ids.stream().map(NodeIds::format).toList();
    }
}
