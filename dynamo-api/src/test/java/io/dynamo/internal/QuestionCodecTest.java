package io.dynamo.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeInspector.Leaf;
import io.dynamo.api.inspect.NodeInspector.Root;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class QuestionCodecTest {

    static Stream<Class<?>> kinds() {
        return Stream.of(Question.class, NodeEvent.class).flatMap(type -> Stream.of(type.getPermittedSubclasses()));
    }

    /** Fails for a new field of a type that the codec does not know. */
    @ParameterizedTest
    @MethodSource("kinds")
    void everyQuestionAnswerAndEvent_survivesTheRoundTrip(Class<?> kind) throws ReflectiveOperationException {
        Type face = kind.getGenericInterfaces()[0];
        if (face instanceof ParameterizedType question) {
            assertRoundTrip(sample(kind), Question.class);
            assertRoundTrip(sample(question.getActualTypeArguments()[0]), question.getActualTypeArguments()[0]);
        } else {
            assertRoundTrip(sample(kind), face);
        }
    }

    private static void assertRoundTrip(Object value, Type type) {
        assertThat(QuestionCodec.decode(QuestionCodec.encode(value, type), type))
                .usingRecursiveComparison()
                .isEqualTo(value);
    }

    private static Object sample(Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            Object element = sample(generic.getActualTypeArguments()[0]);
            return generic.getRawType() == Optional.class ? Optional.of(element) : List.of(element, element);
        }
        Class<?> declared = (Class<?>) type;
        if (declared.isRecord()) {
            List<Object> values = new ArrayList<>();
            for (RecordComponent component : declared.getRecordComponents()) {
                values.add(sample(component.getGenericType()));
            }
            return declared.getConstructor(Stream.of(declared.getRecordComponents())
                            .map(RecordComponent::getType)
                            .toArray(Class<?>[]::new))
                    .newInstance(values.toArray());
        }
        return switch (declared.getSimpleName()) {
            case "String" -> "Zoë";
            case "byte[]" -> new byte[] {0, -1};
            case "boolean" -> true;
            case "int" -> 7;
            case "long" -> Long.MAX_VALUE;
            case "double" -> 0.1;
            case "Instant" -> Instant.ofEpochSecond(1, 2);
            case "Duration" -> Duration.ofNanos(3);
            default ->
                declared.isInterface() ? sample(declared.getPermittedSubclasses()[0]) : declared.getEnumConstants()[1];
        };
    }

    @Test
    void record_ofAnotherVersion_isRefusedByName() {
        assertThatThrownBy(() -> QuestionCodec.decode(QuestionCodec.encode(new Root(1, "2"), Root.class), Leaf.class))
                .hasMessageContaining("same version")
                .hasMessageContaining("Leaf has other fields");
    }

    @Test
    void length_beyondTheBytes_isRefusedWithoutAllocating() {
        assertThatThrownBy(() -> Question.fromBytes(new byte[] {127, -1, -1, -1}))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
