package io.dynamo.json;

import static io.dynamo.json.Player.inPlace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.document.Document;
import io.dynamo.json.Player.Address;
import io.dynamo.json.internal.mapping.MappingAccess;
import io.dynamo.json.internal.mapping.RecordMapper;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the cases that a shortcut in the conversion between records and documents would get wrong. */
class RecordConversionTest {
    record User(boolean admin, String name, Set<String> tags, Map<String, String> notes) {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1,\"admin\":true",
                "\"a\",\"admin\":\"true\"",
                "1],\"admin\":true,\"x\":[",
                "\"a\\\"",
                "\"",
                "",
                "01",
                "1 2",
                "[1",
                "{a}",
                "\"\\x\""
            })
    void storedText_thatIsNotOneValue_isReadAsAString(String text) {
        RecordMapper<User> mapper = Writers.mapperOf(new User(false, "", Set.of(), Map.of()));
        Document stored = Document.EMPTY
                .set("/tags", MappingAccess.SET)
                .set(Document.path("/tags", text), MappingAccess.ELEMENT)
                .set("/name", text)
                .set(Document.path("/notes", text), text);

        assertThat(mapper.read("k", stored)).isEqualTo(new User(false, text, Set.of(text), Map.of(text, text)));
        Document cleared =
                mapper.update("k", inPlace(user -> user.tags.clear())).apply(stored);
        assertThat(cleared.children("/tags")).isEmpty();
    }

    @Test
    void mapEntry_thatChangesOnlyItsScale_isStored() {
        record Prices(Map<String, BigDecimal> all) {}
        Document stored = Document.EMPTY.set("/all/a", "1.0");

        Document changed = Writers.mapperOf(new Prices(Map.of()))
                .update("k", old -> new Prices(Map.of("a", new BigDecimal("1.00"))))
                .apply(stored);

        assertThat(changed.get("/all/a")).contains("1.00");
    }

    @Test
    void untouchedMapEntries_loseHiddenChanges_andGainNewFields() {
        record Homes(Map<String, Address> all) {}
        Document stored = Document.EMPTY
                .set("/all/a", "null")
                .set("/all/a/city", "\"hidden\"")
                .set("/all/b/city", "\"Rome\"");

        Document changed = Writers.mapperOf(new Homes(Map.of()))
                .update("k", UnaryOperator.identity())
                .apply(stored);

        assertThat(changed.children("/all/a")).isEmpty();
        assertThat(changed.children("/all/b")).containsExactly("city", "street");
    }

    @Test
    void sumOfZero_thatTheReadBackOmits_isNoLoss() {
        Document changed = Writers.mapperOf(Player.NEW)
                .update("k", inPlace(player -> player.items().put("axe", 0L)))
                .apply(Document.EMPTY.add("/items/axe", 1));

        assertThat(changed.children("/items")).isEmpty();
    }

    record Pair(Set<String> names) {
        static final List<Set<String>> BUILT = new ArrayList<>();

        Pair {
            BUILT.add(names);
            if (names.size() > 2) {
                throw new IllegalArgumentException("too many");
            }
        }
    }

    @Whole
    record Status(String value, long millis) {}

    @Whole
    record Euros(BigDecimal amount) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Euros ofCents(long cents) {
            return new Euros(BigDecimal.valueOf(cents, 2));
        }

        @JsonValue
        long cents() {
            return amount.movePointRight(2).longValueExact();
        }
    }

    record Offer(Euros price) {}

    @Test
    void conversion_thatChangesOnlyTheScaleOfADecimal_isAccepted() {
        Writers writers = new Writers();
        Offer free = new Offer(new Euros(BigDecimal.ZERO));

        Document stored = writers.put(Document.EMPTY, free, new Offer(new Euros(new BigDecimal("2.5"))));

        assertThat(writers.read(stored, free).price().cents()).isEqualTo(250);
    }

    record Door(String plain, Status timed) {}

    /** The remedy of modelling.md. */
    @Test
    void settingTheSameValue_losesToAnEarlierChange_unlessItComesWithItsTime() {
        Writers writers = new Writers();
        Door initial = new Door("", new Status("", 0));
        Document locked = writers.update(Document.EMPTY, initial, door -> new Door("locked", new Status("locked", 1)));
        Document earlier = writers.update(locked, initial, door -> new Door("open", new Status("open", 2)));
        Document later = writers.update(locked, initial, door -> new Door("locked", new Status("locked", 3)));

        assertThat(writers.read(Writers.merge(earlier, later), initial))
                .isEqualTo(new Door("open", new Status("locked", 3)));
    }

    @Test
    void update_returnsItsReadBack_whichChecksAChangeInPlace() {
        try (DynamoNode node = DynamoNode.open(DynamoConfig.empty().with("request.timeout", "10s"))) {
            Records<Pair> pairs = Records.open(node, "pairs", new Pair(Set.of()));
            Pair.BUILT.clear();

            assertThat(pairs.update("k", inPlace(pair -> pair.names.add("a"))).names)
                    .containsExactly("a");
            assertThat(pairs.updateIfPresent("k", inPlace(pair -> pair.names.add("b")))
                            .map(Pair::names))
                    .contains(Set.of("a", "b"));
            assertThat(Pair.BUILT)
                    .as("the old record and the read-back of each update")
                    .hasSize(4);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> pairs.update("k", inPlace(pair -> pair.names.add("c"))))
                    .withMessageContainingAll("cannot be stored", "the constructor of Pair rejects it");
        }
    }
}
