package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.document.Document;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests constructors that correct their fields, in the cases that {@link RecordLawTest} does not generate. */
class CorrectionTest {
    private final Writers writers = new Writers();

    record Wallet(@Sum long coins, String owner) {
        static final Wallet NEW = new Wallet(0, "");

        Wallet {
            coins = Math.max(0, coins);
        }
    }

    private Document add(Document stored, long amount) {
        return writers.update(stored, Wallet.NEW, w -> new Wallet(w.coins + amount, w.owner));
    }

    /** Returns a wallet that stores -3, and shows 0. */
    private Document overdrawn() {
        Document three = add(Document.EMPTY, 3);
        return Writers.merge(add(three, -3), add(three, -3));
    }

    record Tags(@StoredAs("old") Set<String> names) {
        Tags {
            names = names.stream().map(String::strip).collect(Collectors.toSet());
        }
    }

    @Test
    void renamedField_thatIsChangedInPlace_isNormalizedLikeAnyOther() {
        Tags none = new Tags(Set.of());
        Tags changed = new Tags(Set.of("a"));
        changed.names().add(" a ");

        assertThat(writers.read(writers.put(Document.EMPTY, none, changed), none)
                        .names())
                .containsExactly("a");
    }

    @Test
    void additions_toAClampedSum_countFromWhatWasShown_andEachOnce() {
        Document debt = overdrawn();

        assertThat(writers.read(add(debt, 5), Wallet.NEW).coins).isEqualTo(5);
        assertThat(writers.read(Writers.merge(add(debt, 5), add(debt, 5)), Wallet.NEW).coins)
                .isEqualTo(10);
        Document put = writers.put(debt, Wallet.NEW, new Wallet(50, ""));
        assertThat(writers.read(Writers.merge(put, add(debt, 5)), Wallet.NEW).coins)
                .isEqualTo(55);
    }

    @Test
    void changeOfAnotherField_correctsNothing() {
        Document renamed = writers.update(overdrawn(), Wallet.NEW, w -> new Wallet(w.coins, "Ada"));

        assertThat(renamed.sum("/coins")).isEqualTo(-3);
    }

    record Unordered(int from, int to, String note) {}

    record Stay(int from, int to, String note) {
        Stay(int from, int to, String note) {
            this.from = Math.min(from, to);
            this.to = Math.max(from, to);
            this.note = note;
            if (this.to - this.from < 2) {
                throw new IllegalArgumentException("the minimum is two nights");
            }
        }
    }

    @Test
    void correction_losesToAnEarlierConcurrentEdit() {
        Unordered raw = new Unordered(0, 0, "");
        Document swapped = writers.put(Document.EMPTY, raw, new Unordered(8, 3, ""));

        Document edited = writers.update(swapped, raw, old -> new Unordered(1, old.to, "late arrival"));
        Document corrected = writers.update(swapped, new Stay(0, 2, ""), _ -> new Stay(3, 9, ""));

        assertThat(writers.read(Writers.merge(edited, corrected), raw)).isEqualTo(new Unordered(1, 9, "late arrival"));
    }

    @Test
    void validChange_isStored_althoughItsDifferenceAloneWouldBeRejected() {
        Stay initial = new Stay(0, 2, "");
        Document swapped = writers.put(Document.EMPTY, new Unordered(0, 0, ""), new Unordered(5, 2, ""));

        // The difference alone would store 3 and 2, which is one night.
        Document changed = writers.update(swapped, initial, old -> new Stay(3, old.to, ""));

        assertThat(writers.read(changed, initial)).isEqualTo(new Stay(3, 5, ""));
    }

    @Test
    void entriesThatAConstructorFilters_areRemovedAtTheNextChangeOfTheMap() {
        record Tokens(Map<Integer, Boolean> valid) {
            Tokens {
                valid = new HashMap<>(valid);
                int newest = valid.keySet().stream().reduce(0, Math::max);
                valid.keySet().removeIf(number -> number < newest - 1);
            }
        }
        record AllTokens(Map<Integer, Boolean> valid) {}
        Document stored =
                writers.put(Document.EMPTY, new AllTokens(Map.of()), new AllTokens(Map.of(1, true, 7, true, 8, true)));

        Document changed = writers.change(stored, new Tokens(Map.of()), tokens -> tokens.valid.put(8, false));

        assertThat(changed.children("/valid")).containsExactly("7", "8");
    }

    @Test
    void constructor_thatGivesAnotherRecordEachTime_stillStoresTheOtherFields() {
        record Visit(@Sum long count, UUID nonce) {
            Visit {
                count = Math.max(0, count);
                nonce = UUID.randomUUID();
            }
        }
        Visit initial = new Visit(0, null);
        Document stored = writers.stamp(Document.EMPTY.add("/count", -3));

        for (int count = 1; count <= 3; count++) {
            stored = writers.update(stored, initial, old -> new Visit(old.count + 1, null));
            assertThat(writers.read(stored, initial).count).isEqualTo(count);
        }
    }

    @Test
    void put_overElementsWhoseIdsCollideWhenNormalized_storesWhatWasGiven() {
        record RawItem(@Id String id, Set<String> tags) {}
        record RawItems(List<RawItem> all) {}
        record Item(@Id String id, Set<String> tags) {
            Item {
                id = id.toLowerCase(Locale.ROOT);
                tags = tags.stream().map(tag -> tag.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
            }
        }
        record Items(List<Item> all) {}
        RawItems colliding = new RawItems(List.of(new RawItem("B", Set.of("X")), new RawItem("b", Set.of("X"))));
        Document stored = writers.put(Document.EMPTY, new RawItems(List.of()), colliding);
        Items initial = new Items(List.of());
        Items given = new Items(List.of(new Item("b", Set.of("x", "y"))));

        assertThat(writers.read(writers.put(stored, initial, given), initial)).isEqualTo(given);
    }

    @Test
    void entry_thatExpiresDuringACall_doesNotFailIt() {
        record Leases(Map<String, Long> until) {
            static final AtomicLong CLOCK = new AtomicLong();

            Leases {
                until = new HashMap<>(until);
                until.values().removeIf(time -> time <= CLOCK.get());
            }
        }
        Leases none = new Leases(Map.of());
        Leases three = new Leases(Map.of("a", 1L, "b", 2L, "c", 9L));

        Leases.CLOCK.set(1);
        Document stored = writers.put(Document.EMPTY, none, three);
        Document changed = writers.change(stored, none, leases -> {
            leases.until.put("d", 9L);
            Leases.CLOCK.set(2);
        });

        assertThat(changed.children("/until")).containsExactly("c", "d");
    }

    @Test
    void changeInPlace_isRefusedOnlyIfTheConstructorDropsWhatWasAdded() {
        record Scores(List<Integer> best) {
            Scores {
                best = new ArrayList<>(
                        best.stream().sorted(Comparator.reverseOrder()).limit(2).toList());
            }
        }
        Scores none = new Scores(List.of());
        Document full = writers.put(Document.EMPTY, none, new Scores(List.of(7, 5)));

        assertThat(writers.read(writers.change(full, none, scores -> scores.best.add(6)), none).best)
                .containsExactly(7, 6);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> writers.change(full, none, scores -> scores.best.add(1)))
                .withMessageContainingAll("Scores.best", "return a new record");
    }

    @Test
    void put_doesNotCallEquals() {
        record Draft(String text) {
            @Override
            public boolean equals(Object other) {
                throw new AssertionError("equals may be slow or partial: that of a URL resolves its host");
            }

            @Override
            public int hashCode() {
                return 0;
            }
        }

        assertThat(writers.put(Document.EMPTY, new Draft(""), new Draft("a")).get("/text"))
                .contains("\"a\"");
    }

    @Test
    void value_thatNoStoredStateGives_isRefused() {
        record Quota(@Sum Map<String, Long> left, boolean isOpen) {
            Quota {
                left = new HashMap<>(left);
                if (isOpen) {
                    left.putIfAbsent("calls", 10L);
                }
            }
        }
        Quota usedUp = new Quota(Map.of("calls", 0L), true);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> writers.put(Document.EMPTY, new Quota(Map.of(), false), usedUp))
                .withMessageContainingAll("'left'", "treat a missing entry as 0");
    }
}
