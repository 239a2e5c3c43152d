package io.dynamo.tests.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the examples in the javadoc of the main public types. */
class JavadocExamplesTest {

    private static final Pattern EXAMPLE = Pattern.compile("<pre>\\{@code(.*?)}</pre>", Pattern.DOTALL);
    private static final List<String> SOURCES = List.of(
            "io/dynamo/api/DynamoNode.java",
            "io/dynamo/api/Store.java",
            "io/dynamo/api/AsyncStore.java",
            "io/dynamo/api/Reconciler.java",
            "io/dynamo/client/DynamoClient.java",
            "io/dynamo/json/Records.java");
    private static final String IMPORTS = """
            <!-- snippet: imports -->
            ```java
            import io.dynamo.api.*;
            import io.dynamo.client.*;
            import io.dynamo.json.*;
            import java.nio.*;
            import java.nio.file.*;
            import java.util.*;
            import java.util.concurrent.*;
            ```
            """;

    @Test
    void examples_ofTheMainTypes_compile(@TempDir Path directory) throws Exception {
        List<Path> files = Repository.find().files();
        StringBuilder statements = new StringBuilder();
        for (String source : SOURCES) {
            Path file = files.stream()
                    .filter(path -> path.endsWith(source))
                    .findFirst()
                    .orElseThrow();
            Matcher example = EXAMPLE.matcher(Repository.read(file));
            assertThat(example.find()).as("%s has an example", source).isTrue();
            // The method is never called, because some examples need a running cluster.
            statements
                    .append("new Object() { void example(Dynamo dynamo) {")
                    .append(example.group(1).replaceAll("(?m)^ \\*", ""))
                    .append("} };\n");
        }
        new Snippets(directory, IMPORTS).run("JavadocExamples", statements.toString());
    }
}
