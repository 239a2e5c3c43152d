package io.dynamo.apicheck;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the build on the class path with the release. It runs in the root of the repository. */
final class Check {
    static final Path RELEASED_API = Path.of(".ci/api/released/api.jar");
    static final Path RELEASED_NAMES = Path.of(".ci/api/released/names.txt");

    private static final Pattern UPGRADING = Pattern.compile("(?ms)^## Upgrading$.*?(?=^## |\\z)");
    // - `name`, `name`: the upgrade step
    private static final Pattern ITEM = Pattern.compile("(?m)^- ((?:`[^`]+`,?\\s*)+):(?: +|\\n +)\\S");
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    private Check() {}

    /** Exits with 1 if the changelog lacks an upgrade step for an incompatible change. */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        Map<String, String> breaks = new TreeMap<>(ApiComparison.breaks(RELEASED_API));
        removedNames().forEach(name -> breaks.put(name, "removed"));
        breaks.keySet().removeAll(intendedBreaks());
        if (!breaks.isEmpty()) {
            System.err.println("These changes break programs that use the release:");
            breaks.forEach((name, change) -> System.err.println("  `" + name + "`: " + change));
            System.err.println("Undo each change, or add \"- `NAME`: upgrade step\" to \"Upgrading\" in CHANGELOG.md.");
            System.exit(1);
        }
    }

    /** Returns the released names that are gone, without the options and subcommands of a removed command. */
    private static List<String> removedNames() throws IOException, ReflectiveOperationException {
        Set<String> current = Names.all();
        return Files.readAllLines(RELEASED_NAMES).stream()
                .filter(name -> !current.contains(name))
                .filter(name -> !name.contains(" ") || current.contains(name.substring(0, name.lastIndexOf(' '))))
                .toList();
    }

    private static Set<String> intendedBreaks() throws IOException {
        return UPGRADING
                .matcher(Files.readString(Path.of("CHANGELOG.md")))
                .results()
                .flatMap(section -> ITEM.matcher(section.group()).results())
                .flatMap(item -> NAME.matcher(item.group(1)).results())
                .map(name -> name.group(1))
                .collect(Collectors.toSet());
    }
}
