package io.dynamo.tests.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the data of releases is never changed or deleted. No option rewrites the list of checksums. */
class FrozenFilesTest {
    private static final Path CHECKSUMS = Path.of("src/test/resources/frozen.sha256");
    private static final Pattern FROZEN =
            Pattern.compile("/src/test/resources/(frozen|golden)/(\\d+\\.[^/]+|[0-9a-f]{8,40})/[^./]");

    @Test
    void filesOfReleases_haveTheirPinnedChecksums() throws IOException, NoSuchAlgorithmException {
        Repository repository = Repository.find();
        List<String> found = new ArrayList<>();
        for (Path file : repository.files()) {
            if (FROZEN.matcher(repository.name(file)).find()) {
                byte[] checksum = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
                found.add(HexFormat.of().formatHex(checksum) + "  " + repository.name(file));
            }
        }

        assertThat(found)
                .as("restore a changed or missing file from git; append the lines of a new release to %s", CHECKSUMS)
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(CHECKSUMS));
    }
}
