package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.DynamoConfig;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * Lets a random user loose on the page: no action may cause an error, freeze a control, or make a sentence false. The user is hasty,
 * so a seed ({@code -Dseed=N}, by default the number of the day) need not take the same way twice.
 */
@Tag("nightly")
class RandomUserIT extends PageFixture {
    private static final int ACTIONS = Integer.getInteger("actions", 500);
    private static final long SEED =
            Long.getLong("seed", (int) LocalDate.now(ZoneOffset.UTC).toEpochDay());

    /** How long the user waits for the page before doing the next thing all the same. */
    private static final Duration MAX_WAIT = Duration.ofMillis(150);

    private static final Duration REDRAW = Duration.ofSeconds(15);
    private static final Duration FROZEN = Duration.ofSeconds(90);

    /** The errors of the server and its nodes; a node that has stopped is not always seen on the page. */
    private final ListAppender<ILoggingEvent> errors = new ListAppender<>();

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

    @BeforeEach
    void listen() {
        errors.start();
        root.addAppender(errors);
    }

    @AfterEach
    void stopListening() {
        root.detachAppender(errors);
    }

    @Test
    @Timeout(1_800)
    void randomActions_leaveThePageWorkingAndTrue() throws URISyntaxException {
        try (BrowserContext context = checkedContext()) {
            Page page = open(context);
            RandomUser user = new RandomUser(page, SEED);
            List<String> problems = new ArrayList<>();
            for (int i = 1; i <= ACTIONS; i++) {
                String action = "seed " + SEED + ", action " + i + " (" + user.act(i) + ")";
                isIdle(page, MAX_WAIT);
                List<Object> wrong = new ArrayList<>((List<?>) page.evaluate("user.untrue(" + REDRAW.toMillis() + ")"));
                wrong.addAll((List<?>) page.evaluate("user.overdue(" + FROZEN.toMillis() + ")"));
                // The browser logs each refusal, but these are answers that the page explains.
                faults.removeIf(fault -> fault.matches(".*responded with a status of (400|404|409|503).*"));
                wrong.addAll(faults);
                faults.clear();
                wrong.forEach(problem -> problems.add(action + ": " + problem));
                System.out.println(action + ": " + wrong);
            }
            System.out.println(page.evaluate("user.checked") + " claims checked");
            List<ILoggingEvent> unexpected = new ArrayList<>(errors.list);
            if ((boolean) page.evaluate("user.removedWhileDown > 0")) {
                // The page forces such a removal, and a node must report it if other nodes are down, too.
                unexpected.removeIf(error -> error.getFormattedMessage().contains("a change was forced although"));
            }
            assertThat(unexpected).as("logged errors").isEmpty();
            assertThat(problems).isEmpty();

            ApiClient api = new ApiClient(server.port());
            api.delete("/api/workload");
            api.post("/api/heal", "");
            assertThat(isIdle(page, FROZEN))
                    .as("the story has finished its step")
                    .isTrue();
            api.post("/api/heal", "");
            if (!(boolean) page.evaluate("user.mayHaveLost()")) {
                api.awaitAllWritesFound();
            }
        }
    }

    /** The targets of handoffs then change from one poll to the next, so each request for the state sees other ones. */
    @Test
    void handoffsDuringAJoinWithACutLink_areThoseThatTheServerHasSent() throws URISyntaxException {
        try (DashboardServer own = DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0);
                BrowserContext context = checkedContext()) {
            Page page = open(context, own);
            ApiClient api = new ApiClient(own.port());
            page.click("#writing");
            api.post("/api/network", "{\"from\": \"A\", \"to\": \"B\", \"cut\": true}");
            api.post("/api/nodes", "");
            assertThat(page.waitForSelector("#health:has-text('handoff')")).isNotNull();

            // As on an overloaded machine, a look takes longer than the second for which the checker remembers it.
            page.evaluate("""
                    const { send } = user;
                    user.send = (url) => send(url).then((response) => new Promise((done) => setTimeout(done, 1100, response)));
                    null""");

            List<Object> wrong = new ArrayList<>();
            for (int look = 0; look < 15; look++) {
                wrong.addAll((List<?>) page.evaluate("user.untrue(0)"));
            }

            assertThat(wrong).noneMatch(finding -> finding.toString().matches("not true: [^{]* handoff to .*"));
        }
    }

    private BrowserContext checkedContext() throws URISyntaxException {
        BrowserContext context = browser.context(1440, 1000, ColorScheme.LIGHT, ReducedMotion.REDUCE);
        for (String script : List.of("random-user.js", "claims.js")) {
            context.addInitScript(Path.of(getClass().getResource(script).toURI()));
        }
        return context;
    }

    /** Waits until the page has no request or story step under way. Returns false if the time is up first. */
    private static boolean isIdle(Page page, Duration limit) {
        return (boolean) page.evaluate("user.until(user.isIdle, " + limit.toMillis() + ")");
    }
}
