package io.dynamo.api.cart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AddWinsCartTest {

    private static final long ANN = 7;
    private static final long BOB = -7;

    private static AddWinsCart merge(AddWinsCart a, AddWinsCart b) {
        return AddWinsCart.RECONCILER.merge(a, b);
    }

    @Test
    void add_twoClientsConcurrently_quantitiesAddUp() {
        AddWinsCart ann = AddWinsCart.EMPTY.add("book", 1).stamp(new WriteId(1, ANN));
        AddWinsCart bob = AddWinsCart.EMPTY.add("book", 1).stamp(new WriteId(1, BOB));

        assertThat(merge(ann, bob).items()).isEqualTo(Map.of("book", 2));
    }

    @Test
    void add_oneClientInSequence_quantitiesAddUp() {
        AddWinsCart cart = AddWinsCart.EMPTY
                .add("book", 1)
                .stamp(new WriteId(1, ANN))
                .add("book", 2)
                .stamp(new WriteId(2, ANN))
                .add("book", 3)
                .add("book", 4)
                .stamp(new WriteId(3, ANN));

        assertThat(cart.items()).isEqualTo(Map.of("book", 10));
    }

    @Test
    void add_oneClientWhoseReadMissedItsOwnWrite_bothSurvive() {
        AddWinsCart first = AddWinsCart.EMPTY.add("book", 1).stamp(new WriteId(1, ANN));
        AddWinsCart second = AddWinsCart.EMPTY.add("pen", 1).stamp(new WriteId(2, ANN));

        assertThat(merge(first, second).items()).isEqualTo(Map.of("book", 1, "pen", 1));
    }

    @Test
    void merge_sameStateAgain_neverDoubles() {
        AddWinsCart cart = AddWinsCart.EMPTY.add("book", 3).stamp(new WriteId(1, ANN));
        AddWinsCart retried = AddWinsCart.CODEC.decode(AddWinsCart.CODEC.encode(cart));
        AddWinsCart later = cart.add("pen", 1).stamp(new WriteId(1, BOB));

        assertThat(merge(cart, retried).document()).isEqualTo(cart.document());
        assertThat(merge(later, retried).document()).isEqualTo(later.document());
    }

    @Test
    void remove_concurrentAddOfTheSameItem_addWins() {
        AddWinsCart both = AddWinsCart.EMPTY.add("book", 1).stamp(new WriteId(1, ANN));
        AddWinsCart removed = both.remove("book").stamp(new WriteId(2, ANN));
        AddWinsCart added = both.add("book", 5).stamp(new WriteId(1, BOB));

        assertThat(removed.items()).isEmpty();
        assertThat(merge(removed, added).items()).isEqualTo(Map.of("book", 5));
    }

    @Test
    void removedItem_concurrentAddsOfOthers_staysRemoved() {
        AddWinsCart both = AddWinsCart.EMPTY.add("book", 1).add("cup", 1).stamp(new WriteId(1, ANN));
        AddWinsCart removed = both.remove("book").stamp(new WriteId(2, ANN));
        AddWinsCart added = both.add("pen", 1).stamp(new WriteId(1, BOB));

        assertThat(merge(removed, added).items()).isEqualTo(Map.of("cup", 1, "pen", 1));
        assertThat(merge(added, removed).items()).isEqualTo(Map.of("cup", 1, "pen", 1));
    }

    @Test
    void set_concurrentAdd_addsToTheNewQuantity() {
        AddWinsCart both = AddWinsCart.EMPTY.add("book", 9).stamp(new WriteId(1, ANN));
        AddWinsCart set = both.set("book", 2).stamp(new WriteId(2, ANN));
        AddWinsCart added = both.add("book", 1).stamp(new WriteId(1, BOB));

        assertThat(set.items()).isEqualTo(Map.of("book", 2));
        assertThat(merge(set, added).items()).isEqualTo(Map.of("book", 3));
    }

    @Test
    void set_twoClientsConcurrently_theLaterWins() {
        AddWinsCart both = AddWinsCart.EMPTY.add("book", 5).stamp(new WriteId(1, ANN));
        AddWinsCart earlier = both.set("book", 4).stamp(new WriteId(2, ANN));
        AddWinsCart later = both.set("book", 3).stamp(new WriteId(3, BOB));

        assertThat(merge(earlier, later).items()).isEqualTo(Map.of("book", 3));
        assertThat(merge(later, earlier).items()).isEqualTo(Map.of("book", 3));
    }

    @Test
    void set_unchangedQuantity_doesNotUndoAConcurrentRemoval() {
        AddWinsCart both = AddWinsCart.EMPTY.add("book", 5).stamp(new WriteId(1, ANN));
        AddWinsCart removed = both.remove("book").stamp(new WriteId(2, ANN));
        AddWinsCart submitted = both.set("book", 5).stamp(new WriteId(3, BOB));

        assertThat(merge(removed, submitted).items()).isEmpty();
    }

    @Test
    void ofAndAddAll_acceptWhateverItemsCanReturn() {
        Map<String, Integer> items = Map.of("book", Integer.MAX_VALUE, "a/b~", 1_000_001, "pen", 1);

        assertThat(AddWinsCart.of(items).items()).isEqualTo(items);
        assertThat(AddWinsCart.EMPTY.addAll(items).items()).isEqualTo(items);
        assertThat(AddWinsCart.of(items).remove("book").addAll(items).items())
                .isEqualTo(Map.of("book", Integer.MAX_VALUE, "a/b~", 2_000_002, "pen", 2));
        assertThat(AddWinsCart.of(Map.of()).document().exists()).isFalse();
    }

    @Test
    void pendingChanges_inAnyOrder_showInItemsAndSurviveTheStamp() {
        AddWinsCart base = AddWinsCart.EMPTY.add("book", 1).stamp(new WriteId(1, ANN));
        AddWinsCart pending = base.add("book", 1)
                .remove("book")
                .add("book", 4)
                .set("pen", 2)
                .set("pen", 3)
                .add("cup", 1)
                .remove("cup")
                .remove("nothing");

        assertThat(pending.items()).isEqualTo(Map.of("book", 4, "pen", 3));
        assertThat(pending.stamp(new WriteId(1, BOB)).items()).isEqualTo(Map.of("book", 4, "pen", 3));
        assertThat(base.items()).isEqualTo(Map.of("book", 1));
    }

    @Test
    void remove_absentItem_changesNothing() {
        assertThat(AddWinsCart.EMPTY.remove("book").document().hasPendingChanges())
                .isFalse();
        assertThat(AddWinsCart.EMPTY.stamp(new WriteId(1, ANN)).document()).isEqualTo(Document.EMPTY);
    }

    @Test
    void unstampedCart_encodedOrMerged_isRefusedWithTheRemedy() {
        AddWinsCart unstamped = AddWinsCart.EMPTY.add("book", 1);

        assertThatThrownBy(() -> AddWinsCart.CODEC.encode(unstamped))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("change it inside Store.update");
        assertThatThrownBy(() -> merge(AddWinsCart.EMPTY, unstamped))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("change it inside Store.update");
    }

    @Test
    void equals_comparesTheItems_notTheHistory() {
        AddWinsCart removed = AddWinsCart.EMPTY
                .add("book", 1)
                .stamp(new WriteId(1, ANN))
                .remove("book")
                .stamp(new WriteId(2, ANN));

        assertThat(removed).isEqualTo(AddWinsCart.EMPTY);
        assertThat(removed.document()).isNotEqualTo(Document.EMPTY);
        assertThat(AddWinsCart.EMPTY.add("book", 1)).isNotEqualTo(AddWinsCart.EMPTY);
        assertThat(AddWinsCart.EMPTY.add("a", 1).stamp(new WriteId(1, ANN)))
                .isEqualTo(AddWinsCart.of(Map.of("a", 1)))
                .hasSameHashCodeAs(AddWinsCart.of(Map.of("a", 1)));
    }

    @Test
    void valuesOutsideTheLimits_areRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> AddWinsCart.EMPTY.add("", 1));
        assertThatIllegalArgumentException().isThrownBy(() -> AddWinsCart.EMPTY.add("é".repeat(129), 1));
        assertThatIllegalArgumentException().isThrownBy(() -> AddWinsCart.EMPTY.add("\ud800", 1));
        assertThatIllegalArgumentException().isThrownBy(() -> AddWinsCart.EMPTY.add("book", 0));
        assertThatIllegalArgumentException().isThrownBy(() -> AddWinsCart.EMPTY.set("book", 1_000_001));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AddWinsCart.of(Map.of("book", 0)))
                .withMessage("quantity of a SKU = 0; allowed: 1 or more");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AddWinsCart.EMPTY.addAll(Collections.singletonMap("book", null)));
        assertThat(AddWinsCart.EMPTY.add("é".repeat(128), 1_000_000).items()).hasSize(1);
    }

    @Test
    void addition_beyondTheLargestInt_isRefused() {
        AddWinsCart full = AddWinsCart.of(Map.of("book", Integer.MAX_VALUE));

        assertThatThrownBy(() -> full.add("book", 1))
                .isInstanceOf(ArithmeticException.class)
                .hasMessageContaining("2147483648");
    }

    @Test
    void concurrentAdditions_beyondTheLargestInt_stayExact_andCanBeCorrected() {
        AddWinsCart cart = AddWinsCart.EMPTY.addAll(Map.of("book", 2_000_000_000));
        AddWinsCart merged = merge(cart.stamp(new WriteId(1, ANN)), cart.stamp(new WriteId(1, BOB)));

        assertThat(merged.quantities()).isEqualTo(Map.of("book", 4_000_000_000L));
        assertThatThrownBy(merged::items).isInstanceOf(ArithmeticException.class);
        assertThat(merged.set("book", 2).items()).isEqualTo(Map.of("book", 2));
    }
}
