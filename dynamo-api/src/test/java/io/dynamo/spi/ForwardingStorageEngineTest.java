package io.dynamo.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ForwardingStorageEngineTest {

    static Stream<Method> methods() {
        return Stream.of(StorageEngine.class.getMethods());
    }

    @ParameterizedTest
    @MethodSource("methods")
    void everyMethod_forwardsItsArguments_andReturnsTheResult(Method method) throws Exception {
        Object[] arguments = Stream.of(method.getParameterTypes())
                .map(ForwardingStorageEngineTest::sample)
                .toArray();
        Object result = sample(method.getReturnType());
        List<Method> calls = new ArrayList<>();
        StorageEngine wrapped = proxy(StorageEngine.class, (self, called, received) -> {
            calls.add(called);
            assertThat(received == null ? List.of() : Arrays.asList(received)).isEqualTo(Arrays.asList(arguments));
            return result;
        });
        StorageEngine wrapper = new ForwardingStorageEngine() {
            @Override
            protected StorageEngine delegate() {
                return wrapped;
            }
        };

        assertThat(method.invoke(wrapper, arguments)).isEqualTo(result);
        assertThat(calls).containsExactly(method);
    }

    /** Returns a value that no default method returns. Arrays and callbacks are new, so that swapped ones differ. */
    private static @Nullable Object sample(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "void" -> null;
            case "boolean" -> true;
            case "long" -> 7L;
            case "double" -> 0.5;
            case "byte[]" -> new byte[1];
            case "String" -> "text";
            case "Optional" -> Optional.of("text");
            case "Map" -> Map.of("bytes", 7L);
            case "WriteBatch" -> new WriteBatch();
            case "KeySpace" -> KeySpace.HINTS;
            case "Durability" -> Durability.SYNC;
            default ->
                proxy(
                        type,
                        (self, called, received) ->
                                called.getName().equals("equals") ? self == received[0] : type.getName());
        };
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
