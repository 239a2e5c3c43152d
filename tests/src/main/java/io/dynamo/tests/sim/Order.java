package io.dynamo.tests.sim;

import io.dynamo.json.Sum;
import io.dynamo.tests.check.CallChecker;
import io.dynamo.tests.check.CallEvent.Content;
import io.dynamo.tests.check.ListChecker.Element;
import io.dynamo.tests.check.RecordChecker.Customer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The record of the {@link Application}. Only {@link #EMPTY} has no customer. */
record Order(
        Set<Integer> items,
        @Sum long count,
        @Sum long balance,
        @Nullable Customer customer,
        Map<String, Set<Long>> shelves,
        List<Integer> ratings,
        List<String> tags,
        List<Element> tasks) {

    static final String CUSTOMER = "alice";

    static final Order EMPTY =
            new Order(Collections.emptySet(), 0, 0, null, Collections.emptyMap(), List.of(), List.of(), List.of());

    /** The class of the previous release. Its puts must preserve the fields that it does not have. */
    record Older(
            Set<Integer> items, @Sum long balance, @Nullable OlderCustomer customer) {
        static final Older EMPTY = new Older(Collections.emptySet(), 0, null);

        static Older of(int number) {
            return new Older(Collections.singleton(number), CallChecker.BALANCE, new OlderCustomer(CUSTOMER));
        }
    }

    record OlderCustomer(String name) {}

    /** Fills in the collections that the JSON of a record lacks if only the previous release has written it. */
    Order completed() {
        return new Order(
                items,
                count,
                balance,
                customer,
                Objects.requireNonNullElse(shelves, Collections.emptyMap()),
                Objects.requireNonNullElse(ratings, List.of()),
                Objects.requireNonNullElse(tags, List.of()),
                Objects.requireNonNullElse(tasks, List.of()));
    }

    Order withLists(List<String> newTags, List<Element> newTasks) {
        return new Order(items, count, balance, customer, shelves, ratings, newTags, newTasks);
    }

    Content content() {
        return Content.of(items.stream(), count, balance);
    }
}
