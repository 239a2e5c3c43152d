package io.dynamo.examples.dashboard;

import com.microsoft.playwright.Page;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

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
    private static final Map<String, Integer> WEIGHTS = Map.of("put", 4, "get", 4, "ring disc", 4, "next", 12);

    private final Page page;
    private final long seed;

    RandomUser(Page page, long seed) {
        this.page = page;
        this.seed = seed;
    }

    /**
     * Does one thing, and returns what it was. Each kind of control draws its own lot for each action, and the highest wins. So a
     * control that comes or goes with timing changes one action at most, and runs with the same seed stay alike.
     */
    String act(int action) {
        for (int tries = 0; tries < 5; tries++) {
            List<?> kinds = (List<?>) page.evaluate("user.kinds()");
            Comparator<String> byLot = Comparator.comparingDouble(
                    kind -> Math.pow(random(action, kind).nextDouble(), 1.0 / WEIGHTS.getOrDefault(kind, 1)));
            for (String kind : kinds.stream()
                    .map(String.class::cast)
                    .sorted(byLot.reversed())
                    .toList()) {
                RandomGenerator random = random(action, kind).split();
                if (page.evaluate("([kind, share]) => user.find(kind, share)", List.of(kind, random.nextDouble()))
                        instanceof Map<?, ?> control) {
                    return kind + ": " + use(kind, control, random);
                }
            }
            page.keyboard().press("Escape");
        }
        throw new AssertionError("the page offers no control that can be reached");
    }

    private SplittableRandom random(int action, String kind) {
        return new SplittableRandom(new SplittableRandom(seed << 32 | action).nextLong() + kind.hashCode());
    }

    private String use(String kind, Map<?, ?> control, RandomGenerator random) {
        String type = (String) control.get("type");
        if (type.equals("select")) {
            return (String) page.evaluate("share => user.choose(share)", random.nextDouble());
        }
        page.mouse().click(((Number) control.get("x")).doubleValue(), ((Number) control.get("y")).doubleValue());
        if (!List.of("text", "search", "textarea").contains(type)) {
            return (String) control.get("label");
        }
        List<String> texts = kind.equals("key") ? KEYS : VALUES;
        String text = texts.get(random.nextInt(texts.size()));
        page.keyboard().press("Control+A");
        page.keyboard().insertText(text);
        page.keyboard().press("Tab");
        return text;
    }
}
