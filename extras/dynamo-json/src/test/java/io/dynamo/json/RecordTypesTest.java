package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.dynamo.api.Codec;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a value is read back or refused, that whole values stay whole, and that classes can change. */
class RecordTypesTest {
    private long millis = 1;

    @Whole
    sealed interface Payment {}

    record Card(@StoredAs("digits") String last4) implements Payment {}

    sealed interface Offline extends Payment {}

    record Cash() implements Offline {}

    enum Free implements Payment {
        GIFT
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(Dog.class))
    interface Pet {}

    @JsonTypeName("dog")
    record Dog(@JsonIgnore String name) implements Pet {}

    static class Settings {
        public final boolean push;

        @JsonCreator
        Settings(@JsonProperty("push") boolean push) {
            this.push = push;
        }
    }

    static class MoreSettings extends Settings {
        public int volume = 3;

        MoreSettings() {
            super(true);
        }
    }

    record Money(long amount, String currency) {}

    record Price(Money price) {}

    record WholePrice(@Whole Money price) {}

    record User(@Whole Settings settings) {}

    static Stream<Arguments> readable() {
        record Everyday(
                Locale locale, Map<Currency, Date> since, TimeZone zone, Charset charset, OptionalInt age, ZoneId id) {}
        record Payments(
                Payment first,
                Optional<Payment> second,
                Set<Payment> set,
                List<Payment> list,
                Map<String, Payment> map) {}
        record Loose(
                @Whole Pet pet,
                @Whole Map<String, Object> more,
                @Whole Object any,
                Set<String> texts) {}
        record Swapped(
                @StoredAs("b") String a, @StoredAs("a") @Sum long b, EnumSet<Free> free, List<Set<Payment>> deep) {}
        Card card = new Card("1234");
        return Stream.of(
                Arguments.of(
                        new Everyday(null, Map.of(), null, null, OptionalInt.empty(), null),
                        new Everyday(
                                Locale.forLanguageTag("zh-Hant-TW"),
                                Map.of(Currency.getInstance("EUR"), new Date(7)),
                                TimeZone.getTimeZone("UTC"),
                                StandardCharsets.UTF_8,
                                OptionalInt.of(3),
                                ZoneId.of("Europe/Rome"))),
                Arguments.of(
                        new Payments(new Cash(), Optional.empty(), Set.of(), List.of(), Map.of()),
                        new Payments(
                                card,
                                Optional.of(card),
                                Set.of(card, new Cash(), Free.GIFT),
                                List.of(card),
                                Map.of("a", new Cash()))),
                Arguments.of(
                        new Loose(null, Map.of("a", 1), null, Set.of()),
                        new Loose(
                                new Dog("Rex"),
                                Map.of("b", List.of(1.5)),
                                Map.of("c", "d"),
                                Set.of("\"", "\\", "\n", "é/~", ""))),
                Arguments.of(
                        new Swapped("", 0, null, null),
                        new Swapped("x", 2, EnumSet.of(Free.GIFT), List.of(Set.of(card)))),
                Arguments.of(new User(null), new User(new Settings(true))));
    }

    @ParameterizedTest
    @MethodSource("readable")
    <R extends Record> void everydayAndWholeTypes_areReadBack(R initial, R full) {
        Document filled = change(Document.EMPTY, initial, old -> full);

        assertThat(read(filled, initial)).usingRecursiveComparison().isEqualTo(full);
        assertThat(change(filled, initial, old -> old)).isEqualTo(filled);
        assertThat(read(change(filled, initial, old -> initial), initial)).isEqualTo(initial);
    }

    static Stream<Arguments> unreadable() {
        record Notes(Map<String, String> notes) {}
        record Account(BigDecimal balance) {}
        record Boards(Map<String, SortedSet<String>> best) {}
        record Ranks(SortedMap<String, Long> ranks) {}
        return Stream.of(
                Arguments.of(new Notes(Map.of()), new Notes(Map.of("k".repeat(60_000), "")), "notes"),
                Arguments.of(
                        new Account(null), new Account(new BigDecimal("1.0001").pow(365)), "/balance cannot be stored"),
                Arguments.of(
                        new Boards(Map.of()),
                        new Boards(Map.of("a", new TreeSet<>(Comparator.reverseOrder()))),
                        "Boards.best.comparator"),
                Arguments.of(
                        new Ranks(null),
                        new Ranks(new TreeMap<>(String.CASE_INSENSITIVE_ORDER)),
                        "Ranks.ranks.comparator"),
                Arguments.of(new User(null), new User(new MoreSettings()), "settings = "));
    }

    @ParameterizedTest(name = "{2}")
    @MethodSource("unreadable")
    <R extends Record> void value_thatWouldNotBeReadBack_isRefusedByUpdateAndPut(R initial, R value, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> change(Document.EMPTY, initial, old -> value))
                .withMessageContaining(message);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Writers.mapperOf(initial).put("k", value).apply(Optional.empty()))
                .withMessageContaining(message);
    }

    @Test
    void codec_readsSealedTypesAndAnnotatedSets_andRefusesWhatItCouldNotRead() {
        record Days(@JsonFormat(pattern = "dd.MM.yyyy") Set<LocalDate> days, Set<Payment> paid) {}
        Days days = new Days(Set.of(LocalDate.EPOCH), Set.of(new Cash()));
        Codec<Payment> payments = Json.codec(Payment.class);

        assertThat(Json.codec(Days.class).decode(Json.codec(Days.class).encode(days)))
                .isEqualTo(days);
        assertThat(payments.decode(payments.encode(new Card("1")))).isEqualTo(new Card("1"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.codec(BigDecimal.class).encode(BigDecimal.TEN.pow(1_001)));
    }

    @Test
    void whole_onAFieldOrOnTheRecord_isNeverMixed() {
        @Whole
        record Fee(long amount, String currency) {}

        assertThat(merged(
                                new WholePrice(new Money(100, "EUR")),
                                new WholePrice(new Money(100, "USD")),
                                new WholePrice(new Money(120, "EUR")))
                        .price)
                .isEqualTo(new Money(120, "EUR"));
        assertThat(merged(new Fee(100, "EUR"), new Fee(100, "USD"), new Fee(120, "EUR")))
                .isEqualTo(new Fee(120, "EUR"));
    }

    @Test
    void field_becomesWhole_whileTheOlderClassStillChangesItsParts() {
        Document whole = change(Document.EMPTY, new WholePrice(null), old -> new WholePrice(new Money(1, "EUR")));
        Document parts = change(whole, new Price(null), old -> new Price(new Money(2, old.price.currency)));

        assertThat(read(parts, new WholePrice(null)).price).isEqualTo(new Money(2, "EUR"));
    }

    @Test
    void valuesEqualToTheInitialOnes_doNotFollowANewInitialRecord() {
        record Profile(boolean newsletter, String nick, Money limit, Money debt, List<String> tabs, Set<String> tags) {}
        Profile chosen = new Profile(false, null, new Money(1, "EUR"), null, List.of(), Set.of());
        Money other = new Money(2, "USD");

        assertThat(read(
                        change(Document.EMPTY, chosen, old -> chosen),
                        new Profile(true, "x", other, other, null, null)))
                .isEqualTo(chosen);
    }

    @Test
    void olderClass_withAPlainNumber_doesNotStoreASumAgain() {
        record Older(long coins) {}
        Document summed = change(Document.EMPTY, Player.NEW, p -> p.plus(5));

        assertThat(read(change(summed, new Older(0), old -> old), Player.NEW).coins())
                .isEqualTo(5);
    }

    private <R extends Record> R merged(R initial, R earlier, R later) {
        Document start = change(Document.EMPTY, initial, old -> old);
        Document first = change(start, initial, old -> earlier);
        return read(Document.RECONCILER.merge(first, change(start, initial, old -> later)), initial);
    }

    private <R extends Record> Document change(Document stored, R initial, UnaryOperator<R> change) {
        millis += 60_000;
        return Writers.mapperOf(initial).update("k", change).apply(stored).stamp(new WriteId(millis, millis));
    }

    private static <R extends Record> R read(Document stored, R initial) {
        return Writers.mapperOf(initial).read("k", stored);
    }

    @Test
    void localeWithAScript_isReadBack_asKeyAndValue() {
        record Fallbacks(Map<Locale, Locale> next) {}
        Locale taiwan = Locale.forLanguageTag("zh-Hant-TW");
        Fallbacks all = new Fallbacks(Map.of(taiwan, Locale.US, Locale.US, Locale.ROOT, Locale.ROOT, taiwan));
        RecordMapper<Fallbacks> mapper = Writers.mapperOf(new Fallbacks(Map.of()));

        assertThat(mapper.read("k", mapper.update("k", old -> all).apply(Document.EMPTY)))
                .isEqualTo(all);
    }
}
