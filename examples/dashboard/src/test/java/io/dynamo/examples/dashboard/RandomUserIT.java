package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Lets a random user loose on the page: no action may cause an error, freeze a control, or make a sentence false. The seed
 * ({@code -Dseed=N}) fixes the user's choices; the cluster runs in real time, so runs still differ.
 */
@Tag("deep")
class RandomUserIT extends PageFixture {
    private static final Duration ANSWER = Duration.ofSeconds(90);
    private static final Duration REDRAW = Duration.ofSeconds(Integer.getInteger("redraw", 15));

    /** A story may wait for a change of members, and that for a node which only the user can revive. */
    private static final String IS_IDLE = """
            user.pending === 0 && (document.querySelector("#reset").ariaDisabled !== "true"
                || document.querySelector("#health").textContent.includes("and waits for"))""";

    @Test
    @Timeout(900)
    void randomActions_leaveThePageWorkingAndTrue() throws URISyntaxException {
        long seed = Long.getLong("seed", 1);
        try (BrowserContext context = browser.context(1440, 1000, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            for (String script : List.of("random-user.js", "claims.js")) {
                context.addInitScript(Path.of(getClass().getResource(script).toURI()));
            }
            Page page = open(context);
            RandomUser user = new RandomUser(page, seed);
            List<String> problems = new ArrayList<>();
            for (int i = 1; i <= Integer.getInteger("actions", 500); i++) {
                long t0 = System.nanoTime();
                String action = "seed " + seed + ", action " + i + " (" + user.act() + ")";
                assertThat(within(page, ANSWER, () -> (Boolean) page.evaluate(IS_IDLE)))
                        .as("the page has finished with %s", action)
                        .isTrue();
                within(page, REDRAW, () -> untrue(page).stream().noneMatch(claim -> claim.startsWith("not true")));
                last.forEach(claim -> problems.add(action + ": " + claim));
                page.evaluate("user.accept()");
                System.out.println(action + " " + (System.nanoTime() - t0) / 1000000 + " " + page.textContent("#health") + " " + last);
            }
            System.out.println(page.evaluate("user.checked") + " claims checked");

            assertThat(problems).isEmpty();
            // The browser logs each refusal, but 400, 404, 409 and 503 are answers that the page explains.
            assertThat(faults).allMatch(fault -> fault.matches(".*responded with a status of (400|404|409|503).*"));
        }
    }

    private List<String> last = List.of();

    private List<String> untrue(Page page) {
        return last = ((List<?>) page.evaluate("user.untrue()")).stream().map(String::valueOf).toList();
    }

    /** Asks on this thread, to which Playwright is confined. */
    private static boolean within(Page page, Duration patience, BooleanSupplier condition) {
        for (long end = System.nanoTime() + patience.toNanos(); System.nanoTime() < end; page.waitForTimeout(30)) {
            if (condition.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }
}
