package io.dynamo.tests.repository;

import io.dynamo.api.ConfigException;
import io.dynamo.spi.SettingDeclaration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A wrong name for a declared setting. */
public record Typo(String meant, String written) {
    /** The name of a store or certificate. Users choose it, so it cannot be misspelled. */
    private static final String CHOSEN = "shop";

    /** Misspells, drops, swaps and recases each segment of each setting. Omits results that are valid names. */
    public static List<Typo> all() {
        return all(name -> name);
    }

    /** Also omits the names that are valid where case and separators do not matter, as in Spring. */
    public static List<Typo> allRelaxed() {
        return all(name -> name.toLowerCase(Locale.ROOT).replaceAll("[-.]", ""));
    }

    private static List<Typo> all(UnaryOperator<String> normalize) {
        List<String> names = SettingDeclaration.builtIn().stream()
                .map(setting -> setting.name().replace(".INDEX", "").replace("NAME", CHOSEN))
                .toList();
        Set<String> valid = names.stream().map(normalize).collect(Collectors.toSet());
        return names.stream()
                .flatMap(name -> variants(name).stream().map(written -> new Typo(name, written)))
                .filter(typo -> !valid.contains(normalize.apply(typo.written)))
                .distinct()
                .toList();
    }

    private static List<String> variants(String name) {
        List<String> segments = List.of(name.split("\\.", -1));
        List<String> variants = new ArrayList<>();
        for (int i = 0; i < segments.size(); i++) {
            for (String wrong : misspellings(segments.get(i))) {
                List<String> changed = new ArrayList<>(segments);
                changed.set(i, wrong);
                changed.remove("");
                variants.add(String.join(".", changed));
            }
            List<String> swapped = new ArrayList<>(segments);
            Collections.swap(swapped, i, (i + 1) % segments.size());
            variants.add(String.join(".", swapped));
        }
        return variants;
    }

    /** The empty string drops the segment. */
    private static List<String> misspellings(String word) {
        int middle = word.length() / 2;
        String upper = word.toUpperCase(Locale.ROOT);
        return word.equals(CHOSEN)
                ? List.of("")
                : List.of(
                        "",
                        word + "s",
                        word.substring(0, middle) + word.substring(middle + 1),
                        word.substring(0, middle) + upper.substring(middle),
                        upper);
    }

    public boolean isOfAClient() {
        return meant.startsWith("client.");
    }

    /** Returns the wrong name as an environment variable. */
    public String variable() {
        return "DYNAMO_" + written.toUpperCase(Locale.ROOT).replaceAll("[-.]", "_");
    }

    /** Returns whether a start fails with a problem that names the origin of a setting, and suggests another name. */
    public static boolean isRefused(String origin, Runnable start) {
        try {
            start.run();
            return false;
        } catch (ConfigException e) {
            return e.problems().stream().anyMatch(one -> one.contains(origin) && one.contains("nearest known: "));
        }
    }
}
