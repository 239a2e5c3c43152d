package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.server.CommandLineCluster.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command fails rather than ignore an option or lose its output. */
class CommandFailureTest {
    /** The other arguments are invalid, so that a command that ignores the option ends too. */
    @ParameterizedTest
    @CsvSource({
        "serve --config missing.conf --connect 127.0.0.1:1, --connect",
        "--connect 127.0.0.1:1 serve --config missing.conf, --connect",
        "monitor-backups . --http-port=-1 --connect 127.0.0.1:1, --connect",
        "completion --connect 127.0.0.1:1, --connect",
        "completion -Ddynamo.client.max-response=16MiB, -Ddynamo.client.max-response",
        "serve --config missing.conf -Ddynamo.client.max-response=16MiB, -Ddynamo.client.max-response",
        "plan abort --connect 127.0.0.1:1 -Ddynamo.quorum.w=2, -Ddynamo.quorum.w"
    })
    void unusedOption_isRefused(String line, String option) {
        Run run = CommandLineCluster.dynamo(line, new ByteArrayOutputStream());

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("does not use " + option);
    }

    @ParameterizedTest
    @ValueSource(strings = {"completion", "--help", "--version"})
    void outputOnAFullDisk_fails(String argument) {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        StringWriter err = new StringWriter();

        int exitCode = Main.commandLine(InputStream.nullInputStream(), full)
                .setErr(new PrintWriter(err))
                .execute(argument);

        assertThat(exitCode).isEqualTo(1);
        assertThat(err.toString().strip()).isEqualTo("No space left on device");
    }
}
