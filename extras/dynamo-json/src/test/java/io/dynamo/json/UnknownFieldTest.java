package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.testkit.SimulatedCluster;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An old release's update keeps the fields that a new release has added, or it throws. */
class UnknownFieldTest {
    private final SimulatedCluster cluster =
            SimulatedCluster.start(1, 2, DynamoConfig.empty().with("storage.engine", "memory"));
    private final DynamoNode newNode = cluster.open("a");
    private final DynamoNode oldNode = cluster.open("b");
    private final Writers writers = new Writers();

    record OldLine(String sku, int quantity) {}

    record Line(String sku, int quantity, boolean isGift) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record OldOrder(OldLine first, List<OldLine> lines, Set<OldLine> saved, Map<String, OldLine> bySku) {}

    record Order(Line first, List<Line> lines, Set<Line> saved, Map<String, Line> bySku, boolean isBlocked) {}

    record OldWhole(@Whole List<OldLine> lines, @Whole Set<OldLine> saved) {}

    record NewWhole(@Whole List<Line> lines, @Whole Set<Line> saved) {}

    private static final Line A = new Line("a", 1, true);
    private static final Line B = new Line("b", 1, true);
    private static final Line C = new Line("c", 1, true);
    private static final Order ORDER = new Order(A, List.of(A, B, C), Set.of(A, B), Map.of("a", A), true);

    /** The places in which an order is stored. */
    enum Way {
        CODEC,
        WHOLE,
        MERGED
    }

    private Order updateByOldRelease(Way way, UnaryOperator<OldOrder> change) {
        if (way == Way.CODEC) {
            Store<Order> newer = newNode.store("orders", Json.codec(Order.class), Reconciler.lastWriteWins());
            newer.put("k", ORDER);
            oldNode.store("orders", Json.codec(OldOrder.class), Reconciler.lastWriteWins())
                    .update("k", old -> old.map(change));
            return newer.get("k").value().orElseThrow();
        } else if (way == Way.WHOLE) {
            NewWhole none = new NewWhole(null, null);
            Document stored = writers.put(Document.EMPTY, none, new NewWhole(ORDER.lines, ORDER.saved));
            stored = writers.update(stored, new OldWhole(null, null), old -> {
                OldOrder next = change.apply(new OldOrder(null, old.lines, old.saved, Map.of()));
                return new OldWhole(next.lines, next.saved);
            });
            NewWhole read = writers.read(stored, none);
            return new Order(null, read.lines, read.saved, Map.of(), false);
        }
        Order initial = new Order(null, List.of(), Set.of(), Map.of(), false);
        Document stored = writers.put(Document.EMPTY, initial, ORDER);
        return writers.read(writers.update(stored, new OldOrder(null, List.of(), Set.of(), Map.of()), change), initial);
    }

    private Order changeByOldRelease(Way way, Consumer<OldOrder> change) {
        return updateByOldRelease(way, Player.inPlace(change));
    }

    @ParameterizedTest
    @EnumSource(names = {"CODEC", "MERGED"})
    void editOfFieldsAndMapValues_keepsNewFieldsAtEveryLevel(Way way) {
        OldLine edited = new OldLine("a", 2);

        Order order = updateByOldRelease(way, old -> new OldOrder(edited, old.lines, old.saved, Map.of("a", edited)));

        Line expected = new Line("a", 2, true);
        assertThat(order).isEqualTo(new Order(expected, ORDER.lines, ORDER.saved, Map.of("a", expected), true));
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void insertMoveAndRemoval_keepTheFieldsOfTheOtherElements(Way way) {
        Order order = changeByOldRelease(way, old -> {
            Collections.reverse(old.lines);
            old.lines.add(1, new OldLine("d", 1));
            old.saved.remove(new OldLine("a", 1));
        });

        assertThat(order.lines).containsExactly(C, new Line("d", 1, false), B, A);
        assertThat(order.saved).containsExactly(B);
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void appendToACappedList_isNoEdit(Way way) {
        Order order = changeByOldRelease(way, old -> {
            old.lines.remove(0);
            old.lines.add(new OldLine("d", 1));
        });

        assertThat(order.lines).containsExactly(B, C, new Line("d", 1, false));
    }

    static Stream<Arguments> edits() {
        List<Consumer<OldOrder>> edits = List.of(
                old -> old.lines.set(1, new OldLine("b", 2)),
                old -> old.saved.add(old.lines.remove(2)),
                old -> old.lines.add(new OldLine(old.lines.remove(0).sku, 2)),
                old -> {
                    old.saved.remove(new OldLine("a", 1));
                    old.saved.add(new OldLine("a", 2));
                });
        return Stream.of(Way.values()).flatMap(way -> edits.stream().map(edit -> Arguments.of(way, edit)));
    }

    @ParameterizedTest
    @MethodSource("edits")
    void editOfAnElement_isRefused(Way way, Consumer<OldOrder> edit) {
        assertThatIllegalStateException()
                .isThrownBy(() -> changeByOldRelease(way, edit))
                .withMessageContainingAll("isGift", "@JsonIgnoreProperties");
    }

    @Test
    void fieldThatIsDeclaredAsRemoved_isErased() {
        @JsonIgnoreProperties("isGift")
        record Trimmed(String sku, int quantity) {}
        record Before(List<Line> lines) {}
        record After(List<Trimmed> lines) {}
        Document stored = writers.put(Document.EMPTY, new Before(List.of()), new Before(List.of(A)));

        stored = writers.change(stored, new After(List.of()), old -> old.lines.set(0, new Trimmed("a", 2)));

        assertThat(Json.of(stored)).isEqualTo("{\"lines\":[{\"quantity\":2,\"sku\":\"a\"}]}");
    }

    sealed interface Payment {}

    record Card(String number) implements Payment {}

    record Cash(@JsonAlias("pence") int cents) implements Payment {}

    @ParameterizedTest
    @ValueSource(strings = {"{'@type':'Card','number':'1','isVerified':true}", "{'@type':'Cash','pence':1}"})
    void fieldOfAnotherSubtypeOrUnderAnAlias_isNotCarriedOver(String stored) {
        Store<String> texts = newNode.store("payments", Codec.utf8(), Reconciler.lastWriteWins());
        texts.put("k", stored.replace('\'', '"'));

        oldNode.store("payments", Json.codec(Payment.class), Reconciler.lastWriteWins())
                .update("k", old -> Optional.of(new Cash(5)));

        assertThat(texts.get("k").value()).hasValue("{\"@type\":\"Cash\",\"cents\":5}");
    }

    private <V> String update(Class<V> type, String stored, UnaryOperator<V> change) {
        Store<String> texts = newNode.store("values", Codec.utf8(), Reconciler.lastWriteWins());
        texts.put("k", stored.replace('\'', '"'));
        oldNode.store("values", Json.codec(type), Reconciler.lastWriteWins()).update("k", old -> old.map(change));
        return texts.get("k").value().orElseThrow().replace('"', '\'');
    }

    @Test
    void replacedSubtype_leavesTheFieldsOfItsNeighbour() {
        record Wallet(Payment a, Payment b, double z) {}
        String card = "{'@type':'Card','isBlocked':true,'number':'1'}";

        assertThat(update(
                        Wallet.class,
                        "{'a':" + card + ",'b':" + card + ",'z':-0.0}",
                        old -> new Wallet(new Cash(5), old.b, old.z)))
                .isEqualTo("{'a':{'@type':'Cash','cents':5},'b':" + card + ",'z':-0.0}");
    }

    @Test
    void swapRenameOrRemovalOfATwin_isRefused() {
        record Pair(Card a, Card b, Map<String, Card> byName, List<Card> all) {}
        String one = "{'number':'1','owner':'ann'}";
        String stored =
                "{'a':" + one + ",'b':{'number':'2','owner':'bob'},'byName':{'x':{'number':'3','owner':'cy'}},'all':["
                        + one + ",{'number':'1','owner':'di'}]}";
        List<UnaryOperator<Pair>> changes = List.of(
                old -> new Pair(old.b, old.a, old.byName, old.all),
                old -> new Pair(old.a, old.b, Map.of("y", old.byName.get("x")), old.all),
                old -> new Pair(old.a, old.b, old.byName, old.all.subList(1, 2)));

        for (UnaryOperator<Pair> change : changes) {
            assertThatIllegalStateException()
                    .isThrownBy(
                            () -> update(Pair.class, stored.replace("{'number'", "{'@type':'Card','number'"), change))
                    .withMessageContaining("owner");
        }
    }

    @Test
    void rotationOfAWholeList_whichMayBeACappedAppend_isRefused() {
        record Log(List<OldLine> all) {}
        String stored = "{'all':[{'at':1,'quantity':1,'sku':'a'},{'at':2,'quantity':1,'sku':'b'}],'isOpen':true}";

        assertThatIllegalStateException()
                .isThrownBy(() ->
                        update(Log.class, stored, old -> new Log(List.of(old.all.get(1), new OldLine("a", 1)))))
                .withMessageContaining("[at]");
    }

    @Test
    void moveOfAMergedRecord_isRefused_butNotItsRemoval() {
        record Task(@Id String id, String owner) {}
        record OldTask(@Id String id) {}
        record Board(List<Task> open, List<Task> done, Map<String, Line> lines) {}
        record OldBoard(List<OldTask> open, List<OldTask> done, Map<String, OldLine> lines) {}
        OldBoard initial = new OldBoard(List.of(), List.of(), Map.of());
        Document stored = writers.put(
                Document.EMPTY,
                new Board(List.of(), List.of(), Map.of()),
                new Board(List.of(new Task("1", "ann")), List.of(), Map.of("a", A)));

        assertThatIllegalStateException()
                .isThrownBy(() -> writers.change(stored, initial, old -> old.done.add(old.open.remove(0))));
        assertThatIllegalStateException()
                .isThrownBy(() -> writers.change(stored, initial, old -> old.lines.put("b", old.lines.remove("a"))));
        assertThat(Json.of(writers.change(stored, initial, old -> old.open.set(0, new OldTask("2")))))
                .doesNotContain("ann");
    }

    @Test
    void siblingsThatDifferInAnUnknownField_areNotMerged() {
        Store<Line> newer = newNode.store("lines", Json.codec(Line.class), Reconciler.siblings());
        newer.put("k", A, Context.none());
        newer.put("k", new Line("a", 1, false), Context.none());
        Store<OldLine> older = oldNode.store("lines", Json.codec(OldLine.class), (a, b) -> a);

        assertThatIllegalStateException().isThrownBy(() -> older.update("k", old -> Optional.of(new OldLine("a", 2))));

        assertThat(newer.get("k").siblings()).hasSize(2);
    }
}
