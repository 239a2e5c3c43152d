package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that {@link Json#codec} and {@link Whole} read a class back correctly, or refuse it. */
class RoundTripTest {
    /** Has the constructors and fields of a Kotlin data class with defaults. */
    static class User {
        private final String name;
        private final boolean isActive;

        User() {
            this("", false);
        }

        User(String name, boolean isActive) {
            this.name = name;
            this.isActive = isActive;
        }

        public String getName() {
            return name;
        }

        public boolean isActive() {
            return isActive;
        }
    }

    static class Admin extends User {
        public int level = 3;
    }

    static class Guest extends User {}

    static class Wallet {
        public String owner = "bob";
        private final List<Long> payments = new ArrayList<>();
        private long balance;

        Wallet pay(long amount) {
            payments.add(amount);
            balance -= amount;
            return this;
        }
    }

    record Box<T>(T content) {}

    record Money(long cents) {}

    record Dated(
            Date date,
            Calendar calendar,
            @JsonFormat(pattern = "yyyy") Date year) {}

    private static Calendar calendar(String zone) {
        Calendar calendar = Calendar.getInstance(TimeZone.getTimeZone(zone));
        calendar.setTimeInMillis(1);
        return calendar;
    }

    static Stream<Arguments> readable() {
        record Blob(byte[] bytes, byte[] empty, float ratio, double limit, BigDecimal price) {}
        record Typed(Box<Money> box, List<Box<Long>> boxes, Optional<Box<Instant>> time) {}
        record Tagged(
                @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME) @JsonSubTypes(@JsonSubTypes.Type(Money.class))
                Object any) {}
        return Stream.of(
                Arguments.of(User.class, new User("bob", true)),
                Arguments.of(Wallet.class, new Wallet().pay(5)),
                Arguments.of(Blob.class, new Blob(new byte[] {-1}, new byte[0], 0.1f, -0.0, new BigDecimal("1.50"))),
                Arguments.of(byte[].class, new byte[] {1}),
                Arguments.of(long.class, 5L),
                Arguments.of(Dated.class, new Dated(new Date(1), calendar("UTC"), new Date(0))),
                Arguments.of(String.class, "half a pair: \ud83d"),
                Arguments.of(ZoneId.class, ZoneId.of("Europe/Rome")),
                Arguments.of(
                        Typed.class,
                        new Typed(
                                new Box<>(new Money(1)),
                                List.of(new Box<>(1L)),
                                Optional.of(new Box<>(Instant.EPOCH)))),
                Arguments.of(Tagged.class, new Tagged(new Money(1))),
                Arguments.of(Box.class, new Box<>(Map.of("a", List.of(1, 1.5, "b", Long.MAX_VALUE)))),
                Arguments.of(Map.class, Map.of("a", List.of(true))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("readable")
    <V> void codec_readsEveryFieldBack(Class<V> type, V value) {
        Codec<V> codec = Json.codec(type);

        assertThat(codec.decode(codec.encode(value))).usingRecursiveComparison().isEqualTo(value);
    }

    static Stream<Arguments> unreadable() {
        record Team(List<User> users) {}
        record Escaped(String text) {
            Escaped {
                text = text.replace("&", "&amp;");
            }
        }
        return Stream.of(
                Arguments.of(Box.class, new Box<>(new Money(1)), "content"),
                Arguments.of(Box.class, new Box<>(5L), "content"),
                Arguments.of(Box.class, new Box<>(new byte[] {1}), "content"),
                Arguments.of(List.class, List.of(new Money(1)), "List"),
                Arguments.of(Dated.class, new Dated(null, calendar("Asia/Tokyo"), null), "calendar"),
                Arguments.of(Dated.class, new Dated(Timestamp.from(Instant.EPOCH.plusNanos(1)), null, null), "date"),
                Arguments.of(User.class, new Admin(), "level"),
                Arguments.of(User.class, new Guest(), "Guest"),
                Arguments.of(Team.class, new Team(List.of(new Admin())), "level"),
                Arguments.of(Escaped.class, new Escaped("&"), "&amp;amp;"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("unreadable")
    <V> void codec_valueThatWouldChange_isRefused(Class<V> type, V value, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.codec(type).encode(value))
                .withMessageContainingAll("would be read as", message);
    }

    static class Cached {
        public int id = 1;
        transient Object lock = new Object();

        @JsonIgnore
        String text = "cached";
    }

    @Test
    void codec_transientAndIgnoredFields_areNotStored() {
        assertThat(Json.codec(Cached.class).encode(new Cached()))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"id\":1}");
    }

    @Test
    void whole_finalAndPrivateFields_areReadBack() {
        record Account(@Whole User user, @Whole Wallet wallet) {}
        Account account = new Account(new User("bob", true), new Wallet().pay(5));
        RecordMapper<Account> mapper = new RecordMapper<>("s", new Account(null, null));

        assertThat(mapper.read("k", mapper.change("k", Document.EMPTY, old -> account)))
                .usingRecursiveComparison()
                .isEqualTo(account);
    }

    @Test
    void whole_untypedValueThatWouldChangeItsClass_isRefused() {
        record Event(@Whole Map<String, Object> details) {}
        RecordMapper<Event> mapper = new RecordMapper<>("s", new Event(null));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> mapper.change("k", Document.EMPTY, old -> new Event(Map.of("at", Instant.EPOCH))))
                .withMessageContainingAll("details", "would be read as");
    }
}
