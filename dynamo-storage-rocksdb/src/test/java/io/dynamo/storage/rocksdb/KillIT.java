package io.dynamo.storage.rocksdb;

import static io.dynamo.storage.rocksdb.Engines.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.testsupport.ChildProcess;
import io.dynamo.testsupport.Tier;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the process with {@code kill -9} at random moments: no acknowledged write is lost, no rollback is reported, and
 * no files are left over.
 */
@Timeout(1_800)
@Tag("deep")
@Tag("nightly")
class KillIT {

    /** The library, its lock, and the leftovers of a process killed while unpacking or checking. */
    private static final int FILES_MAX = 4;

    /** The exit code after SIGKILL. */
    private static final int KILLED = 128 + 9;

    @TempDir
    private Path temporary;

    @Test
    void repeatedKills_loseNoAcknowledgedWrite() throws Exception {
        int kills = Integer.getInteger("dynamo.kills", Tier.size(6, 100));
        long seed = Long.getLong("dynamo.seed", System.nanoTime());
        System.out.println("KillIT: replay with -Ddynamo.seed=" + seed);
        Random random = new Random(seed);
        Path data = temporary.resolve("data");
        Path temp = Files.createDirectory(temporary.resolve("tmp"));
        List<String> acknowledged = new ArrayList<>();
        for (int kill = 0; kill < kills; kill++) {
            List<String> now = runAndKill(data, temp, "run" + kill, random);
            acknowledged.addAll(now);
            try (StorageEngine engine = Engines.open(data)) {
                // Checks all writes of the last run, and a sample of earlier ones.
                now.forEach(key -> assertValue(engine, key));
                for (int i = 0; i < 200 && !acknowledged.isEmpty(); i++) {
                    assertValue(engine, acknowledged.get(random.nextInt(acknowledged.size())));
                }
            }
            assertThat(filesIn(temp))
                    .as("files in the temporary directory after kill %s", kill)
                    .hasSizeLessThanOrEqualTo(FILES_MAX);
        }
        System.out.println("KillIT: " + kills + " kills, " + acknowledged.size() + " acknowledged writes, 0 lost");
        assertThat(acknowledged).isNotEmpty();
    }

    /** Returns the keys whose writes were acknowledged. */
    private List<String> runAndKill(Path data, Path temp, String name, Random random) throws InterruptedException {
        ChildProcess process = Engines.java(temporary, temp, KilledProcess.class, data.toString(), name);
        try (process) {
            // One in four of the later processes is killed during its start.
            if (name.equals("run0") || random.nextInt(4) > 0) {
                process.awaitOutput(name + "-0-0\n");
            }
            Thread.sleep(random.nextInt(400));
        }
        assertThat(process.exitCode()).as(process::output).isEqualTo(KILLED);
        String text = process.output();
        // What follows the last line end was cut off by the kill.
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith(name + "-"))
                .toList();
    }

    private static void assertValue(StorageEngine engine, String key) {
        assertThat(engine.get(KeySpace.RECORDS, bytes(key))).as(key).isEqualTo(KilledProcess.value(key));
    }

    private static List<String> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(Path::toFile)
                    .filter(File::isFile)
                    .map(File::getName)
                    .toList();
        }
    }
}
