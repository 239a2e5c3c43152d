package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class MainTest {

    @Test
    void arguments_inBothForms_areRead() {
        String[] fields = {"port", "nodes", "isInProcess", "storage", "open"};
        Main given = CommandLine.populateCommand(
                new Main(), "--port", "0", "--nodes=7", "--mode=processes", "--storage", "memory", "--open");

        assertThat(CommandLine.populateCommand(new Main()))
                .extracting(fields)
                .containsExactly(8001, 5, true, "rocksdb", false);
        assertThat(given).extracting(fields).containsExactly(0, 7, false, "memory", true);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--port x | --port x; allowed: 0 to 65535",
                "--nodes 2 | --nodes 2; allowed: 3 to 20",
                "--nodes | Missing required parameter for option '--nodes'",
                "--storage paper | --storage paper; allowed: memory, rocksdb",
                "--mode threads | --mode threads; allowed: in-process, processes",
                "--mode processes --storage=memory | --storage memory; allowed: rocksdb, with --mode processes",
                "--regions --nodes 5 | --nodes 5; allowed: 6, with --regions",
                "--wrong | Unknown option: '--wrong'",
            })
    void wrongArgument_isNamed_withTheUsage(String line, String message) {
        StringWriter error = new StringWriter();
        CommandLine command = new CommandLine(new Main())
                .setErr(new PrintWriter(error))
                .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));

        assertThat(command.execute(line.split(" "))).isEqualTo(2);
        assertThat(error.toString()).startsWith(message).contains("Usage:");
    }
}
