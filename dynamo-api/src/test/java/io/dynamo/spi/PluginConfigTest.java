package io.dynamo.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.DynamoConfig.Setting;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PluginConfigTest {
    private static PluginConfig with(Object value) {
        return new PluginConfig("storage.mine", Map.of("x", new Setting(value.toString(), "test")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"6M", "6 M", "P6M", "6 months", "1y", "60", "1,5h", "1d 12h", "-1s", "1e3s", "64MB"})
    void ambiguousOrUnknownDuration_isReportedWithTheUnits(String value) {
        PluginConfig config = with(value);

        config.duration("x", Duration.ZERO, Duration.ofDays(3650), Duration.ZERO);
        assertThat(config.problems().get(0)).endsWith("units us, ms, s, m, h, d");
    }

    @ParameterizedTest
    @CsvSource({"6m, PT6M", "PT6M, PT6M", "5us, PT0.000005S", "5MS, PT0.005S", "1.5H, PT90M", "30 days, P30D", "2D, P2D"
    })
    void duration_asTyped_isRead(String value, Duration expected) {
        assertThat(with(value).duration("x", Duration.ZERO, Duration.ofDays(99), Duration.ZERO))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "7, 7",
        "7b, 7",
        "2K, 2048",
        "2kib, 2048",
        "1 MIB, 1048576",
        "1Mi, 1048576",
        "1M, 1048576",
        "1.5GiB, 1610612736",
        "2KB, 2000",
        "1536MB, 1536000000",
        "1gb, 1000000000"
    })
    void size_asTyped_isRead(String value, long expected) {
        assertThat(with(value).bytes("x", 0, 1L << 40, 0)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.024", "1,5GiB", "64MBx", "5s", "-1MiB", "99999999999999999999GiB"})
    void ambiguousOrUnknownSize_isReportedWithTheUnits(String value) {
        PluginConfig config = with(value);

        config.bytes("x", 0, 1L << 40, 0);
        assertThat(config.problems().get(0)).endsWith("units B, KiB, MiB, GiB, kB, MB, GB");
    }

    @Test
    void anyLimits_acceptExactlyTheValuesBetweenThem() {
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            int min = random.nextInt(9) << random.nextInt(26);
            int max = min + (random.nextInt(9) << random.nextInt(26));
            ChronoUnit unit = ChronoUnit.values()[random.nextInt(6)];
            Duration shortest = Duration.of(min, unit);
            for (int value : new int[] {min - 1, min, max, max + 1}) {
                int expected = value >= min && value <= max ? value : min;
                PluginConfig number = with(value);
                PluginConfig size = with(value + "KiB");
                PluginConfig duration = with(Duration.of(value, unit));

                assertThat(number.number("x", min, max, min)).isEqualTo(expected);
                assertThat(size.bytes("x", 1024L * min, 1024L * max, 1024L * min))
                        .isEqualTo(1024L * expected);
                assertThat(duration.duration("x", shortest, Duration.of(max, unit), shortest))
                        .isEqualTo(Duration.of(expected, unit));
                for (PluginConfig config : List.of(number, size, duration)) {
                    assertThat(config.problems()).hasSize(expected == value ? 0 : 1);
                }
            }
        }
    }

    @Test
    void valueOfAnotherType_isReportedWithWhatIsAllowed() {
        PluginConfig config = with("lots");
        String given = "storage.mine.x = lots (test); allowed: ";

        config.bytes("x", 1 << 20, 1 << 30, 1 << 20);
        assertThat(config.problems())
                .containsExactly(given
                        + "a size from 1MiB to 1GiB, as a number with one of the units B, KiB, MiB, GiB, kB, MB, GB");
        config.choice("x", List.of("few", "many"), "few");
        assertThat(config.problems()).containsExactly(given + "one of few, many");
        config.flag("x", true);
        assertThat(config.problems()).containsExactly(given + "true or false");
    }

    @Test
    void largestLimits_areAllowed() {
        assertThat(with("1GiB").bytes("x", 0, Long.MAX_VALUE, 0)).isEqualTo(1 << 30);
        assertThat(with("1d").duration("x", Duration.ZERO, ChronoUnit.FOREVER.getDuration(), Duration.ZERO))
                .hasDays(1);
    }

    @Test
    void defaultOutsideTheLimits_isRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> with(1).number("x", 1, 64, 0))
                .withMessage("storage.mine.x has the default 0; allowed: a whole number from 1 to 64");
    }
}
