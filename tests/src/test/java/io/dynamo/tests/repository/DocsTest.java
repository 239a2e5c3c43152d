package io.dynamo.tests.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.internal.Library;
import io.dynamo.tests.check.Exemption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the documents: their links, and the classes and tests that they name. */
class DocsTest {
    private static final Pattern FENCE = Pattern.compile("(?ms)^```.*?^```");
    private static final Pattern CODE = Pattern.compile("`[^`\n]*`");
    private static final Pattern LINK = Pattern.compile("\\[[^\\]\\[]*\\]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    // A type, or a member of it: `VersionSet`, `VersionSetTest#merge_isCommutative`.
    private static final Pattern NAMED = Pattern.compile("`([A-Z]\\w*[a-z]\\w*)(?:#(\\w+))?`");

    private final Repository repository = Repository.find();

    @Test
    void link_inAnyDocument_pointsToAnExistingFile() {
        List<String> broken = new ArrayList<>();
        int links = 0;
        for (Path document : documents()) {
            String text = CODE.matcher(FENCE.matcher(Repository.read(document)).replaceAll(""))
                    .replaceAll("");
            for (MatchResult link : LINK.matcher(text).results().toList()) {
                links++;
                if (!leadsSomewhere(document, link.group(1))) {
                    broken.add(repository.name(document) + ": " + link.group(1));
                }
            }
        }
        assertThat(links).as("links read").isGreaterThan(20);
        assertThat(broken).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "docs/internals/paper.md, 100",
        "docs/internals/simulation.md, 10",
        "docs/internals/scorecard.md, 60",
        "docs/internals/resources.md, 60",
        "docs/internals/formats.md, 30",
        "docs/reliability.md, 0"
    })
    void document_everyClassAndTestItNames_isInTheSources(String document, int namesMin) {
        Map<String, List<Path>> sources = sourcesByName();
        List<String> missing = new ArrayList<>();
        int names = 0;
        for (MatchResult name :
                NAMED.matcher(Repository.read(document(document))).results().toList()) {
            names++;
            List<Path> files = sources.getOrDefault(name.group(1), List.of());
            if (files.stream().noneMatch(file -> has(file, name.group(2)))) {
                missing.add(name.group());
            }
        }
        assertThat(names).as("names read").isGreaterThanOrEqualTo(namesMin);
        assertThat(missing).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void exemption_ofTheSimulation_quotesTheUserDocumentation(Exemption exemption) {
        Path table = document("docs/internals/simulation.md");
        String row = Repository.read(table)
                .lines()
                .filter(line -> line.startsWith("| `" + exemption + "` |"))
                .findFirst()
                .orElseThrow();
        String page =
                LINK.matcher(row).results().findFirst().orElseThrow().group(1).split("#")[0];
        String text =
                Repository.read(table.resolveSibling(page)).replace(row, "").replaceAll("[\\s*]+", " ");
        assertThat(row.split(" \\| ")[1].split(" … ")).allMatch(text::contains, "stands in " + page);
    }

    private Map<String, List<Path>> sourcesByName() {
        Map<String, List<Path>> sources = new TreeMap<>();
        for (Path file : repository.files()) {
            String name = file.getFileName().toString();
            if (name.endsWith(".java")) {
                sources.computeIfAbsent(name.substring(0, name.length() - 5), ignored -> new ArrayList<>())
                        .add(file);
            }
        }
        return sources;
    }

    @Test
    void runbookLink_ofEveryAlert_pointsToAnExistingHeading() {
        Path readme = document("README.md");
        Stream<String> links = Pattern.compile("runbook: (\\S+)")
                .matcher(Repository.read(document("extras/dynamo-server/deploy/alerts.yaml")))
                .results()
                .map(link -> link.group(1));

        assertThat(links).isNotEmpty().allMatch(link -> leadsSomewhere(readme, link));
    }

    @Test
    void version_ofThePomTheCodeAndEveryDocument_isTheSame() {
        Pattern version = Pattern.compile("<artifactId>dynamo-[\\w-]+</artifactId>\\s*<version>([^<$]+)</version>");
        Stream<String> versions = Stream.concat(Stream.of(document("pom.xml")), documents().stream())
                .flatMap(file -> version.matcher(Repository.read(file)).results())
                .map(found -> found.group(1));

        assertThat(versions).hasSizeGreaterThan(1).containsOnly(Library.VERSION);
    }

    @Test
    void adrIndex_listsEveryAdr() {
        Path index = document("docs/adr/README.md");
        List<String> links = documents().stream()
                .filter(file -> file.startsWith(index.getParent()) && !file.equals(index))
                .map(adr -> "](" + adr.getFileName() + ")")
                .toList();

        assertThat(links).isNotEmpty();
        assertThat(Repository.read(index)).contains(links);
    }

    private static boolean has(Path source, String member) {
        return member == null
                || Pattern.compile("\\b" + member + "\\(")
                        .matcher(Repository.read(source))
                        .find();
    }

    private static boolean leadsSomewhere(Path document, String target) {
        if (target.matches("[a-z]+:.*")) {
            return true;
        }
        int hash = target.indexOf('#');
        String path = hash < 0 ? target : target.substring(0, hash);
        Path file = path.isEmpty() ? document : document.resolveSibling(path).normalize();
        return Files.exists(file) && (hash < 0 || hasHeading(file, target.substring(hash + 1)));
    }

    /** Builds anchors as Markdown hosts do: lower case, dashes for spaces, no punctuation. */
    private static boolean hasHeading(Path file, String anchor) {
        return HEADING.matcher(Repository.read(file))
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\w\\- ]", ""))
                .anyMatch(heading -> heading.replace(' ', '-').equals(anchor));
    }

    private List<Path> documents() {
        return repository.files().stream()
                .filter(file -> file.toString().endsWith(".md"))
                .toList();
    }

    private Path document(String name) {
        return repository.files().stream()
                .filter(file -> repository.name(file).equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " is missing"));
    }
}
