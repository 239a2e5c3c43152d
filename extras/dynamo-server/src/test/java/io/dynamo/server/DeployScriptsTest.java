package io.dynamo.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts of the image and the manifest, with stubs for the programs that they start. */
@EnabledOnOs(OS.LINUX)
class DeployScriptsTest {
    private static final String OPTIONS =
            "-Xlog:gc -Xms1g -Xmx2g -Dcom.sun.management.jmxremote.port=1 -javaagent:a.jar -Ddynamo.client.timeout=9s";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void launcher_givesLogsAgentsAndPorts_onlyToTheNode(String variable) throws IOException {
        assertThat(launch(variable, "-D dynamo.node.id=a serve")).contains(OPTIONS);
        assertThat(launch(variable, "backup --store serve"))
                .contains("-Xmx2g", "-Ddynamo.client.timeout=9s", "dynamo.jar backup --store serve")
                .doesNotContain("-Xlog:gc", "-Xms", "jmxremote", "-javaagent");
    }

    /** Runs a script beside a copy of the launcher. The stub of the JVM logs its arguments, and writes the files that they name. */
    private void inCheckout(String script) throws IOException {
        Files.writeString(directory.resolve("java"), """
                #!/bin/sh
                echo "$*" > started
                for word; do
                  case $word in
                    -XX:DumpLoadedClassList=*) echo ${LOADS-client/RemoteByteStore} > "${word#*=}" ;;
                    */partial) touch "${word#*=}" ;;
                  esac
                done
                exit ${EXIT-0}
                """);
        new Shell(directory).run("launcher='" + Path.of("deploy", "dynamo").toAbsolutePath() + "'\n" + """
                chmod +x java; PATH=$PWD:$PATH; unset JAVA_HOME
                mkdir 'a checkout'; cd 'a checkout'; mkdir -p deploy target/lib
                touch target/dynamo.jar; cp "$launcher" deploy; ln -s deploy/dynamo .
                """ + script);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"touch -d tomorrow target/dynamo.jar", "touch -d tomorrow target/lib/a.jar", "echo >> ../java"})
    void launcher_usesTheArchiveOfTheFirstGet_untilTheBuildOrTheJvmChanges(String change) throws IOException {
        inCheckout("""
                ./dynamo get s k
                timeout 20 sh -c 'until [ -f target/cds-*/archive ]; do sleep 0.01; done'
                ./dynamo status; grep 'SharedArchiveFile=.*/archive' started
                ./dynamo serve; grep -v -e Shared -e Tiered started
                %s
                ./dynamo status; grep -v Shared started
                """.formatted(change));
    }

    @Test
    void launcher_afterAGetThatReadNothing_keepsItsExitCode_andArchivesNothing() throws IOException {
        inCheckout("""
                EXIT=4 ./dynamo get s k || code=$?
                [ "$code" = 4 ]
                LOADS=picocli ./dynamo get --help
                [ ! -e target/cds-* ]
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "bin"})
    void launcher_besideTheJarOrInBin_findsItThroughALink(String place) throws IOException {
        inCheckout("""
                mkdir -p 'a home/bin'; touch 'a home/dynamo.jar'; cp "$launcher" 'a home/%1$s'
                ln -s 'a home/%1$s/dynamo' link
                ./link serve; grep -F -e "-jar $(pwd -P)/a home/dynamo.jar serve" started; grep -v MaxRAM started
                touch 'a home/container.conf'
                ./link get s k; grep MaxRAMPercentage=50 started; grep -v DumpLoaded started
                """.formatted(place));
    }

    @Test
    void launcher_withoutAJar_saysWhereItHasLooked() throws IOException {
        inCheckout("""
                rm target/dynamo.jar
                ./dynamo serve 2> error || code=$?
                [ "$code" = 1 ]; [ ! -e started ]; grep 'dynamo.jar is not in .*/deploy' error
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo 'JAVA_VERSION=\"21.0.4\"' > old/release", "true"})
    void launcher_prefersJavaHome_andNamesTheVersionThatItNeeds(String release) throws IOException {
        inCheckout("""
                mkdir -p old/bin 'new jdk/bin'; cp ../java 'new jdk/bin'; echo 'JAVA_VERSION="25"' > 'new jdk/release'
                printf '#!/bin/sh\\necho openjdk version \\\\"21.0.4\\\\" 2024 >&2' > old/bin/java; chmod +x old/bin/java
                %s
                PATH=$PWD/old/bin:$PATH
                ./dynamo serve 2> error || code=$?
                [ "$code" = 1 ]; grep 'needs Java 25.*old/bin/java is Java 21.*JAVA_HOME' error
                JAVA_HOME="$PWD/new jdk" ./dynamo serve; grep 'dynamo.jar serve' started
                JAVA_HOME=/none ./dynamo serve 2> error || grep 'JAVA_HOME = /none' error
                """.formatted(release));
    }

    private String launch(String variable, String arguments) throws IOException {
        Files.writeString(
                directory.resolve("java"), "#!/bin/sh\necho $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $* > started");
        new Shell(directory)
                .run("cp '" + Path.of("deploy", "dynamo").toAbsolutePath()
                        + "' .; touch dynamo.jar; chmod +x java; unset JAVA_HOME; PATH=.:$PATH " + variable + "='"
                        + OPTIONS
                        + "' sh dynamo " + arguments);
        return Files.readString(directory.resolve("started"));
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 0", "1000, 0, 0", "1000, 500, 0", "10, 0, 1000"})
    @Tag("deep")
    void backupJob_afterKeysWereLost_keepsTheGoodFiles(int before, int after, int others) {
        backUp(10, 11, before, others);
        backUp(12, 19, after, others);

        assertThat(directory.toFile().list((in, name) -> name.endsWith(".gz")))
                .hasSize(9)
                .contains("dynamo-10.jsonl.gz", "dynamo-11.jsonl.gz");
    }

    @Test
    void backupJob_onOrdinaryNights_keepsTheLastSeven() {
        backUp(10, 11, 1_000, 0);
        backUp(12, 18, 900, 5);

        assertThat(directory.toFile().list((in, name) -> name.endsWith(".gz")))
                .hasSize(7)
                .doesNotContain("dynamo-10.jsonl.gz", "dynamo-11.jsonl.gz");
    }

    /** The stubs replay the answers of the local node and one other. "-" is no answer, and "sleep" expects a pause. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "no", // has left
                "yes yes yes",
                "yes no sleep - - sleep yes yes yes", // is not ready, and then slow
                "yes yes no yes sleep yes yes yes", // the other is not ready
                "yes yes no no", // the other has left
                "yes yes -" // the address is outdated
            })
    void preStop_waits_whileALiveNodeIsNotReady(String answers) throws IOException {
        Files.writeString(directory.resolve("answers"), answers.replace(' ', '\n') + "\n");
        Files.writeString(directory.resolve("stubs"), """
                timeout() { read -r answer || kill $$; echo "${answer#-}"; }
                sleep() { [ "$(timeout)" = sleep ] || exit 1; }
                getent() { echo '10.0.0.2 dynamo'; }
                """);

        new Shell(directory)
                .run("exec < answers; BASH_ENV=./stubs bash '"
                        + Path.of("deploy", "pre-stop").toAbsolutePath() + "' dynamo 7180; ! read -r unused");
    }

    /** A file has a line for each key, a header and a trailer. */
    private void backUp(int firstNight, int lastNight, int keys, int keysOfAnotherStore) {
        String job = DeployFile.read("kubernetes/base/backup.yaml")
                .get("jobTemplate")
                .texts("command")
                .get(2);
        String stubs = """
                date() { echo $night; }
                keys() { seq -f '{"store":"'$1'","key":"%%g"}' $2; }
                dynamo() { (echo '{"format":"dynamo-backup"}'; keys a %d; keys b %d; echo '{"keys":0}') | gzip > $3; }
                """.formatted(keys, keysOfAnotherStore);
        new Shell(directory)
                .run(stubs + "for night in $(seq " + firstNight + " " + lastNight + "); do\n"
                        + job.replace("/backups", ".") + "done");
    }
}
