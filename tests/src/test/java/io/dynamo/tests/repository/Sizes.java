package io.dynamo.tests.repository;

import io.dynamo.core.wire.Message;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures what the project publishes, and compares it with the limits in {@code .ci/size}. */
final class Sizes {

    private static final int LINES_BELOW_MAX = 200;
    private static final String LINES = "lines.";
    private static final String HEADER = """
            # The limits of what we publish, checked by SourceRulesTest. See "Size" in CONTRIBUTING.md before you raise one.
            """;

    private static final Pattern PUBLISHED =
            Pattern.compile("(?:extras/)?(dynamo-[\\w-]+)/src/main/.*\\.(java|proto|js|conf)");
    private static final Pattern API_TYPE = Pattern.compile("dynamo-api/src/main/java/(io/dynamo/api/[\\w/]+)\\.java");
    // A setting without a fixed default is commented out.
    private static final Pattern SETTING = Pattern.compile("(?m)^ +(# )?[a-z-]+\\.[\\w.-]+ = ");

    private Sizes() {}

    static Map<String, Long> measure(Repository repository) throws ClassNotFoundException {
        Map<String, Long> sizes = new TreeMap<>();
        for (Path file : repository.files()) {
            Matcher published = PUBLISHED.matcher(repository.name(file));
            if (!published.matches()) {
                continue;
            }
            String text = Repository.read(file);
            if (published.group(2).equals("conf")) {
                sizes.merge("settings", SETTING.matcher(text).results().count(), Long::sum);
            } else {
                sizes.merge(LINES + published.group(1), SourceRules.linesOfCode(text), Long::sum);
            }
            Matcher type = API_TYPE.matcher(repository.name(file));
            if (type.matches()) {
                sizes.merge(
                        "public-types", publicTypes(Class.forName(type.group(1).replace('/', '.'))), Long::sum);
            }
        }
        sizes.put("message-kinds", leaves(Message.class).distinct().count());
        return sizes;
    }

    private static long publicTypes(Class<?> type) {
        if (!Modifier.isPublic(type.getModifiers())) {
            return 0;
        }
        return 1
                + Stream.of(type.getDeclaredClasses())
                        .mapToLong(Sizes::publicTypes)
                        .sum();
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed() ? Stream.of(type.getPermittedSubclasses()).flatMap(Sizes::leaves) : Stream.of(type);
    }

    static String format(Map<String, Long> limits) {
        return limits.entrySet().stream()
                .map(limit -> limit.getKey() + " " + limit.getValue() + "\n")
                .collect(Collectors.joining("", HEADER, ""));
    }

    static Map<String, Long> parse(String text) {
        return text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" +"))
                .collect(Collectors.toMap(words -> words[0], words -> Long.valueOf(words[1])));
    }

    /** Keeps each limit that fits. A module's new limit leaves room for a small change in either direction. */
    static Map<String, Long> adjust(Map<String, Long> limits, Map<String, Long> sizes) {
        Map<String, Long> adjusted = new TreeMap<>();
        sizes.forEach((name, size) -> {
            long limit = limits.getOrDefault(name, 0L);
            adjusted.put(name, fits(name, size, limit) ? limit : size + slack(name) / 2);
        });
        return adjusted;
    }

    static List<String> violations(Map<String, Long> limits, Map<String, Long> sizes) {
        Set<String> names = new TreeSet<>(limits.keySet());
        names.addAll(sizes.keySet());
        List<String> found = new ArrayList<>();
        for (String name : names) {
            long size = sizes.getOrDefault(name, 0L);
            long limit = limits.getOrDefault(name, 0L);
            if (!fits(name, size, limit)) {
                String advice = size > limit
                        ? "delete something, or raise the limit in a commit of its own"
                        : "lower the limit to keep the saving";
                found.add("%s is %d, and its limit is %d: %s".formatted(name, size, limit, advice));
            }
        }
        return found;
    }

    private static boolean fits(String name, long size, long limit) {
        return size <= limit && size >= limit - slack(name);
    }

    private static int slack(String name) {
        return name.startsWith(LINES) ? LINES_BELOW_MAX : 0;
    }
}
