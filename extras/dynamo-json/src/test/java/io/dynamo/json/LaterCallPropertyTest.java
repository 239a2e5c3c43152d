package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.document.Document;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Merges random states of histories with puts, updates and deletes, whose writers read any earlier states. */
class LaterCallPropertyTest {
    private static final long SEED = Long.getLong("dynamo.seed", 1);
    private static final int HISTORIES = Integer.getInteger("dynamo.histories", 20);
    private static final int CALLS = 30;

    record Room(
            String guest,
            String notes,
            Set<Integer> keys,
            @Sum long bill) {
        Room {
            Objects.requireNonNull(guest, "guest");
            Objects.requireNonNull(notes, "notes");
        }
    }

    record Hotel(String name, Map<String, Room> rooms) {}

    private static final Hotel NEW = new Hotel("", Map.of());

    private final Writers writers = new Writers();

    @Test
    void everyMerge_isWhole_inAnyOrder_andHasEachFieldOfTheLatestPut() {
        for (long seed = SEED; seed < SEED + HISTORIES; seed++) {
            check(seed);
        }
    }

    private void check(long seed) {
        Random random = new Random(seed);
        List<Document> states = new ArrayList<>(List.of(Document.EMPTY));
        for (int call = 0; call < CALLS; call++) {
            Document read = merge(seed, random, pick(random, states), pick(random, states), pick(random, states));
            Hotel next = change(random, read.exists() ? writers.read(read, NEW) : NEW, call);
            int kind = random.nextInt(10);
            if (kind < 4) {
                Document put = writers.put(read, NEW, next);
                assertHasFields(seed, next, merge(seed, random, put, pick(random, states), pick(random, states)));
                states.add(put);
            } else {
                states.add(kind < 9 ? writers.update(read, NEW, _ -> next) : writers.stamp(read.clear()));
            }
        }
    }

    private void assertHasFields(long seed, Hotel put, Document merged) {
        Hotel read = writers.read(merged, NEW);
        assertThat(read.name).as("seed %d", seed).isEqualTo(put.name);
        put.rooms.forEach((number, room) -> assertThat(read.rooms.get(number))
                .as("seed %d: %s after the put of %s", seed, read, put)
                .matches(found -> found.guest.equals(room.guest) && found.notes.equals(room.notes))
                .matches(found -> found.keys.containsAll(room.keys)));
    }

    private static Document pick(Random random, List<Document> states) {
        return states.get(states.size() - 1 - random.nextInt(Math.min(states.size(), 6)));
    }

    private static Hotel change(Random random, Hotel old, int call) {
        Map<String, Room> rooms = new TreeMap<>(old.rooms);
        String number = "" + random.nextInt(2);
        Room room = rooms.getOrDefault(number, new Room("new " + call, "", Set.of(), 0));
        switch (random.nextInt(6)) {
            case 0 -> rooms.remove(number);
            case 1 -> rooms.put(number, new Room("guest " + call, room.notes, room.keys, room.bill));
            case 2 -> rooms.put(number, new Room(room.guest, "note " + call, room.keys, room.bill + 1));
            case 3 -> rooms.put(number, new Room(room.guest, room.notes, Set.of(call), room.bill));
            case 4 -> {
                return new Hotel("name " + call, rooms);
            }
            default -> {}
        }
        return new Hotel(old.name, rooms);
    }

    /** Leaves out the deletes that a put overrules, as a reader does. */
    private static Document merge(long seed, Random random, Document... states) {
        List<Document> siblings = new ArrayList<>(List.of(states));
        siblings.removeIf(state -> !state.exists() && Stream.of(states).anyMatch(put -> put.isPutAfter(state)));
        Document merged = Writers.merge(siblings.toArray(Document[]::new));
        Collections.shuffle(siblings, random);

        assertThat(Writers.merge(siblings.toArray(Document[]::new)))
                .as("seed %d", seed)
                .isEqualTo(merged);
        assertThat(siblings.stream().reduce(Document.RECONCILER::merge).map(Document::exists))
                .as("seed %d: the roots decide", seed)
                .contains(merged.exists());
        return Document.CODEC.decode(Document.CODEC.encode(merged));
    }
}
