package io.dynamo.tests.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.testsupport.ChildProcess;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the snippets of the README, the guide and "Modelling data" as a reader would, beside the files that they show. */
class ReadmeTest {

    @TempDir
    private Path directory;

    @Test
    void readme_mainProgram_printsWhatItsCommentsSay() throws Exception {
        String page = document("README.md");
        Map<String, String> snippets = Snippets.of(page);

        assertThat(snippets).containsOnlyKeys("first", "main");
        assertPrintsItsComments(page, mainProgram(page, "dynamo.conf"));
    }

    @Test
    void readme_firstExample_runsUnchangedAsAFile() throws Exception {
        String program = Snippets.of(document("README.md")).get("first");
        Files.writeString(directory.resolve("Game.java"), program);
        List<String> command = ChildProcess.java(List.of("-cp", System.getProperty("java.class.path"), "Game.java"));

        try (ChildProcess game = new ChildProcess(directory, command)) {
            assertThat(game.exitCode()).as(game.output()).isZero();
            assertThat(game.output().lines()).containsSubsequence(expectedOutput(program));
        }
    }

    @Test
    void readme_onRocksDbAndGrpc_keepsTheDataOfTheFirstRun() throws Exception {
        String page = document("README.md")
                .replace("data/a", directory.resolve("data").toString().replace('\\', '/'))
                .replace("7101", "0");
        String program = mainProgram(page, "durable.conf");

        assertPrintsItsComments(page, program);
        assertPrintsItsComments(page, program.replace("visits=1", "visits=2"));
    }

    @Test
    void guide_reconciliationStrategies_printWhatTheirCommentsSay() throws Exception {
        String page = document("docs/guide.md");

        assertPrintsItsComments(page, Snippets.of(page).get("strategies"));
        assertPrintsItsComments(page, Snippets.of(page).get("configured"));
    }

    @Test
    @Tag("deep")
    void guide_everySnippet_compilesAndRuns() throws Exception {
        String page = document("docs/guide.md");
        Snippets runner = new Snippets(directory, page);
        Map<String, String> snippets = Snippets.of(page);

        assertThat(snippets)
                .containsOnlyKeys(
                        "embed", "strategies", "configured", "watch", "group", "bulk", "cluster", "events", "status");
        int number = 0;
        for (String snippet : snippets.values()) {
            runner.run("Snippet" + number++, snippet);
        }
    }

    @Test
    void modelling_itsSnippets_areOneProgram_thatPrintsWhatItsCommentsSay() throws Exception {
        String page = document("docs/modelling.md");
        Map<String, String> snippets = Snippets.of(page);
        snippets.keySet().removeIf(name -> name.equals("releases") || name.startsWith("watch-"));
        String game = String.join("\n\n", snippets.values());

        assertPrintsItsComments(page, game + "\nGame.main(new String[0]);");
    }

    @Test
    @Tag("deep")
    void modelling_twoReleasesOfAClass_readEachOthersChanges() throws Exception {
        String page = document("docs/modelling.md");

        assertPrintsItsComments(page, Snippets.of(page).get("releases"));
    }

    /** The recipes wait without a limit for their changes. */
    @Test
    @Timeout(value = 50, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("deep")
    void modelling_recipesThatWatch_seeTheirChanges() throws Exception {
        String page = document("docs/modelling.md");
        Map<String, String> snippets = Snippets.of(page);
        snippets.keySet().removeIf(name -> !name.startsWith("watch-"));
        assertPrintsItsComments(page, String.join("\n", snippets.values()));
    }

    /** Returns the README's program without its wait for Enter, which {@code ReadmeProcessesIT} covers. */
    private static String mainProgram(String page, String config) {
        return Snippets.of(page).get("main").replace("System.in.read();", "") + "\nMain.main(new String[] {Path.of(\""
                + config + "\").toString()});";
    }

    private void assertPrintsItsComments(String page, String program) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = System.out;

        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            new Snippets(directory, page).run("Modelling", program);
        } finally {
            System.setOut(out);
        }

        assertThat(printed.toString(StandardCharsets.UTF_8).lines())
                .isNotEmpty()
                .containsExactlyElementsOf(expectedOutput(program));
    }

    private static List<String> expectedOutput(String program) {
        return program.lines()
                .filter(line -> line.contains("println"))
                .map(line -> line.substring(line.indexOf("// ") + 3))
                .toList();
    }

    @Test
    void snippet_thatDoesNotCompile_failsWithTheCompilersMessage() {
        assertThatThrownBy(() -> new Snippets(directory, "").run("Wrong", "int i = nothing;"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Wrong.java:");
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
