package io.dynamo.spring;

import io.dynamo.api.ConfigException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Shows the problems of a refused configuration in place of a stack trace. */
final class ConfigFailureAnalyzer extends AbstractFailureAnalyzer<ConfigException> {
    @Override
    protected FailureAnalysis analyze(Throwable failure, ConfigException cause) {
        return new FailureAnalysis(
                "Dynamo refused its configuration:\n\n    " + String.join("\n    ", cause.problems()),
                "Correct these properties. Their full names begin with 'dynamo.'.",
                cause);
    }
}
