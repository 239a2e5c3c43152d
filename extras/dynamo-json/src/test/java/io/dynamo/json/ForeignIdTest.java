package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.json.internal.mapping.MappingAccess;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another package's {@code @Id} must not pass for ours, wherever Java puts it. */
class ForeignIdTest {
    record OnComponent(List<Line> lines) {
        @Retention(RetentionPolicy.RUNTIME)
        @Target(ElementType.RECORD_COMPONENT)
        @interface Id {}

        record Line(@Id String id) {}
    }

    record OnField(List<Line> lines) {
        @Retention(RetentionPolicy.RUNTIME)
        @Target(ElementType.FIELD)
        @interface Id {}

        record Line(@Id String id) {}
    }

    record OnAccessor(List<Line> lines) {
        @Retention(RetentionPolicy.RUNTIME)
        @Target(ElementType.METHOD)
        @interface Id {}

        record Line(@Id String id) {}
    }

    record OnParameter(List<Line> lines) {
        @Retention(RetentionPolicy.RUNTIME)
        @Target(ElementType.PARAMETER)
        @interface Id {}

        record Line(@Id String id) {}
    }

    record Both(@Id @OnField.Id String id) {}

    @Whole
    record Value(@OnField.Id String id) {}

    record Allowed(
            @OnField.Id String id,
            List<Both> both,
            List<Value> values,
            @Whole List<OnField.Line> whole) {}

    @ParameterizedTest
    @ValueSource(classes = {OnComponent.class, OnField.class, OnAccessor.class, OnParameter.class})
    void foreignId_onListElements_isRefused(Class<? extends Record> type) {
        assertThatThrownBy(() -> MappingAccess.check(type))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(type.getSimpleName() + ".lines", "ForeignIdTest", "@io.dynamo.json.Id");
    }

    @Test
    void foreignId_besideOurs_orWhereOursHasNoEffect_isAllowed() {
        assertThatCode(() -> MappingAccess.check(Allowed.class)).doesNotThrowAnyException();
    }
}
