package io.dynamo.server;

import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.json.Counters;
import io.dynamo.testsupport.ChildProcess;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code dynamo watch} in this JVM, with a pipe as its output. */
@Tag("deep")
@Timeout(120)
class WatchCommandIT {

    private final CommandLineCluster cluster = CommandLineCluster.open(1, DynamoConfig.empty());
    private final DynamoNode node = cluster.nodes().node("a");
    private final StringWriter err = new StringWriter();
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private Future<Integer> exitCode;

    @AfterEach
    void close() {
        thread.shutdownNow();
        cluster.close();
    }

    @Test
    void watch_printsValuesSiblingsAndDeletes_untilItsOutputIsClosed() throws IOException {
        Store<String> notes = node.store("notes", Codec.utf8(), Reconciler.siblings());
        notes.put("k", "green\ntea", Context.none());

        try (BufferedReader out = watch("notes k")) {
            assertThat(out.readLine()).isEqualTo("green\\ntea");
            notes.put("k", "milk", Context.none());
            assertThat(out.readLine()).isIn("green\\ntea\tmilk", "milk\tgreen\\ntea");
            notes.delete("k", notes.get("k").context());
            assertThat(out.readLine()).isEmpty();
        }
        notes.put("k", "unread", Context.none());

        assertThat(exitCode).succeedsWithin(ChildProcess.MAX_WAIT).isEqualTo(1);
        assertThat(err.toString().lines()).containsExactly("notes/k not found");
    }

    @Test
    void watch_printsRecordsAsJson_andReportsFailingReads() throws IOException {
        Counters.open(node, "likes").add("k", 7);

        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try (BufferedReader out = watch("likes k")) {
            assertThat(out.readLine()).isEqualTo("{\"count\":7}");
            cluster.nodes().kill("a");
            patiently("the problem")
                    .until(() -> log.toString(StandardCharsets.UTF_8).contains("watch likes/k cannot deliver"));
            Counters.open(cluster.nodes().restart("a"), "likes").add("k", 1);

            assertThat(out.readLine()).isEqualTo("{\"count\":8}");
            patiently("its end")
                    .until(() -> log.toString(StandardCharsets.UTF_8).contains("watch likes/k has recovered"));
        } finally {
            System.setErr(before);
        }
    }

    @Test
    void watchOfAPrefix_printsKeysWithTheirValues_untilItsOutputIsClosed() throws IOException {
        Store<String> notes = node.store("notes", Codec.utf8(), Reconciler.siblings());
        notes.put("{g}a\tb", "tea");

        try (BufferedReader out = watch("notes --prefix {g}")) {
            assertThat(out.readLine()).isEqualTo("{g}a\\tb\ttea");
            notes.put("{other}c", "elsewhere");
            notes.put("{g}c", "");
            assertThat(out.readLine()).isEqualTo("{g}c\t");
            notes.delete("{g}c");
            assertThat(out.readLine()).isEqualTo("{g}c");
        }
        notes.put("{g}d", "unread");
        assertThat(exitCode).succeedsWithin(ChildProcess.MAX_WAIT).isEqualTo(1);
        assertThat(err.toString()).isEmpty();

        watch("notes --prefix g").close();
        assertThat(exitCode).succeedsWithin(ChildProcess.MAX_WAIT).isNotEqualTo(0);
        assertThat(err.toString()).contains("group");
    }

    private BufferedReader watch(String arguments) throws IOException {
        Pipe pipe = Pipe.open();
        exitCode = thread.submit(() -> {
            try (OutputStream out = Channels.newOutputStream(pipe.sink())) {
                return Main.commandLine(InputStream.nullInputStream(), out)
                        .setErr(new PrintWriter(err))
                        .execute(("--connect " + cluster.seed() + " watch " + arguments).split(" "));
            }
        });
        return new BufferedReader(Channels.newReader(pipe.source(), StandardCharsets.UTF_8));
    }
}
