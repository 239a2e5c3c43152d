package io.dynamo.tests.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the snippets of docs/testing.md one after another, as the one test that they are. */
@Tag("deep")
class TestingDocumentTest {

    @Test
    void snippets_inTheirOrder_compileAndPass(@TempDir Path directory) throws Exception {
        String document = Files.readString(Path.of("..", "docs", "testing.md"));
        Map<String, String> snippets = Snippets.of(document);
        assertThat(snippets).containsOnlyKeys("application", "start", "cut", "refusal", "crash", "time", "regions");

        new Snippets(directory, document).run("Testing", String.join("\n", snippets.values()));
    }
}
