package io.dynamo.storage.rocksdb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.WriteBatch;
import io.dynamo.testsupport.ChildProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that large values are reclaimed in a process whose C locale has a decimal comma, as de_DE does. */
@Tag("nightly")
@EnabledOnOs(OS.LINUX)
class DecimalCommaIT {
    private static final int VALUE_BYTES = 250_000;

    @TempDir
    private Path directory;

    /** The numbers of values give few blob files, many at first, and many throughout. */
    @ParameterizedTest
    @ValueSource(ints = {200, 1_200, 2_400})
    void halfOfTheValuesShrink_theirSpaceIsFreed(int values) throws IOException, InterruptedException {
        Path locale = Files.createDirectories(directory.resolve("locales/xx_XX"));
        Files.write(locale.resolve("LC_NUMERIC"), numericLocale());
        Path data = directory.resolve("data");
        Path log = directory.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(ChildProcess.java(List.of(
                "-cp", System.getProperty("java.class.path"), Shrink.class.getName(), data.toString(), "" + values)));
        builder.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.startsWith("LANG"));
        builder.environment().putAll(Map.of("LOCPATH", directory + "/locales", "LC_NUMERIC", "xx_XX"));

        Process child =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(child.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            child.destroyForcibly();
        }

        assertThat(child.exitValue()).as(Files.readString(log)).isZero();
        long liveBytes = (long) values / 2 * VALUE_BYTES;
        assertThat(Engines.files(data, "").stream()
                        .mapToLong(file -> file.toFile().length())
                        .sum())
                .isBetween(liveBytes, liveBytes * 11 / 10);
    }

    /** Returns glibc's compiled form of the category LC_NUMERIC: six offsets, and then the six items. */
    private static byte[] numericLocale() {
        ByteBuffer file = ByteBuffer.allocate(50).order(ByteOrder.nativeOrder());
        IntStream.of(0x20031114, 6, 32, 34, 35, 36, 40, 44).forEach(file::putInt);
        file.put((byte) ',').put(new byte[3]).putInt(',').putInt(0);
        return file.put("UTF-8".getBytes(US_ASCII)).array();
    }

    /** Stores large values, replaces every second with a short one, and runs one round of reclaiming. */
    static final class Shrink {
        private Shrink() {}

        public static void main(String[] arguments) {
            int values = Integer.parseInt(arguments[1]);
            var settings = new RocksDbSettings(Path.of(arguments[0]), 8 << 20, 64 << 20, 32, 100, 64 << 20, "");
            try (RocksDbStorageEngine engine = RocksDbStorageEngine.open(settings)) {
                SplittableRandom random = new SplittableRandom(1);
                for (int i = 0; i < values; i++) {
                    byte[] value = new byte[VALUE_BYTES];
                    random.nextBytes(value);
                    put(engine, i, value);
                }
            }
            // Opening moves the log to files, so that the round does not overlap a flush.
            try (RocksDbStorageEngine engine = RocksDbStorageEngine.open(settings)) {
                for (int i = 0; i < values; i += 2) {
                    put(engine, i, new byte[1]);
                }
                engine.reclaimer().compactIfDue();
            }
        }

        private static void put(RocksDbStorageEngine engine, int index, byte[] value) {
            WriteBatch batch = new WriteBatch().put(KeySpace.RECORDS, Engines.bytes("k" + index), value);
            Engines.write(engine, batch, Durability.BUFFERED);
        }
    }
}
