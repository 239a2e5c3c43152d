package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.testsupport.Golden;
import org.junit.jupiter.api.Test;

/**
 * Compares the verdict on each value of the {@link Corpus} with a golden file; {@code -Dgolden.write=true} writes it
 * anew. {@code .ci/classes} does the same for the classes of libraries and code generators.
 */
class CorpusTest {
    @Test
    void valuesOfTheJdkAndOfApplications_storedInEveryWay_areKeptOrRefusedAsBefore() {
        Corpus corpus = new Corpus();
        JdkValues.addTo(corpus);
        ApplicationValues.addTo(corpus);

        String report = corpus.report();

        Golden.check("corpus", report);
        assertThat(report).doesNotContain("CHANGED", "THROWN");
    }
}
