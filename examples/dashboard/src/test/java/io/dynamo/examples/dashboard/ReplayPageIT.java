package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the control of time, the contents of messages, the address and the code of actions. */
@Tag("nightly")
class ReplayPageIT extends PageFixture {

    private BrowserContext context;
    private Page page;

    @BeforeEach
    void openPage() {
        context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE);
        page = open(context);
    }

    @AfterEach
    void closePage() {
        context.close();
        assertThat(faults).isEmpty();
    }

    @Test
    void replay_movedBackAndForth_showsWhatTheNodesHeldThen() {
        put("scrubbed", "1", "v1");
        put("scrubbed", "2", "v2");

        moveTo(0.01);
        assertThat(chips()).hasText(new String[] {"v1", "v1", "v1"});
        moveTo(0.99);
        assertThat(chips()).hasText(new String[] {"v2", "v2", "v2"});
        moveTo(0.01);
        assertThat(chips()).hasText(new String[] {"v1", "v1", "v1"});

        page.click("#get");
        assertThat(page.locator("body")).not().hasClass(Pattern.compile("replaying"));
        assertThat(chips()).hasText(new String[] {"v2", "v2", "v2"});
    }

    @Test
    void replay_thatCutsAnotherShort_beginsWithItsResult() {
        put("hasty", "1", "v1");
        page.emulateMedia(new Page.EmulateMediaOptions().setReducedMotion(ReducedMotion.NO_PREFERENCE));
        page.click("#slower");
        page.click("#again");
        page.click("#put");
        assertThat(page.locator("#trace .subject")).hasText("Put v2");

        moveTo(0.01);

        assertThat(chips()).hasText(new String[] {"v1", "v1", "v1"});
    }

    @Test
    void replay_slowedAndPaused_followsThePlayersClock() {
        put("timed", "1", "v1");
        page.clock().install();
        page.clock().pauseAt(System.currentTimeMillis() + 60_000);

        page.click("#again");
        page.clock().runFor(1_040);
        assertThat(moment()).isBetween(0.38, 0.42);
        page.click("#slower");
        page.clock().runFor(1_040);
        assertThat(moment()).isBetween(0.48, 0.52);
        page.click("#again");
        page.clock().runFor(1_040);
        assertThat(moment()).isBetween(0.48, 0.52);
    }

    @Test
    void earlierRequest_ofAnotherKey_isReplayedWithWhatItsMessagesCarried() {
        put("recalled", "\"old\"", "v1");
        page.click("#get");
        assertThat(page.locator("#trace .subject")).hasText("Get");
        put("recalled", "\"new\"", "v2");
        put("other", "1", "v1");

        page.click("#tab-log");
        page.locator(".recall:has-text('Get recalled')").last().click();

        assertThat(page.locator("#said h2")).containsText("An earlier get");
        assertThat(page.locator("#key")).hasValue("recalled");
        page.locator(".sent[aria-label*='responds with these']").first().press("Enter");
        assertThat(page.locator("#message .carried")).hasText(Pattern.compile("^v1\"old\"\\[\\([A-E],1\\)]$"));
        Accessibility.assertSuitsASmallDarkScreen(page);
    }

    @Test
    void keyAndTab_surviveAReload_andBackUndoesThem() {
        String usual = page.inputValue("#key");
        page.fill("#key", "a&b #1");
        page.click("#tab-hints");

        page.reload();
        assertThat(page.locator(".flag text")).hasText("a&b #1");
        assertThat(page.locator("[role=tab][aria-selected=true]")).hasText("Hints");
        page.goBack();
        assertThat(page.locator("[role=tab][aria-selected=true]")).hasText("Versions");
        page.goBack();
        assertThat(page.locator(".flag text")).hasText(usual);
    }

    @Test
    void curl_ofAPut_doesTheSame() throws IOException, InterruptedException {
        put("it's", "\"a \\\"b\\\" $c's\"", "v1");
        page.click("#tab-code");
        String curl = code("curl").last().textContent();
        put("it's", "2", "v2");

        Process shell = new ProcessBuilder("sh", "-c", curl + " --fail --silent --noproxy '*' -o /dev/null").start();
        assertThat(shell.waitFor()).isZero();
        ApiClient api = new ApiClient(server.port());
        assertThat(List.of(0, 1).stream().map(i -> api.get("/api/data/it's").text("/siblings/" + i + "/value")))
                .containsExactlyInAnyOrder("2", "a \"b\" $c's");
    }

    private void put(String key, String value, String version) {
        page.fill("#key", key);
        page.press("#key", "Tab");
        assertThat(page.locator(".flag text")).hasText(key);
        page.fill("#value", value);
        page.click("#put");
        assertThat(page.locator("#trace .subject")).hasText("Put " + version);
        assertThat(chips()).hasText(new String[] {version, version, version});
    }

    private void moveTo(double part) {
        page.locator("#moment").fill(String.valueOf(part));
    }

    private double moment() {
        return Double.parseDouble(page.inputValue("#moment"));
    }

    private Locator chips() {
        return page.locator(".node .chip");
    }

    private Locator code(String language) {
        return page.locator(".code li span:text-is('" + language + "') + code");
    }
}
