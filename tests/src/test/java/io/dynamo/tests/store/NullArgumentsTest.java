package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Plugins;
import io.dynamo.api.Reconciler;
import io.dynamo.api.ReconcilerLaws;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.cart.UnionCart;
import io.dynamo.api.document.Document;
import io.dynamo.testsupport.NullArguments;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NullArgumentsTest {

    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(int.class, 1),
            Map.entry(long.class, 1L),
            Map.entry(String.class, "text"),
            Map.entry(byte[].class, new byte[] {1}),
            Map.entry(Object.class, "value"),
            Map.entry(Path.class, Path.of("dynamo.conf")),
            Map.entry(Map.class, new TreeMap<>()),
            Map.entry(Duration.class, Duration.ofSeconds(1)),
            Map.entry(DynamoConfig.class, DynamoConfig.empty()),
            Map.entry(Codec.class, Codec.utf8()),
            Map.entry(Reconciler.class, Reconciler.lastWriteWins()),
            Map.entry(Function.class, Function.identity()),
            Map.entry(UnaryOperator.class, UnaryOperator.identity()),
            Map.entry(AddWinsCart.class, AddWinsCart.EMPTY),
            Map.entry(Document.class, Document.EMPTY),
            Map.entry(UnionCart.class, UnionCart.EMPTY));

    @Test
    void staticMethods_refuseNull_withTheParametersName() {
        List<String> wrong = Stream.of(
                        Option.class,
                        Context.class,
                        DynamoConfig.class,
                        DynamoNode.class,
                        ReconcilerLaws.class,
                        Plugins.class,
                        AddWinsCart.class,
                        UnionCart.class)
                .flatMap(type -> NullArguments.notRefused(type, null, SAMPLES).stream())
                .toList();
        assertThat(wrong).isEmpty();
    }

    @Test
    void methodsOfValuesAndCodecs_refuseNull_withTheParametersName() {
        List<String> wrong = Stream.of(
                        DynamoConfig.empty(),
                        AddWinsCart.EMPTY,
                        UnionCart.EMPTY,
                        Codec.utf8(),
                        Codec.bytes(),
                        AddWinsCart.CODEC,
                        UnionCart.CODEC)
                .flatMap(value -> NullArguments.notRefused(value.getClass(), value, SAMPLES).stream())
                .toList();
        assertThat(wrong).isEmpty();
    }

    /** UTF-8 writes '?' for it. */
    @Test
    void utf8_halfASurrogatePair_isRefused() {
        for (String text : List.of("\ud83d", "a\ude00", "\ud83d\ud83d\ude00", "\ude00\ud83d")) {
            assertThatThrownBy(() -> Codec.utf8().encode(text))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("an unpaired surrogate");
        }
        String whole = "a\ud83d\ude00b";
        assertThat(Codec.utf8().decode(Codec.utf8().encode(whole))).isEqualTo(whole);
    }
}
