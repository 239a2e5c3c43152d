package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.DynamoConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what the page says outside its stories. */
@Tag("nightly")
class TruthfulPageIT extends PageFixture {

    @Test
    void siblings_areReadAsWritten_mergedAsShown_andDeleted() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.fill("#key", "basket");
            put(page, "{\"laptop\":1}", "v1");
            put(page, "{\"laptop\":2,\"mouse\":1}", "v2");
            page.click(".version >> text=v1");
            put(page, "{\"laptop\":1,\"pen\":3}", "v3");
            assertThat(page.locator(".about.live .clock")).hasText(new Pattern[] {
                Pattern.compile("^\\[\\(.,2\\)]$"), Pattern.compile("^\\[\\((.),1\\)] \\+ \\(\\1,3\\)$")
            });

            page.click("#get");
            assertThat(page.locator("#said .found"))
                    .hasText(new String[] {"v2 {\"laptop\":2,\"mouse\":1}", "v3 {\"laptop\":1,\"pen\":3}"});

            page.click("#strategy-last");
            assertThat(page.locator("#merged")).hasValue("{\"laptop\":1,\"pen\":3}");
            page.click("#strategy-edit");
            assertThat(page.locator("#merged")).isEditable();
            page.click("#strategy-merge");
            String merged = "{\"laptop\":2,\"mouse\":1,\"pen\":3}";
            assertThat(page.locator("#merged")).hasValue(merged);
            Screenshots.inBothSchemes(page, "siblings");
            page.click("#merge");
            assertThat(page.locator(".version.live")).hasText(new String[] {"v4"});
            assertThat(new ApiClient(server.port()).get("/api/data/basket").at("/siblings/0/value"))
                    .hasToString(merged);

            page.click("#delete");
            assertThat(page.locator("#panel")).containsText("The key is deleted. The tombstone v5");
            page.click("#get");
            assertThat(page.locator("#said h2")).hasText("The read found nothing: the key is deleted");
            put(page, "1", "v6");
            assertThat(page.locator("#panel")).containsText("The vector clock of v6 includes all the others");
        }
        assertThat(faults).allMatch(fault -> fault.contains("404"));
    }

    @Test
    void allPrimariesDown_nothingIsPromised_andOneWriteCountsAsOne() {
        ApiClient api = new ApiClient(server.port());
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            put(page, "1", "v1");
            List.of("E", "A", "B").forEach(id -> api.post("/api/nodes/" + id + "/kill", ""));
            assertThat(page.locator("#consequence"))
                    .hasText("No running node has v1. 3 of the key’s 3 replicas are down.");
            page.click("#tab-quorum");
            assertThat(page.locator("#panel .setting[aria-pressed=true]")).hasText("quorums overlap");
            assertThat(page.locator("#panel .setting.overlap")).hasCount(6);
            assertThat(page.locator("#panel .fault")).hasText("No running node has v1.");

            page.click("#get");
            assertThat(page.locator("#said h2")).hasText("The read found nothing, and missed v1");
            assertThat(page.locator("#said p")).containsText("responded, as fallback nodes.");

            page.click("#put");
            assertThat(page.locator("#said h2"))
                    .hasText("v2 has reached no primary replica; C and D have hints for E, A and B");
            assertThat(page.locator("#health")).hasText("A, B and E are down. 1 write awaits handoff to A, B and E");

            api.post("/api/nodes/D/kill", "");
            page.click("#put");
            assertThat(page.locator("#said h2")).hasText("Outcome unknown");
        }
        assertThat(faults).allMatch(fault -> fault.contains("404") || fault.contains("503"));
    }

    /** A write prefers a slow primary to a fallback, so more than W nodes can acknowledge it before it succeeds. */
    @Test
    void slowPrimaryAndAFallback_theTraceCountsTheNodesThatTheHeadlineNames() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            ApiClient api = new ApiClient(server.port());
            List<String> nodes = api.get("/api/ring/key/slow").texts("/preferenceList");
            Page page = open(context);
            page.fill("#key", "slow");
            api.post("/api/nodes/" + nodes.get(1) + "/disk", "{\"delayMillis\": 30}");
            api.post("/api/nodes/" + nodes.get(2) + "/kill", "");
            put(page, "1", "v1");
            String[] named =
                    page.textContent("#said p").replaceAll(".* once ", "").split(", | and ");
            assertThat(page.textContent(".quorum-text")).startsWith(named.length + " ");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void restartedNode_isExplained_andAJoinIsToldAsACopy() {
        try (DashboardServer own = DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0);
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            ApiClient api = new ApiClient(own.port());
            Page page = open(context, own);
            put(page, "1", "v1");
            api.post("/api/nodes/E/kill", "");
            api.post("/api/nodes/E/revive", "");
            api.reset();
            put(page, "2", "v2");
            assertThat(page.locator("#panel .footnote")).containsText("E₂ is E with a new counter");

            page.click(".version >> text=v1");
            put(page, "3", "v3");
            assertThat(page.locator("#merged")).hasValue("3");
            assertThat(Accessibility.seriousFaults(page)).isEmpty();
            Accessibility.assertSuitsASmallDarkScreen(page);

            api.post("/api/nodes", "");
            api.awaitNodes("A", "B", "C", "D", "E", "F");
            assertThat(api.get("/api/events").json().toString())
                    .containsPattern("F copied \\d+ keys? of partition")
                    .doesNotContain("with 0 hashes");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void responseAfterAnotherKeyWasOpened_isNotShownForThatKey() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            List<Route> held = new ArrayList<>();
            page.route("**/api/data/first", held::add);
            page.fill("#key", "first");
            String example = page.inputValue("#value");
            page.click("#put");
            page.waitForCondition(() -> !held.isEmpty());
            page.fill("#key", "second");
            page.locator("#key").blur();
            assertThat(page.locator("#said h2")).containsText("will store second");

            held.get(0).resume();

            assertThat(page.locator("#value")).not().hasValue(example); // the page has handled the response
            assertThat(page.textContent("#said h2")).contains("will store second");
        }
        assertThat(faults).isEmpty();
    }

    private static void put(Page page, String value, String version) {
        page.fill("#value", value);
        page.click("#put");
        assertThat(page.locator("#said h2")).containsText(version + " is stored on");
    }
}
