package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.JsonView;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import java.io.File;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Year;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the mapper refuses the declarations and values that would silently change stored data. */
class SilentChangeTest {
    private final Writers writers = new Writers();

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface Open {}

    static class User implements Open {
        @StoredAs("mail")
        public String email;
    }

    static class Team {
        public Team parent;
        public Map<String, Optional<User[]>> users;
    }

    enum Level {
        @Whole
        BASIC
    }

    static class Boxed {
        @Whole
        public String part;
    }

    @Whole
    record Converted(@StoredAs("old") String text) {
        @JsonValue
        public String json() {
            return text;
        }
    }

    @Whole
    sealed interface Event {}

    interface Payment {
        record Completed() implements Event, Distinct {}
    }

    sealed interface Refund extends Event {
        record Completed() implements Refund {}
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Listed.Paid.class, name = "done"),
        @JsonSubTypes.Type(value = Listed.Sent.class, name = "done")
    })
    interface Listed {
        record Paid() implements Listed {}

        record Sent() implements Listed {}
    }

    @Whole
    sealed interface Distinct {
        @JsonTypeName("Shipped")
        record Completed() implements Distinct {}
    }

    static Stream<Arguments> declarations() {
        record Nested(@Whole Team value) {}
        record Constant(Level value) {}
        record Key(Map<Level, String> value) {}
        record Box(@Whole Boxed value) {}
        record Conversion(Converted value) {}
        record Sealed(List<Event> value) {}
        record Declared(@Whole Listed value) {}
        return Stream.of(
                arguments(new Nested(null), "email has @StoredAs"),
                arguments(new Constant(null), "BASIC has @Whole"),
                arguments(new Key(null), "BASIC has @Whole"),
                arguments(new Box(null), "part has @Whole"),
                arguments(new Conversion(null), "text has @StoredAs"),
                arguments(new Sealed(null), "both stored as 'Completed'"),
                arguments(new Declared(null), "both stored as 'done'"));
    }

    @ParameterizedTest
    @MethodSource("declarations")
    void ignoredAnnotationOrAmbiguousName_isRefusedAtOpen(Record initial, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Writers.mapperOf(initial))
                .withMessageContaining(message);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.codec(initial.getClass()))
                .withMessageContaining(message);
    }

    static class Holder<T> {
        public T value;
    }

    static class Entity {
        @Id
        public String id;
    }

    static Stream<Record> unmerged() {
        record Votes(@Sum long count) {}
        record WithSum(@Whole Holder<Votes> value) {}
        record WithId(@Whole Holder<Entity> value) {}
        return Stream.of(new WithSum(null), new WithId(null));
    }

    @ParameterizedTest
    @MethodSource("unmerged")
    void sumOrId_insideAClass_isRefusedOnlyByRecords(Record initial) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Writers.mapperOf(initial))
                .withMessageContaining("no effect");
        assertThat(encode(initial)).isNotEmpty();
    }

    static class Masked {
        private String number = "12345678";

        @JsonView(Object.class)
        public String getNumber() {
            return "****" + number.substring(4);
        }
    }

    record Card(String number) {
        @JsonView(Object.class)
        public String getNumber() {
            return number.replaceAll(".(?=.{4})", "*");
        }
    }

    record Upload(@Whole Path value) {}

    record Report(@Whole File value) {}

    record Filter(@Whole Pattern value) {}

    static Stream<Arguments> changed() throws UnknownHostException {
        record Language(Locale value) {}
        record Texts(Map<Locale, String> value) {}
        record Zone(TimeZone value) {}
        record Host(@Whole InetAddress value) {}
        record Wallet(@Whole Masked value) {}
        record Plugin(@Whole Open value) {}
        TimeZone shifted = TimeZone.getTimeZone("UTC");
        shifted.setRawOffset(1_000);
        return Stream.of(
                arguments(new Upload(null), new Upload(Path.of("a.png"))),
                arguments(new Report(null), new Report(new File("a.pdf"))),
                arguments(new Filter(null), new Filter(Pattern.compile("spam", Pattern.CASE_INSENSITIVE))),
                arguments(new Filter(null), new Filter(Pattern.compile("a(?i)b", Pattern.CASE_INSENSITIVE))),
                arguments(new Language(null), new Language(Locale.of("en_US"))),
                arguments(new Texts(null), new Texts(Map.of(Locale.of("en_US"), ""))),
                arguments(new Zone(null), new Zone(shifted)),
                arguments(new Host(null), new Host(InetAddress.getByAddress("127.0.0.1", new byte[] {127, 0, 0, 2}))),
                arguments(new Wallet(null), new Wallet(new Masked())),
                arguments(new Plugin(null), new Plugin(new User())));
    }

    @ParameterizedTest
    @MethodSource("changed")
    void value_thatWouldChange_isRefused(Record initial, Record value) {
        Document stored = writers.put(Document.EMPTY, initial, initial);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> writers.put(stored, initial, value))
                .withMessageNotContaining("1234");
        assertThatIllegalArgumentException().isThrownBy(() -> writers.update(stored, initial, old -> value));
        assertThatIllegalArgumentException().isThrownBy(() -> encode(value));
    }

    static class Stamped {
        @JsonFormat(shape = JsonFormat.Shape.NUMBER)
        public Instant at = Instant.ofEpochSecond(7);

        public transient User cached;

        @Override
        public String toString() {
            return at.toString();
        }
    }

    static Stream<Arguments> exact() {
        record Numeric(Year year, Month month, @Whole Stamped stamped) {}
        record Order(List<Distinct> events) {}
        return Stream.of(
                arguments(new Card(""), new Card("12345678")),
                arguments(new Upload(null), new Upload(Path.of("a.png").toAbsolutePath())),
                arguments(new Report(null), new Report(new File("a.pdf").getAbsoluteFile())),
                arguments(new Filter(null), new Filter(Pattern.compile("(?i)spam"))),
                arguments(new Order(null), new Order(List.of(new Payment.Completed(), new Distinct.Completed()))),
                arguments(new Numeric(null, null, null), new Numeric(Year.of(2020), Month.MAY, new Stamped())));
    }

    @ParameterizedTest
    @MethodSource("exact")
    void value_thatCanBeStored_isReadBack(Record initial, Record value) {
        assertThat(writers.read(writers.put(Document.EMPTY, initial, value), initial))
                .hasToString(value.toString());
    }

    @Test
    void codec_maskingGetterOfARecord_isRefused() {
        record Cards(List<Card> all) {}

        assertThatIllegalArgumentException()
                .isThrownBy(() -> encode(new Cards(List.of(new Card("12345678")))))
                .withMessageContaining("Cards.all.number");
    }

    static Stream<Arguments> retyped() {
        record At(Instant value) {}
        record Times(List<OffsetDateTime> value) {}
        record Day(Optional<LocalDate> value) {}
        record Span(Duration value) {}
        record Legacy(Date value) {}
        record Ordinal(DayOfWeek value) {}
        record Flag(boolean value) {}
        return Stream.of(
                arguments(new At(null), 1_790_000_000_000L),
                arguments(new At(null), "1790000000000"),
                arguments(new At(null), 1.5),
                arguments(new Times(null), List.of(1)),
                arguments(new Day(Optional.empty()), 20_260_101),
                arguments(new Span(null), 500),
                arguments(new Legacy(null), 1_790_000_000),
                arguments(new Ordinal(null), 1),
                arguments(new Flag(false), 2));
    }

    @ParameterizedTest
    @MethodSource("retyped")
    void storedNumber_readAsAnotherType_isUnreadable(Record newer, Object number) {
        record Older(@Whole Object value) {}
        Document stored = writers.put(Document.EMPTY, new Older(null), new Older(number));

        assertThatThrownBy(() -> writers.read(stored, newer))
                .isInstanceOf(ValueException.class)
                .hasMessageContaining("/value does not match its type");
    }

    @SuppressWarnings("unchecked") // records are final
    private static byte[] encode(Record value) {
        return Json.codec((Class<Record>) value.getClass()).encode(value);
    }
}
