package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.Nulls;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.cfg.ContextAttributes;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.json.JsonMapper;

/**
 * Makes Jackson skip a Java record whose constructor throws. If JSON is unreadable even with {@link #SKIPPING}, it has
 * a problem other than such a rejection.
 */
public final class Rejections extends DeserializationProblemHandler {
    public static final JsonMapper SKIPPING = Jackson.MAPPER
            .rebuild()
            .addHandler(new Rejections())
            .defaultAttributes(ContextAttributes.getEmpty().withSharedAttribute(Rejections.class, true))
            // Some collections, such as a TreeSet, cannot hold null.
            .changeDefaultNullHandling(nulls -> nulls.withContentNulls(Nulls.SKIP))
            .build();

    @Override
    public @Nullable Object handleInstantiationProblem(
            DeserializationContext context, Class<?> type, @Nullable Object argument, Throwable failure) {
        return type.isRecord() ? null : NOT_HANDLED;
    }
}
