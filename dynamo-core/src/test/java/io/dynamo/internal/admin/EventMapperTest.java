package io.dynamo.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.proto.Event;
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

class EventMapperTest {

    private int samples;

    static Stream<Class<?>> kinds() {
        return Stream.of(NodeEvent.class.getPermittedSubclasses());
    }

    /** Fails for a new event or field that the mapper does not know. */
    @ParameterizedTest
    @MethodSource("kinds")
    void everyEvent_survivesTheRoundTrip(Class<?> kind) throws ReflectiveOperationException {
        NodeEvent event = (NodeEvent) sample(kind);

        assertThat(EventMapper.fromProto(EventMapper.toProto(event)))
                .usingRecursiveComparison()
                .isEqualTo(event);
    }

    private Object sample(Type type) throws ReflectiveOperationException {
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
            case "String" -> "Zoë" + ++samples;
            case "byte[]" -> new byte[] {0, -1};
            case "boolean" -> true;
            case "int", "Integer" -> 7;
            case "long" -> Long.MAX_VALUE - ++samples;
            case "double" -> 0.1;
            case "Instant" -> Instant.ofEpochMilli(++samples);
            case "Duration" -> Duration.ofNanos(3);
            default ->
                declared.isInterface() ? sample(declared.getPermittedSubclasses()[0]) : declared.getEnumConstants()[1];
        };
    }

    @Test
    void event_ofALaterVersion_countsAsLost() {
        assertThat(EventMapper.fromProto(Event.newBuilder().setNode("a").build()))
                .isEqualTo(new NodeEvent.EventsLost("a", Instant.EPOCH, 1));
    }
}
