package io.dynamo.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the snippets of README.md and docs/guide.md as a reader would, beside the files that the pages show. */
class ReadmeTest {

    @TempDir
    private Path directory;

    @Test
    void readmeAndGuide_everySnippet_compilesAndRuns() throws Exception {
        String readme = document("README.md") + document("docs/guide.md");
        Snippets runner = new Snippets(directory, readme);
        Map<String, String> snippets = Snippets.of(readme);

        assertThat(snippets).containsOnlyKeys("first", "embed", "scan", "bulk", "cluster", "events");
        int number = 0;
        for (String snippet : snippets.values()) {
            runner.run("Snippet" + number++, snippet);
        }
    }

    @Test
    void snippet_thatDoesNotCompile_failsWithTheCompilersMessage() {
        assertThatThrownBy(() -> new Snippets(directory, "").run("Wrong", "int i = nothing;"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("cannot find symbol");
    }

    @Test
    void snippet_thatFails_failsTheTest() {
        assertThatThrownBy(() -> new Snippets(directory, "").run("Failing", "Integer.parseInt(\"one\");"))
                .isInstanceOf(NumberFormatException.class);
    }

    private static String document(String name) {
        Repository repository = Repository.find();
        return repository.files().stream()
                .filter(file -> repository.name(file).equals(name))
                .map(Repository::read)
                .findFirst()
                .orElseThrow();
    }
}
