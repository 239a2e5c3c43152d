package io.dynamo.dashboard.backend;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** How a page spells the ids of nodes. */
public enum NodeIds {
    /** As in the settings and commands of an operator. */
    CONFIGURED,
    /** The demo's ids, which have one letter, in upper case as in the paper. */
    PAPER;

    private static final int LETTERS = 26;

    /** Returns the id of the node with this number, counted from 0; empty beyond z. */
    public static Optional<String> ofNumber(int number) {
        return number < LETTERS ? Optional.of(String.valueOf((char) ('a' + number))) : Optional.empty();
    }

    public String format(String id) {
        return this == PAPER ? id.toUpperCase(Locale.ROOT) : id;
    }

    public List<String> format(Collection<String> ids) {
        return ids.stream().map(this::format).toList();
    }
}
