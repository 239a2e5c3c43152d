package io.dynamo.examples.dashboard;

import com.microsoft.playwright.Page;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Uses whatever controls the page offers, so that a new control is tried without a change here. */
final class RandomUser {
    private static final List<String> KEYS = List.of("cart_42", "cart_42", "cart_7", "..", "a/b?c#d", "größe 1", "<b>");
    private static final List<String> VALUES = List.of(
            "{\"laptop\":2,\"mouse\":1}",
            "{\"items\":[\"lamp\"]}",
            "plain words",
            "42",
            "[1,2]",
            "",
            "<img src=x>",
            "{");

    /** Requests, menus and stories are chosen more often, as the rest of the page shows what they did. */
    private static final Map<Object, Integer> WEIGHTS = Map.of("put", 4, "get", 4, "ring disc", 4, "next", 12);

    private final Page page;
    private final Random random;

    RandomUser(Page page, long seed) {
        this.page = page;
        this.random = new Random(seed);
    }

    /** Does one thing, and returns what it was. */
    String act() {
        for (int tries = 0; tries < 200; tries++) {
            List<?> kinds = (List<?>) page.evaluate("user.kinds()");
            String kind = kinds.isEmpty() ? "" : (String) pick(weighted(kinds));
            if (page.evaluate("([kind, share]) => user.find(kind, share)", List.of(kind, random.nextDouble()))
                    instanceof Map<?, ?> control) {
                return kind + ": " + use(kind, control);
            }
            page.keyboard().press("Escape");
        }
        throw new AssertionError("the page offers no control that can be reached");
    }

    private static List<?> weighted(List<?> kinds) {
        return kinds.stream()
                .flatMap(kind -> Collections.nCopies(WEIGHTS.getOrDefault(kind, 1), kind).stream())
                .toList();
    }

    private String use(String kind, Map<?, ?> control) {
        String type = (String) control.get("type");
        if (type.equals("select")) {
            return (String) page.evaluate("share => user.choose(share)", random.nextDouble());
        }
        page.mouse().click(((Number) control.get("x")).doubleValue(), ((Number) control.get("y")).doubleValue());
        if (!List.of("text", "search", "textarea").contains(type)) {
            return (String) control.get("label");
        }
        String text = pick(kind.equals("key") ? KEYS : VALUES);
        page.keyboard().press("Control+A");
        page.keyboard().insertText(text);
        page.keyboard().press("Tab");
        return text;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
