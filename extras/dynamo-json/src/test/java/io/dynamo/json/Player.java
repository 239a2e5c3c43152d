package io.dynamo.json;

import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A record with each kind of field that merges. */
record Player(
        String name,
        @Sum long coins,
        Set<String> badges,
        @Sum Map<String, Long> items,
        Map<String, Address> homes) {
    static final Player NEW = new Player("nobody", 0, Set.of(), Map.of(), Map.of());

    record Address(String city, String street) {}

    Player named(String other) {
        return new Player(other, coins, badges, items, homes);
    }

    Player plus(long amount) {
        return new Player(name, coins + amount, badges, items, homes);
    }

    /** Returns a function that changes the collections of its record in place. */
    static <R> UnaryOperator<R> inPlace(Consumer<R> change) {
        return record -> {
            change.accept(record);
            return record;
        };
    }
}
