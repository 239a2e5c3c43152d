package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.tests.repository.Snippets;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code docs/growing.md}: its snippets in order, on free ports, and its command line in a shell. */
@Timeout(300)
@Tag("nightly")
class GrowingDocumentIT {

    private static final Path REPOSITORY = Path.of("..", "..").toAbsolutePath().normalize();
    private static final Pattern PORT = Pattern.compile("\\b710([1-7])\\b");
    private static final Pattern COMMAND = Pattern.compile("```sh\\R(.*)\\R```");
    private static final String END = "\nfor (DynamoNode node : java.util.List.of(a, e, f, g)) { node.close(); }";

    @TempDir
    private Path directory;

    @Test
    void story_runsFromBeginningToEnd() throws Exception {
        int first = FreePorts.inARow(7);
        String document = PORT.matcher(Files.readString(REPOSITORY.resolve("docs/growing.md")))
                .replaceAll(port -> "" + (first + Integer.parseInt(port.group(1)) - 1));
        Map<String, String> snippets = Snippets.of(document);
        assertThat(snippets).containsOnlyKeys("two", "five", "quorum", "leave", "replace", "remove", "restart");
        Matcher command = COMMAND.matcher(document);
        assertThat(command.find()).isTrue();

        snippets.computeIfPresent("leave", (name, java) -> java + "\n" + running(command.group(1)));
        new Snippets(directory, document).run("Growing", String.join("\n", snippets.values()) + END);

        assertThat(directory.resolve("output.txt"))
                .content()
                .contains("a  127.0.0.1:" + first)
                .doesNotContain("b  ");
    }

    /** Returns Java code that runs a command in the root of the repository. */
    private String running(String command) {
        return """
            if (new ProcessBuilder("sh", "-c", "%s").directory(new java.io.File("%s")).redirectErrorStream(true)
                    .redirectOutput(new java.io.File("%s")).start().waitFor() != 0) {
                throw new AssertionError("the command fails");
            }
            """.formatted(command, REPOSITORY, directory.resolve("output.txt"));
    }
}
