package io.dynamo.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replays the inputs that {@code .ci/fuzz} has found: one file for each decoder, one input a line, in Base64. */
class DecoderCorpusTest {

    @ParameterizedTest
    @EnumSource
    void corpus_isAcceptedOrRefusedAsDeclared(Decoder decoder) throws IOException {
        Path corpus = Path.of("src/test/resources/corpus", decoder.name().toLowerCase(Locale.ROOT) + ".txt");
        Set<Boolean> verdicts = new HashSet<>();

        for (String line : Files.readAllLines(corpus)) {
            try {
                verdicts.add(decoder.check(Base64.getDecoder().decode(line)));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(decoder + " fails on " + line, e);
            }
        }

        assertThat(verdicts)
                .as(
                        "%s has valid and invalid inputs; if its format has changed, add a valid one and run .ci/fuzz",
                        corpus)
                .containsExactlyInAnyOrder(true, false);
    }
}
