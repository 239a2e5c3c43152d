package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.dynamo.api.Codec;
import io.dynamo.api.document.Document;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZoneId;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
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

    @SuppressWarnings("serial") // never serialized
    static class Tags extends ArrayList<String> {
        String owner;

        static Tags of(String owner) {
            Tags tags = new Tags();
            tags.owner = owner;
            tags.add("a");
            return tags;
        }
    }

    /** Keeps its elements in a field, as the lists of Kotlin and Guava do. */
    static class Single extends AbstractList<String> {
        String element = "a";

        @Override
        public String get(int index) {
            return element;
        }

        @Override
        public int size() {
            return 1;
        }
    }

    static class Person {
        @JsonIgnoreProperties("partner")
        public Person partner;
    }

    static class Extensible {
        @JsonAnyGetter
        @JsonAnySetter
        Map<String, Object> more = new TreeMap<>(Map.of("a", 1));
    }

    record Names(Collection<String> names) {}

    record Keys(Map<Object, String> keys) {}

    record History(Map<Date, List<Optional<Date[]>>> times) {
        static History of(Date key, Date time) {
            return new History(Map.of(key, List.of(Optional.of(new Date[] {time}))));
        }
    }

    private static final Timestamp PRECISE = Timestamp.from(Instant.EPOCH.plusNanos(1));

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
        record Mixed(Set<User> users, Queue<Long> queue, AtomicLong count, Map.Entry<String, Date> entry) {}
        record Sorted(Set<String> names) {
            Sorted {
                Set<String> given = names;
                names = new TreeSet<>(Comparator.comparing(String::length));
                names.addAll(given);
            }
        }
        return Stream.of(
                Arguments.of(
                        Mixed.class,
                        new Mixed(
                                Set.of(new User("a", true), new User()),
                                new ArrayDeque<>(List.of(1L)),
                                new AtomicLong(1),
                                Map.entry("a", new Date(1)))),
                Arguments.of(Sorted.class, new Sorted(Set.of("a"))),
                Arguments.of(Tags.class, Tags.of(null)),
                Arguments.of(Names.class, new Names(new Single())),
                Arguments.of(Names.class, new Names(Set.of("a"))),
                Arguments.of(Keys.class, new Keys(Map.of("1", "a"))),
                Arguments.of(History.class, History.of(new Date(1), new Date(2))),
                Arguments.of(Extensible.class, new Extensible()),
                Arguments.of(Date.class, new Date(1)),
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
                Arguments.of(Box.class, new Box<>(List.of(Long.MAX_VALUE, 5L)), "content"),
                Arguments.of(Box.class, new Box<>(Set.of(1)), "content"),
                Arguments.of(Tags.class, Tags.of("me"), "Tags.owner"),
                Arguments.of(Names.class, new Names(Tags.of("me")), "Names.names.owner"),
                Arguments.of(Names.class, new Names(new TreeSet<>(String.CASE_INSENSITIVE_ORDER)), "Names.names"),
                Arguments.of(TreeSet.class, new TreeSet<>(Comparator.reverseOrder()), "TreeSet.comparator"),
                Arguments.of(Keys.class, new Keys(Map.of(1, "a")), "Keys.keys"),
                Arguments.of(History.class, History.of(PRECISE, null), "History.times"),
                Arguments.of(History.class, History.of(new Date(1), PRECISE), "History.times"),
                Arguments.of(Timestamp.class, PRECISE, "Timestamp"),
                Arguments.of(Calendar.class, calendar("Asia/Tokyo"), "Calendar"),
                Arguments.of(Team.class, new Team(List.of(new Guest())), "Team.users"),
                Arguments.of(List.class, List.of(new Money(1)), "List"),
                Arguments.of(Dated.class, new Dated(null, calendar("Asia/Tokyo"), null), "calendar"),
                Arguments.of(Dated.class, new Dated(Timestamp.from(Instant.EPOCH.plusNanos(1)), null, null), "date"),
                Arguments.of(User.class, new Admin(), "Admin"),
                Arguments.of(User.class, new Guest(), "Guest"),
                Arguments.of(Team.class, new Team(List.of(new Admin())), "Team.users"),
                Arguments.of(Escaped.class, new Escaped("&"), "Escaped.text = (not shown)"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("unreadable")
    <V> void codec_valueThatWouldChange_isRefused(Class<V> type, V value, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.codec(type).encode(value))
                .withMessageContainingAll("would be read as", message);
    }

    @Test
    void codec_fieldWhoseTypePromisesAnOrder_isRefused() {
        record Recent(List<LinkedHashSet<String>> seen) {}

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.codec(Recent.class).encode(new Recent(List.of(new LinkedHashSet<>()))))
                .withMessageContainingAll("seen", "order would be lost");
    }

    @Test
    void codec_cycleThatAnAnnotationBreaks_isStored() {
        Person person = new Person();
        person.partner = new Person();
        person.partner.partner = person;

        assertThat(Json.codec(Person.class).encode(person))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"partner\":{}}");
    }

    @Test
    void records_dateInACollectionThatWouldChange_isRefused() {
        RecordMapper<History> mapper = Writers.mapperOf(new History(Map.of()));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> mapper.update("k", old -> History.of(new Date(1), PRECISE))
                        .apply(Document.EMPTY))
                .withMessageContaining("History.times");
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
        RecordMapper<Account> mapper = Writers.mapperOf(new Account(null, null));

        assertThat(mapper.read("k", mapper.update("k", old -> account).apply(Document.EMPTY)))
                .usingRecursiveComparison()
                .isEqualTo(account);
    }

    @Test
    void whole_untypedValueThatWouldChangeItsClass_isRefused() {
        record Event(@Whole Map<String, Object> details) {}
        RecordMapper<Event> mapper = Writers.mapperOf(new Event(null));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> mapper.update("k", old -> new Event(Map.of("at", Instant.EPOCH)))
                        .apply(Document.EMPTY))
                .withMessageContainingAll("details", "would be read as");
    }
}
