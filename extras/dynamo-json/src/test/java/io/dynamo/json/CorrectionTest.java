package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.document.Document;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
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
        Document put = writers.put(swapped, new Stay(0, 2, ""), new Stay(3, 9, ""));

        assertThat(writers.read(Writers.merge(edited, put), raw)).isEqualTo(new Unordered(1, 9, "late arrival"));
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
        record Small(@Sum int count) {}
        Document overflowed = writers.stamp(Document.EMPTY.add("/count", 3_000_000_000L));
        Quota usedUp = new Quota(Map.of("calls", 0L), true);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> writers.put(Document.EMPTY, new Quota(Map.of(), false), usedUp))
                .withMessageContainingAll("'left'", "treat a missing entry as 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> writers.update(overflowed, new Small(0), old -> new Small(old.count - 1)))
                .withMessageContainingAll("'count'", "declare it long");
    }
}
