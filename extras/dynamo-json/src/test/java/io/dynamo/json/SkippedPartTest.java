package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonFormat;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Jackson skips these parts without a report. An update must not erase them. */
class SkippedPartTest {
    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 2, DynamoConfig.empty().with("storage.engine", "memory"));
    private final DynamoNode newNode = cluster.open("a");
    private final DynamoNode oldNode = cluster.open("b");
    private final Writers writers = new Writers();

    private <V> String replace(Class<V> type, String stored, UnaryOperator<V> change) {
        String store = type.getSimpleName().replace("[]", "s").toLowerCase(Locale.ROOT);
        Store<String> raw = newNode.store(store, Codec.utf8(), Reconciler.lastWriteWins());
        raw.put("k", stored.replace('\'', '"'));
        oldNode.store(store, Json.codec(type), Reconciler.lastWriteWins()).update("k", old -> old.map(change));
        return raw.get("k").value().orElseThrow().replace('"', '\'');
    }

    static class Migrating {
        Point at;
        boolean isAdmin;

        @JsonProperty
        void setRole(String role) {
            isAdmin = role.equals("ADMIN");
        }
    }

    @Test
    void fieldThatASetterTakes_isKnown() {
        assertThat(replace(Migrating.class, "{'at':[1,2],'role':'USER'}", old -> {
                    old.isAdmin = true;
                    return old;
                }))
                .isEqualTo("{'at':[1,2],'isAdmin':true}");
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
        record Latest(Point at, List<Object> lines) {
            Latest {
                lines = List.copyOf(lines.subList(0, Math.min(2, lines.size())));
            }
        }

        assertThat(replace(
                        Latest.class,
                        "{'added':{'a':[1]},'at':[1,2],'lines':['a','b','c']}",
                        old -> new Latest(old.at, List.of("x"))))
                .isEqualTo("{'added':{'a':[1]},'at':[1,2],'lines':['x']}");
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
    void nullDefault_onAFieldOrInAnArrayAtTheRoot_keepsTheObject() {
        record Tip(
                String note,

                @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind", defaultImpl = Void.class)
                Runnable payment) {}

        assertThat(replace(Tip.class, "{'note':'a','payment':{'kind':'card'}}", old -> new Tip("b", old.payment)))
                .isEqualTo("{'note':'b','payment':{'kind':'card'}}");
        assertThat(replace(Payment[].class, "[{'kind':'card'}]", old -> new Payment[] {old[0], new Cash(1)}))
                .isEqualTo("[{'kind':'card'},{'cents':1,'kind':'cash'}]");
    }

    @Test
    void wholeValueWithAnObjectThatIsReadAsNull_refusesItsChange() {
        record Card(String kind, int id) {}
        record NewBill(String note, Card payment) {}
        record NewAccount(@Whole NewBill bill) {}
        record Bill(String note, Payment payment) {}
        record Account(@Whole Bill bill) {}
        NewAccount none = new NewAccount(null);
        Card card = new Card("card", 1);
        Document stored = writers.put(Document.EMPTY, none, new NewAccount(new NewBill("a", card)));

        assertThatIllegalStateException()
                .isThrownBy(() -> writers.update(stored, new Account(null), _ -> new Account(new Bill("b", null))))
                .withMessageContaining("reads as null");
    }
}
