package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.SimulatedCluster;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.util.StdConverter;

/** Jackson hands these parts to a class, or skips them, without a report. An update must not erase them. */
class SkippedPartTest {
    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 2, DynamoConfig.empty().with("storage.engine", "memory"));
    private final DynamoNode newNode = cluster.open("a");
    private final DynamoNode oldNode = cluster.open("b");
    private final Writers writers = new Writers();

    private <V> String replace(Class<V> type, String stored, UnaryOperator<V> change) {
        String store = type.getSimpleName().toLowerCase(Locale.ROOT);
        Store<String> raw = newNode.store(store, Codec.utf8(), Reconciler.lastWriteWins());
        raw.put("k", stored.replace('\'', '"'));
        oldNode.store(store, Json.codec(type), Reconciler.lastWriteWins()).update("k", old -> old.map(change));
        return raw.get("k").value().orElseThrow().replace('"', '\'');
    }

    static class WithSetter {
        String name;

        WithSetter named(String name) {
            this.name = name;
            return this;
        }

        @JsonProperty
        void setLimit(int limit) {}

        @JsonProperty
        void setSince(Instant since) {}

        @JsonProperty
        void setFormerName(String formerName) {
            name = formerName;
        }
    }

    @Test
    void fieldsThatASetterDrops_stayStored() {
        String stored = "{'limit':5,'name':'ann','since':'2020-01-01T00:00:00Z'}";

        assertThat(replace(WithSetter.class, stored, old -> old.named("bob"))).isEqualTo(stored.replace("ann", "bob"));
    }

    @Test
    void fieldThatASetterMigrates_isRewritten() {
        assertThat(replace(WithSetter.class, "{'formerName':'ann'}", old -> old.named(old.name + "e")))
                .isEqualTo("{'name':'anne'}");
    }

    static final class WithCreator {
        final String name;

        @JsonCreator
        WithCreator(@JsonProperty("name") String name, @JsonProperty("limit") int limit) {
            this.name = name;
        }
    }

    @JsonDeserialize(builder = WithBuilder.Builder.class)
    record WithBuilder(String name) {
        @JsonPOJOBuilder(withPrefix = "")
        static class Builder {
            String name;
            int limit;

            WithBuilder build() {
                return new WithBuilder(name);
            }
        }
    }

    @JsonDeserialize(converter = Converted.Reader.class)
    record Converted(String name) {
        record Form(String name, int limit) {}

        static class Reader extends StdConverter<Form, Converted> {
            @Override
            public Converted convert(Form form) {
                return new Converted(form.name);
            }
        }
    }

    @Test
    void fieldThatACreatorBuilderOrConverterDrops_staysStored() {
        String stored = "{'limit':5,'name':'ann'}";

        assertThat(List.of(
                        replace(WithCreator.class, stored, _ -> new WithCreator("bob", 0)),
                        replace(WithBuilder.class, stored, _ -> new WithBuilder("bob")),
                        replace(Converted.class, stored, _ -> new Converted("bob"))))
                .containsOnly("{'limit':5,'name':'bob'}");
    }

    static class Renamed extends WithSetter {
        @JsonAlias("day")
        DayOfWeek restDay = DayOfWeek.SUNDAY;
    }

    @Test
    void formerNameWithTheDefaultConstant_isRewritten() {
        assertThat(replace(Renamed.class, "{'day':'SUNDAY','limit':5}", old -> {
                    old.restDay = DayOfWeek.MONDAY;
                    return old;
                }))
                .isEqualTo("{'limit':5,'name':null,'restDay':'MONDAY'}");
    }

    @Test
    void removedFieldOfANestedRecord_isErased() {
        @JsonIgnoreProperties("removed")
        record City(String name) {}
        record Address(City city) {}
        record Shop(Address address, WithSetter owner) {}
        String stored = "{'address':{'city':{'name':'Ulm','removed':1}},'owner':{'name':'ann'}}";

        assertThat(replace(Shop.class, stored, old -> new Shop(old.address, old.owner.named("bob"))))
                .isEqualTo("{'address':{'city':{'name':'Ulm'}},'owner':{'name':'bob'}}");
    }

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Point(int x, int y) {}

    record Route(String name, Point start, List<Point> stops) {}

    @Test
    void surplusElementsOfAnUnchangedValue_stayStored() {
        String stored = "{'name':'a','start':[1,2,3],'stops':[[4,5,6],[7,8]]}";

        assertThat(replace(
                        Route.class,
                        stored,
                        old -> new Route("b", old.start, old.stops.reversed().subList(1, 2))))
                .isEqualTo("{'name':'b','start':[1,2,3],'stops':[[4,5,6]]}");
    }

    @Test
    void editedOrMovedValueWithSurplusElements_refusesTheUpdate() {
        String stored = "{'name':'a','start':[1,2,3],'stops':[[4,5,6]]}";

        for (UnaryOperator<Route> change : List.<UnaryOperator<Route>>of(
                old -> new Route("a", new Point(0, 2), old.stops),
                old -> new Route("a", old.start, List.of(new Point(0, 5))),
                old -> new Route("a", null, List.of(old.stops.getFirst(), old.start)))) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> replace(Route.class, stored, change))
                    .withMessageContaining("that this class skips");
        }
    }

    @Test
    void arrayShapeOnAField_keepsSurplusElements() {
        record Size(int width) {}
        record Box(
                String name,

                @JsonFormat(shape = JsonFormat.Shape.ARRAY) Size size) {}

        assertThat(replace(Box.class, "{'name':'a','size':[1,2]}", old -> new Box("b", old.size)))
                .isEqualTo("{'name':'b','size':[1,2]}");
    }

    @Test
    void listThatAConstructorCaps_isNotMistakenForSurplus() {
        record Latest(Point at, List<String> lines) {
            Latest {
                lines = List.copyOf(lines.subList(0, Math.min(2, lines.size())));
            }
        }

        assertThat(replace(Latest.class, "{'at':[1,2],'lines':['a','b','c']}", old -> new Latest(old.at, List.of("x"))))
                .isEqualTo("{'at':[1,2],'lines':['x']}");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind", defaultImpl = Void.class)
    @JsonSubTypes(@JsonSubTypes.Type(Cash.class))
    interface Payment {}

    @JsonTypeName("cash")
    record Cash(int cents) implements Payment {}

    record Order(String note, Payment deposit, List<Payment> payments) {}

    @Test
    void objectsThatAreReadAsNull_stayStored_untilTheyAreReplaced() {
        String stored = "{'deposit':{'id':1,'kind':'card'},'note':'a','payments':[{'id':2,'kind':'card'}]}";

        assertThat(replace(Order.class, stored, old -> new Order("b", old.deposit, old.payments)))
                .isEqualTo(stored.replace("'a'", "'b'"));
        assertThat(replace(Order.class, stored, old -> {
                    List<Payment> payments = new ArrayList<>(old.payments);
                    payments.add(new Cash(3));
                    return new Order("a", new Cash(4), payments);
                }))
                .isEqualTo("{'deposit':{'cents':4,'kind':'cash'},'note':'a',"
                        + "'payments':[{'id':2,'kind':'card'},{'cents':3,'kind':'cash'}]}");
    }

    @Test
    void wholeValuesOfARecord_keepWhatTheirClassesSkip() {
        record Card(String kind, int id) {}
        record NewBill(String note, Card payment) {}
        record Member(String name, int limit) {}
        record NewAccount(@Whole NewBill bill, @Whole Member owner) {}
        record Bill(String note, Payment payment) {}
        record Account(@Whole Bill bill, @Whole WithCreator owner) {}
        NewAccount none = new NewAccount(null, null);
        Card card = new Card("card", 1);
        Document stored = writers.put(Document.EMPTY, none, new NewAccount(new NewBill("a", card), new Member("x", 5)));

        stored = writers.update(
                stored, new Account(null, null), old -> new Account(new Bill("b", old.bill.payment), old.owner));
        stored = writers.update(stored, new Account(null, null), old -> new Account(old.bill, new WithCreator("y", 0)));

        assertThat(writers.read(stored, none)).isEqualTo(new NewAccount(new NewBill("b", card), new Member("y", 5)));
    }
}
