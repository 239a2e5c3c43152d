package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.EnumNamingStrategies;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.EnumNaming;
import com.fasterxml.jackson.databind.annotation.JsonAppend;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that an annotation of Jackson 2's databind is refused wherever that of Jackson 3 would have an effect. */
@SuppressWarnings("unused") // Jackson uses the members
class Jackson2Test {
    @JsonNaming(SnakeCaseStrategy.class)
    static class Named {
        String displayName;
    }

    static class Inherited extends Named {}

    static class OnField {
        @JsonSerialize(using = ToStringSerializer.class)
        long number;
    }

    static class OnGetter {
        private long number;

        @JsonSerialize(using = ToStringSerializer.class)
        public long getNumber() {
            return number;
        }
    }

    static class OnSetter {
        private Number number;

        @JsonDeserialize(as = Long.class)
        public void setNumber(Number number) {
            this.number = number;
        }
    }

    static class OnParameter {
        final Number number;

        @JsonCreator
        OnParameter(@JsonProperty("number") @JsonDeserialize(as = Long.class) Number number) {
            this.number = number;
        }
    }

    @JsonDeserialize(builder = Object.class)
    static class Built {
        String name;
    }

    @JsonAppend
    static class Appended {
        String name;
    }

    @Retention(RetentionPolicy.RUNTIME)
    @JacksonAnnotationsInside
    @JsonSerialize(using = ToStringSerializer.class)
    @interface Encrypted {}

    static class Bundled {
        @Encrypted
        String number;
    }

    @Whole
    @JsonSerialize(using = ToStringSerializer.class)
    record Converted(String text) {}

    static Stream<Arguments> refused() {
        record A(@Whole Named value) {}
        record B(@Whole Map<String, List<Inherited>> value) {}
        record C(@Whole OnField value) {}
        record D(@Whole OnGetter value) {}
        record E(@Whole OnSetter value) {}
        record F(@Whole OnParameter value) {}
        record G(@Whole Built value) {}
        record H(@Whole Appended value) {}
        record I(@Whole Bundled value) {}
        record J(Converted value) {}
        return Stream.of(
                arguments(new A(null), "Named", "JsonNaming"),
                arguments(new B(null), "Inherited", "JsonNaming"),
                arguments(new C(null), "OnField.number", "JsonSerialize"),
                arguments(new D(null), "OnGetter.getNumber", "JsonSerialize"),
                arguments(new E(null), "OnSetter.setNumber", "JsonDeserialize"),
                arguments(new F(null), "OnParameter", "JsonDeserialize"),
                arguments(new G(null), "Built", "JsonDeserialize"),
                arguments(new H(null), "Appended", "JsonAppend"),
                arguments(new I(null), "Bundled.number", "JsonSerialize"),
                arguments(new J(null), "Converted", "JsonSerialize"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void annotationWithoutItsTwin_isRefusedAtOpen(Record initial, String place, String annotation) {
        String[] message = {place, "Jackson 2", "@tools.jackson.databind.annotation." + annotation};

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Writers.mapperOf(initial))
                .withMessageContainingAll(message);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.codec(initial.getClass()))
                .withMessageContainingAll(message);
    }

    @JsonNaming(SnakeCaseStrategy.class)
    record Customer(String displayName) {}

    record Payee(
            @JsonSerialize(using = ToStringSerializer.class) long number) {}

    @EnumNaming(EnumNamingStrategies.SnakeCaseStrategy.class)
    enum Level {
        TOP_TIER
    }

    record Member(Level level) {}

    static Stream<Record> ordinaryRecords() {
        return Stream.of(new Customer("Ann"), new Payee(7), new Member(Level.TOP_TIER));
    }

    @ParameterizedTest
    @MethodSource("ordinaryRecords")
    void annotationOnAnOrdinaryRecordOrEnum_isRefusedOnlyByTheCodec(Record value) {
        Writers writers = new Writers();

        assertThat(writers.read(writers.put(Document.EMPTY, value, value), value))
                .isEqualTo(value);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.codec(value.getClass()))
                .withMessageContaining("Jackson 2");
    }

    private static <T> T unchecked(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw new IllegalArgumentException(e);
        }
    }

    @Test
    void ownMapper_asTheManualShowsIt_appliesTheAnnotations() throws IOException {
        ObjectMapper mapper = new ObjectMapper();
        Codec<Customer> codec = Codec.of(
                c -> unchecked(() -> mapper.writeValueAsBytes(c)),
                b -> unchecked(() -> mapper.readValue(b, Customer.class)));

        assertThat(codec.encode(new Customer("Ann")))
                .asString(StandardCharsets.UTF_8)
                .contains("display_name");
        assertThat(codec.decode(codec.encode(new Customer("Ann")))).isEqualTo(new Customer("Ann"));
        String source = Files.readString(Path.of("src/test/java/io/dynamo/json/Jackson2Test.java"));
        assertThat(Files.readAllLines(Path.of("../../docs/modelling.md")))
                .filteredOn(line -> line.contains("unchecked("))
                .hasSize(2)
                .allSatisfy(line -> assertThat(source).containsIgnoringWhitespaces(line));
    }

    @Test
    void annotationBesideItsTwin_isAccepted() {
        @JsonNaming(SnakeCaseStrategy.class)
        @tools.jackson.databind.annotation.JsonNaming(
                tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
        record Both(String displayName) {}

        assertThat(Json.codec(Both.class).encode(new Both("Ann")))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"display_name\":\"Ann\"}");
    }
}
