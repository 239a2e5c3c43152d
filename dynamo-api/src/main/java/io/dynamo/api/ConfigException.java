package io.dynamo.api;

import java.util.List;

/** Thrown when the configuration is invalid. The exception lists every problem that was found. */
public final class ConfigException extends DynamoException {

    private static final long serialVersionUID = 1L;

    private final List<String> problems;

    /**
     * Creates the exception.
     *
     * @param problems the problems, each with its location, the setting, its value and the allowed values
     */
    public ConfigException(List<String> problems) {
        super("configuration refused:", problems);
        this.problems = List.copyOf(problems);
    }

    /**
     * Returns every problem that was found.
     *
     * @return the problems, at least one
     */
    public List<String> problems() {
        return problems;
    }
}
