package io.dynamo.json;

import static io.dynamo.json.Player.inPlace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.dynamo.api.ReconcilerLaws;
import io.dynamo.api.ValueException;
import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import io.dynamo.json.Player.Address;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks which records can be stored, how they lie in a document, and how classes of different ages read them. */
class RecordMapperTest {
    private long millis = 1;

    enum Color {
        RED,
        GREEN {
            @Override
            public String toString() {
                return "green";
            }
        }
    }

    record Box<T>(T content) {}

    record Node(String name, Map<String, Node> children, Node next) {}

    record Scalars(
            boolean flag,
            char letter,
            double ratio,
            float small,
            Integer boxed,
            BigDecimal price,
            BigInteger big,
            UUID id,
            URI link,
            Color color,
            String isOdd,
            String xURL) {
        public boolean isDerived() {
            throw new AssertionError("only fields are stored");
        }
    }

    record Times(Instant at, LocalDate day, Duration length, ZonedDateTime zoned, OffsetDateTime offset) {}

    record Containers(
            Optional<String> nick,
            Optional<Address> home,
            Box<Set<Integer>> box,
            Set<Address> visited,
            Set<Set<Color>> palettes,
            Map<LocalDate, List<Address>> trips,
            Map<Color, Set<UUID>> tagged,
            SortedSet<Long> sorted,
            @Sum Map<Integer, Map<String, Integer>> scores) {}

    record Annotated(
            @JsonIgnore String secret,
            @JsonProperty("gold") @Sum long coins) {}

    static Stream<Arguments> initialAndFull() {
        Address rome = new Address("Rome", null);
        UUID id = new UUID(1, 2);
        return Stream.of(
                Arguments.of(
                        new Scalars(false, 'a', 0, 0, 1, BigDecimal.ONE, null, null, null, Color.RED, "", ""),
                        new Scalars(
                                true,
                                '"',
                                Double.NaN,
                                0.1f,
                                null,
                                new BigDecimal("1.000000000000000000010"),
                                BigInteger.TEN.pow(30),
                                id,
                                URI.create("a:b"),
                                Color.GREEN,
                                "{}",
                                "set")),
                Arguments.of(
                        new Times(Instant.EPOCH, null, Duration.ZERO, null, null),
                        new Times(
                                Instant.ofEpochSecond(1, 1),
                                LocalDate.of(2026, 1, 2),
                                Duration.ofNanos(1),
                                ZonedDateTime.parse("2026-01-02T03:04+01:00[Europe/Rome]"),
                                OffsetDateTime.parse("2026-01-02T03:04+05:30"))),
                Arguments.of(
                        new Containers(
                                Optional.of("x"),
                                Optional.empty(),
                                new Box<>(Set.of()),
                                Set.of(),
                                null,
                                Map.of(),
                                null,
                                new TreeSet<>(),
                                Map.of()),
                        new Containers(
                                Optional.empty(),
                                Optional.of(rome),
                                new Box<>(Set.of(1, 2)),
                                Set.of(rome),
                                Set.of(Set.of(Color.RED, Color.GREEN), Set.of()),
                                Map.of(LocalDate.EPOCH, List.of(rome, rome)),
                                Map.of(Color.GREEN, Set.of(id), Color.RED, Set.of()),
                                new TreeSet<>(List.of(9L, 10L)),
                                Map.of(7, Map.of("a/b~", -1, "", 2)))),
                Arguments.of(
                        new Node("", Map.of(), new Node("tail", Map.of(), null)),
                        new Node(
                                "root",
                                Map.of("a", new Node("a", Map.of("b", new Node(null, null, null)), null)),
                                null)),
                Arguments.of(new Annotated("", 0), new Annotated("kept", 3)));
    }

    @ParameterizedTest
    @MethodSource("initialAndFull")
    <R extends Record> void supportedTypes_surviveAChangeAndItsReversal(R initial, R full) {
        Document filled = change(Document.EMPTY, initial, old -> full);
        Document emptied = change(filled, initial, old -> initial);

        assertThat(read(Document.EMPTY, initial)).isEqualTo(initial);
        assertThat(read(filled, initial)).isEqualTo(full);
        assertThat(change(filled, initial, old -> full)).isEqualTo(filled);
        assertThat(read(emptied, initial)).isEqualTo(initial);
        assertThat(read(change(emptied, initial, old -> full), initial)).isEqualTo(full);
    }

    @Test
    void arraysAndLists_changedInPlace_areStored_andTheInitialRecordStays() {
        record Raw(byte[] bytes, @Whole List<String> lines) {}
        RecordMapper<Raw> mapper = Writers.mapperOf(new Raw(new byte[] {1}, List.of("a")));

        Document changed = mapper.update("k", inPlace(raw -> {
                    raw.bytes[0] = 2;
                    raw.lines.add("b");
                }))
                .apply(Document.EMPTY);

        assertThat(Json.of(changed)).isEqualTo("{\"bytes\":\"Ag==\",\"lines\":[\"a\",\"b\"]}");
        assertThat(mapper.read("k", changed).bytes).containsExactly(2);
        assertThat(mapper.read("k", Document.EMPTY).bytes).containsExactly(1);
    }

    static Stream<Arguments> refused() {
        record Pet(Runnable trick) {}
        record Nested(Map<String, List<Pet>> pets) {}
        record Recent(LinkedHashSet<String> seen) {}
        record Steps(List<LinkedHashMap<String, String>> steps) {}
        record Board(SortedSet<Address> best) {}
        record Frozen(@Whole Player player) {}
        record Twice(String a, @StoredAs("a") String b) {}
        record Keys(Map<Address, String> byAddress) {}
        record Ratio(@Sum double ratio) {}
        record Listed(Player best, List<Player> team) {}
        return Stream.of(
                Arguments.of(new Nested(Map.of()), "Nested.pets.trick has the type java.lang.Runnable"),
                Arguments.of(
                        new Recent(null), "Recent.seen is a java.util.LinkedHashSet<java.lang.String>, whose order"),
                Arguments.of(new Steps(null), "Steps.steps is a java.util.LinkedHashMap"),
                Arguments.of(new Board(null), "Board.best is a java.util.SortedSet"),
                Arguments.of(new Frozen(null), "Frozen.player.coins is a @Sum inside"),
                Arguments.of(new Twice("", ""), "Twice.b is stored as 'a'"),
                Arguments.of(new Box<>(""), "Box.content has the type java.lang.Object"),
                Arguments.of(new Keys(Map.of()), "Keys.byAddress has the type java.util.Map<"),
                Arguments.of(new Ratio(0), "Ratio.ratio is a @Sum of double"),
                Arguments.of(new Listed(null, List.of()), "Listed.team.coins is a @Sum inside a list"),
                Arguments.of(Player.NEW.plus(100), "Player.coins = 100 in the initial record; allowed: 0"),
                Arguments.of(new Player("", 0, Set.of("new"), Map.of(), Map.of()), "Player.badges = [\"new\"]"),
                Arguments.of(
                        new Node("", null, new Node("", Map.of("a", new Node("", null, null)), null)),
                        "Node.next.children = "));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void recordThatCannotBeMerged_isRefusedWithTheFieldsName(Record initial, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Writers.mapperOf(initial))
                .withMessageStartingWith(message);
    }

    @Test
    void put_ofZeroForAnEntryOfSums_setsIt() {
        record Stock(@Sum Map<String, Long> counts) {}
        Writers writers = new Writers();
        Document stored = writers.put(Document.EMPTY, new Stock(Map.of()), new Stock(Map.of("a", 1L)));

        stored = writers.put(stored, new Stock(Map.of()), new Stock(Map.of("a", 0L)));

        assertThat(stored.get("/counts/a")).hasValue("0");
    }

    @Test
    void newerClass_readsMissingFieldsFromTheInitialRecord_orAsEmpty() {
        record Place(
                String city, int floor, String zip, Set<String> keys, List<String> notes, Optional<Set<String>> more) {}
        record Newer(String name, String language, Map<String, Place> homes) {}
        Document old = change(Document.EMPTY, Player.NEW, inPlace(p -> p.homes().put("a", new Address("Rome", ""))));

        assertThat(read(old, new Newer("?", "en", Map.of())))
                .isEqualTo(new Newer(
                        "nobody",
                        "en",
                        Map.of("a", new Place("Rome", 0, null, Set.of(), List.of(), Optional.empty()))));
    }

    @Test
    void plainNumberAndList_canBecomeASumAndASet_whileTheOlderClassStillRuns() {
        record Older(long coins, @Whole List<String> badges) {}
        Older initial = new Older(0, List.of());
        Document document = change(Document.EMPTY, initial, old -> new Older(10, List.of("b", "a")));

        document = change(
                document, Player.NEW, p -> new Player("", p.coins() + 1, Set.of("a", "c"), p.items(), p.homes()));
        assertThat(read(document, initial)).isEqualTo(new Older(11, List.of("a", "c")));
        document = change(document, initial, old -> new Older(old.coins + 1, old.badges));

        assertThat(read(document, Player.NEW).coins()).isEqualTo(12);
    }

    @Test
    void olderClass_removesAnElementThatHasFieldsItDoesNotKnow_andKeepsTheOthersWhole() {
        record Town(String city) {}
        record Older(Set<Town> visited) {}
        record Newer(Set<Address> visited) {}
        Address pisa = new Address("Pisa", "Via B");
        Document both =
                change(Document.EMPTY, new Newer(Set.of()), n -> new Newer(Set.of(new Address("Rome", "Via A"), pisa)));

        Document one = change(both, new Older(Set.of()), inPlace(o -> o.visited.remove(new Town("Rome"))));

        assertThat(read(one, new Newer(Set.of())).visited).containsExactly(pisa);
    }

    @Test
    void sum_thatWouldOverflow_isRefused() {
        record Small(@Sum int count) {}
        Document large = change(Document.EMPTY, Player.NEW, p -> p.plus((1L << 53) - 1));
        Document full = change(Document.EMPTY, new Small(0), s -> new Small(Integer.MAX_VALUE));

        for (long amount : new long[] {1, Long.MAX_VALUE, Long.MIN_VALUE}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> change(large, Player.NEW, p -> p.plus(amount)))
                    .withMessageContainingAll("/coins", "allowed: -9007199254740991 to 9007199254740991");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> change(full, new Small(0), s -> new Small(s.count + 1)))
                .withMessageContaining("/count overflows an int");
    }

    @Test
    void sum_thatConcurrentUpdatesTookOutOfItsRange_isExact_andMayShrink() {
        long most = (1L << 53) - 1;
        Document merged = Document.RECONCILER.merge(
                change(Document.EMPTY, Player.NEW, p -> p.plus(most)),
                change(Document.EMPTY, Player.NEW, p -> p.plus(most)));

        assertThat(read(change(merged, Player.NEW, p -> p.plus(-1)), Player.NEW).coins())
                .isEqualTo(2 * most - 1);
    }

    @ParameterizedTest
    @CsvSource({"/coins, 1.5", "/coins, '\"7\"'", "/homes, 3", "/badges, 3"})
    void value_ofAnotherType_failsWithKeyAndField(String path, String value) {
        assertThatExceptionOfType(ValueException.class)
                .isThrownBy(() -> read(Document.EMPTY.set(path, value), Player.NEW))
                .withMessageContainingAll("s/k cannot be read as Player", path.substring(1));
    }

    @Test
    void document_isShownAsPlainJson() {
        Document document = change(
                Document.EMPTY,
                Player.NEW,
                p -> new Player(
                        p.name(), 5, Set.of("b", "a"), Map.of("axe", 2L), Map.of("main", new Address("Rome", null))));

        assertThat(Json.of(document.set("/note", "no JSON")).replace('"', '\''))
                .isEqualTo("{'badges':['a','b'],'coins':5,'homes':{'main':{'city':'Rome','street':null}},"
                        + "'items':{'axe':2},'name':'nobody','note':'no JSON'}");
    }

    @Test
    void randomUpdates_readBackAsWritten_andTheirDocumentsObeyTheMergeLaws() {
        List<Document> history = new ArrayList<>(List.of(Document.EMPTY));
        ReconcilerLaws.check(
                Document.RECONCILER,
                random -> {
                    Document a = history.get(random.nextInt(history.size()));
                    Document b = history.get(random.nextInt(history.size()));
                    Player next = randomPlayer(random);
                    Document changed = change(Document.RECONCILER.merge(a, b), Player.NEW, old -> next);
                    assertThat(read(changed, Player.NEW)).isEqualTo(next);
                    if (history.size() < 20) {
                        history.add(changed);
                    }
                    return changed;
                },
                Document.CODEC,
                1,
                150);
    }

    private static Player randomPlayer(RandomGenerator random) {
        Player player = new Player(
                "n" + random.nextInt(2), random.nextInt(5), new HashSet<>(), new HashMap<>(), new HashMap<>());
        for (int i = random.nextInt(3); i > 0; i--) {
            player.badges().add("b" + random.nextInt(3));
            player.items().put("i" + random.nextInt(3), random.nextLong(1, 4));
            player.homes()
                    .put(
                            "h" + random.nextInt(2),
                            random.nextInt(4) == 0 ? null : new Address("c" + random.nextInt(2), "s" + i));
        }
        return random.nextInt(6) == 0 ? new Player(null, 0, null, null, null) : player;
    }

    private <R extends Record> Document change(Document stored, R initial, UnaryOperator<R> change) {
        millis++;
        return Writers.mapperOf(initial).update("k", change).apply(stored).stamp(new WriteId(millis, millis));
    }

    private static <R extends Record> R read(Document stored, R initial) {
        return Writers.mapperOf(initial).read("k", stored);
    }
}
