package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.server.CommandLineCluster.Run;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HelpTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "put notes k -hello",
                "put notes k -h",
                "delete notes --help",
                "get -hot k",
                "plan leave -host1",
                "backup -hourly",
                "--version put notes k v"
            })
    void argument_thatLooksLikeACallForHelp_isNoSuccess(String line) {
        Run run = CommandLineCluster.dynamo(line, new ByteArrayOutputStream());

        assertThat(run).returns(2, Run::exitCode).returns("", Run::out);
        assertThat(run.err()).contains("put -- before");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put -h", "--connect db1:7101 plan leave --help", "--version"})
    void help_withoutArguments_isPrinted(String line) {
        Run run = CommandLineCluster.dynamo(line, new ByteArrayOutputStream());

        assertThat(run.exitCode()).isZero();
        assertThat(run.out()).contains("dynamo");
    }
}
