package io.dynamo.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Runs an embedded node with the {@code logback.xml} of docs/deploying.md. */
@Tag("deep")
class DocumentedAppenderTest {

    @Test
    void node_whoseConsoleIsBlocked_keepsServing() throws Exception {
        String xml = Files.readString(Path.of("../../docs/deploying.md")).replaceFirst("(?s).*```xml(.*?)```.*", "$1");
        LoggerContext documented = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(documented);
        configurator.doConfigure(new ByteArrayInputStream(xml.getBytes(UTF_8)));
        Logger dynamo = (Logger) LoggerFactory.getLogger("io.dynamo");
        documented.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders().forEachRemaining(dynamo::addAppender);
        dynamo.setAdditive(false);
        PrintStream before = System.out;
        ByteArrayOutputStream console = new ByteArrayOutputStream();
        System.setOut(new PrintStream(console, true, UTF_8));
        try {
            synchronized (console) { // blocks every write
                assertTimeoutPreemptively(Duration.ofSeconds(30), DocumentedAppenderTest::causeWarnings);
            }
        } finally {
            dynamo.detachAndStopAllAppenders();
            dynamo.setAdditive(true);
            System.setOut(before);
        }
        assertThat(console.toString(UTF_8)).contains("notes/0 now has").doesNotContain("notes/999 now has");
    }

    private static void causeWarnings() {
        DynamoConfig config = DynamoConfig.empty().with("request.timeout", "10s");
        try (DynamoNode node = DynamoNode.open(config.with("advanced.limits.siblings-warn", 1))) {
            Store<String> notes = node.store("notes", Codec.utf8(), Reconciler.siblings());
            for (int i = 0; i < 2_000; i++) {
                notes.put("" + i / 2, "v" + i, Context.none());
            }
        }
    }
}
