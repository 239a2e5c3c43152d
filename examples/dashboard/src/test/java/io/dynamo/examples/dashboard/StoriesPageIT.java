package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.dynamo.examples.dashboard.Screenshots.inBothSchemes;
import static io.dynamo.examples.dashboard.Screenshots.screenshot;
import static io.dynamo.examples.dashboard.TestBrowser.next;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route.FulfillOptions;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.DynamoConfig;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the guided stories of the page in a browser, on real nodes. */
@Tag("nightly")
class StoriesPageIT extends PageFixture {

    /** The story steps that get extra screenshots. */
    private static final Map<String, String> PICTURES =
            Map.of("versions-2", "conflict", "split-2", "split", "repair-3", "trees", "detection-0", "gossip");

    static Stream<Object[]> screens() {
        return Stream.of(
                new Object[] {1280, 800, ColorScheme.LIGHT},
                new Object[] {390, 844, ColorScheme.LIGHT},
                new Object[] {1280, 800, ColorScheme.DARK},
                new Object[] {1680, 1050, ColorScheme.LIGHT});
    }

    @ParameterizedTest
    @MethodSource("screens")
    void firstStory_atEverySize_losesNothing(int width, int height, ColorScheme scheme) {
        try (BrowserContext context = browser.context(width, height, scheme, ReducedMotion.REDUCE)) {
            Page page = open(context);
            screenshot(page, width + "-start", scheme);
            next(page);
            assertThat(page.locator("#caption h2")).hasText(Pattern.compile("E, A and B store cart_\\d+"));
            next(page);
            assertThat(page.locator("#health")).containsText("A and E are down");
            // Whether a send to a dead node is retried depends on timing, so the trace gets some retries.
            String retry =
                    "{'at':0,'took':0,'from':'B','to':'E','what':'write','hintFor':[],'versions':[],'lost':true},";
            context.route("**/api/traces/*", route -> {
                String retries = retry.replace('\'', '"').repeat(8);
                route.fulfill(new FulfillOptions()
                        .setBody(route.fetch().text().replace("\"messages\":[", "\"messages\":[" + retries)));
            });
            next(page);
            assertThat(page.locator("#caption h2")).hasText("C and D store the write on behalf of E and A");
            assertThat(page.locator("#said h2"))
                    .hasText(Pattern.compile("v2 is stored on B; C and D have hints for E and A"));
            assertThat(page.locator(".chip.hint")).hasCount(2);
            assertThat(page.locator(".sent[aria-label^='B to E']")).hasText(Pattern.compile("\\d+ times"));
            assertThat(page.locator("#health")).hasText("A and E are down. 1 write awaits handoff to A and E");
            assertThat(page.locator("#consequence")).containsText("Reads may be stale until all hints are delivered.");
            assertThat(page.locator("#tab-hints")).hasClass("news");
            inBothSchemes(page, width + "-hint");
            next(page);
            assertThat(page.locator("#caption h2")).hasText("E and A have caught up");
            assertThat(page.locator(".chip.hint")).hasCount(0);
            assertThat(page.locator("#health")).hasText("All 5 nodes are up");
            Accessibility.assertFits(page);
        }
        assertThat(faults).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "versions | v5 replaces v3 and v4 | versions",
                "split | The cart has the lamp and the pen | versions",
                "repair | The replicas agree again | trees",
                "detection | The nodes can reach each other again | gossip",
            })
    void otherStories_endWell(String story, String end, String panel) {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            TestBrowser.chooseStory(page, story);
            int steps = page.locator("#dots li").count();
            for (int i = 0; i < steps; i++) {
                next(page);
                screenshot(page, "story-" + story, Integer.toString(i));
                String picture = PICTURES.get(story + "-" + i);
                if (picture != null) {
                    inBothSchemes(page, picture);
                    page.setViewportSize(1680, 1050);
                    inBothSchemes(page, picture + "-large");
                    page.setViewportSize(1280, 800);
                }
            }
            assertThat(page.locator("#caption h2")).hasText(Pattern.compile(end));
            assertThat(page.locator("#tab-" + panel)).hasAttribute("aria-selected", "true");
            if (panel.equals("trees")) {
                assertThat(page.locator("#panel .finding"))
                        .hasText(Pattern.compile(
                                "Both have the same 1,1\\d\\d keys\\. .* compared \\d\\d hashes, and repaired"
                                        + " the one key that differed\\."));
            }
            Accessibility.assertSuitsASmallDarkScreen(page);
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void firstStory_withoutAFallback_mentionsNoHint() {
        try (DashboardServer small =
                        DashboardServer.start(InProcessCluster.open(3, "memory", DynamoConfig.empty()), 0);
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, small);
            for (int step = 0; step < 4; step++) {
                next(page);
            }
            assertThat(page.locator("#caption p"))
                    .hasText(Pattern.compile("The last write has arrived\\.|It has not been delivered yet\\."));
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void firstStory_withWOfAllNodes_saysThatWritesAreRefused() {
        try (DashboardServer small =
                        DashboardServer.start(InProcessCluster.open(3, "memory", DynamoConfig.empty()), 0);
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, small);
            next(page);
            new ApiClient(small.port()).post("/api/cluster/config", "{\"w\": 3}");
            next(page);
            assertThat(page.locator("#caption p")).containsText("Too few nodes are left for W = 3.");
        }
        assertThat(faults).isEmpty();
    }

    /** Another client writes the key right after the story does. */
    @Test
    void secondStory_withAConcurrentWriter_describesItsOwnWrites() {
        ApiClient api = new ApiClient(server.port());
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            TestBrowser.chooseStory(page, "versions");
            next(page);
            String first = page.locator("#panel .version.live").textContent();
            String data = "/api/data/" + page.inputValue("#key");
            context.route("**/api/traces/*", route -> {
                String seen = api.get(data).text("/context");
                api.put(data, "{\"value\": 1, \"context\": \"" + seen + "\"}");
                route.resume();
            });
            next(page);
            String own = "v" + (Integer.parseInt(first.substring(1)) + 1);
            assertThat(page.locator("#caption h2")).hasText(own + " descends from " + first);
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void staleRead_isOld_thenRepaired_thenOverlaps() {
        // Delayed messages would reach a shared cluster during the next test.
        try (DashboardServer own = fiveNodes();
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, own);
            play(page, "stale", 3);
            assertThat(page.locator("#caption h2")).hasText(Pattern.compile("The read found v\\d+, and missed v\\d+"));
            next(page);
            assertThat(page.locator("#caption p")).containsText("is called read repair");
            next(page);
            assertThat(page.locator("#caption p"))
                    .containsText(
                            Pattern.compile("waited for . and ., and the read waited for . and .\\. With R \\+ W > N"));
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void stepBack_reload_back_andReset_bringTheClusterAlong() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            play(page, "failure", 2);
            page.click("#back");
            assertAt(page, 1, "All 5 nodes are up");
            page.goBack();
            assertAt(page, 2, "A and E are down");
            new ApiClient(server.port()).reset();
            page.reload();
            assertAt(page, 2, "A and E are down");
            page.click("#reset");
            assertAt(page, 0, "All 5 nodes are up");
            assertThat(page.locator("#panel")).containsText("no versions yet");
            next(page);
            assertThat(page.locator("#panel .version.live")).hasText("v1");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void stepBack_showsTheSameVectorClocks_andTheMergeControls() {
        try (BrowserContext context = browser.context(1280, 720, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            play(page, "versions", 4);
            List<String> clocks = page.locator("#panel .clock").allTextContents();
            assertThat(String.join(" ", clocks)).matches("\\[\\((.),1\\)] \\[\\(\\1,2\\)].*");

            page.click("#back");

            assertAt(page, 3, "All 5 nodes are up");
            assertThat(page.locator("#panel .clock")).hasText(clocks.toArray(String[]::new));
            assertThat(page.locator("#merge")).isInViewport(new IsInViewportOptions().setRatio(0.99));
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void firstScreen_writesAndCounts_untilTheTourStartsOnAHealthyCluster() {
        try (BrowserContext context = browser.context(1280, 720, ColorScheme.LIGHT, ReducedMotion.NO_PREFERENCE)) {
            Page page = TestBrowser.open(context, server.port(), faults);
            assertThat(page.locator("#caption h2")).containsText("Five real Dynamo nodes are running");
            assertThat(page.locator("#caption p")).containsText("memory simulates their disks");
            assertThat(page.locator("#score")).hasText(Pattern.compile("[1-9][\\d,]* writes accepted 0 lost"));
            assertThat(page.locator("#counts")).hasText(Pattern.compile("\\d unchecked, 0 lost"));
            assertThat(page.getByLabel("Write in the background")).isChecked();
            assertThat(page.locator(".whisper.write").first()).isAttached();
            assertThat(page.locator(".whisper:not(.write)").first()).isAttached();
            page.emulateMedia(new Page.EmulateMediaOptions().setReducedMotion(ReducedMotion.REDUCE));
            assertThat(page.locator(".whisper")).hasCount(0);
            assertThat(Accessibility.seriousFaults(page)).isEmpty();

            page.getByLabel("Kill B").click();
            assertThat(page.locator("#score")).containsText("not checked yet");
            for (int width : List.of(1440, 1024, 390)) {
                page.setViewportSize(width, 768);
                Accessibility.assertApart(page, "#score", ".node > *");
            }
            page.click("#put");
            assertThat(page.locator("#said h2")).containsText("is stored on");
            assertThat(page.locator("#said")).isInViewport(new IsInViewportOptions().setRatio(0.99));
            Accessibility.assertApart(page, ".story", "#said, #trace");
            page.click("#next");

            assertThat(page.locator("#caption h2")).hasText("Where does a key live?");
            assertAt(page, 0, "All 5 nodes are up");
            assertThat(page.locator("#score")).isHidden();
            new ApiClient(server.port()).awaitAllWritesFound();
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void summary_linksToDocumentsThatTheDashboardServes() {
        try (BrowserContext context = browser.context(1280, 720, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = TestBrowser.open(context, server.port(), "/#story=summary", faults);
            for (String link : List.of("the guide", "the shopping cart")) {
                String path =
                        page.locator("#caption a:has-text('" + link + "')").getAttribute("href");
                assertThat(new ApiClient(server.port())
                                .get("/" + path)
                                .response()
                                .body())
                        .startsWith("# ");
            }
        }
    }

    @Test
    void reset_afterAJoinOrARemoval_restoresTheNumberOfNodes() {
        try (DashboardServer own = fiveNodes();
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            ApiClient api = new ApiClient(own.port());
            Page page = open(context, own);
            page.click("#add");
            assertThat(page.locator("#health")).hasText("All 6 nodes are up");
            page.click("#reset");
            assertAt(page, 0, "All 5 nodes are up");

            api.delete("/api/nodes/B");
            assertThat(page.locator("#health")).hasText("All 4 nodes are up");
            page.click("#reset");
            api.awaitNodes("A", "C", "D", "E", "G");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void firstStory_afterAJoinHasDisplacedAReplica_saysSo() {
        try (DashboardServer own = fiveNodes();
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, own);
            play(page, "failure", 1);
            page.click("#add");
            assertThat(page.locator("#health")).hasText("All 6 nodes are up");
            next(page);
            next(page);
            page.click("#delete");
            next(page);

            assertThat(page.locator("#caption h2")).containsText("E is no longer a primary replica of cart_");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void reset_whileAStepWaitsForADeadNode_startsOver() {
        try (DashboardServer own = fiveNodes();
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, own);
            play(page, "join", 1);
            page.getByLabel("Kill B").click();
            page.click("#next");
            assertThat(page.locator("#health")).containsText("waits for B");

            page.click("#reset");

            assertAt(page, 0, "All 5 nodes are up");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void secondStory_lastWriteWins_losesWhatTheMergeKeeps() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            play(page, "versions", 4);
            assertThat(page.locator("#caption h2")).hasText("Last-write-wins would lose the pen");
            assertThat(page.locator("#merged")).hasValue("[\"book\",\"mug\"]");
            next(page);
            assertThat(new ApiClient(server.port())
                            .get("/api/data/" + page.inputValue("#key"))
                            .at("/siblings/0/value")
                            .toString())
                    .contains("pen", "mug");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void reload_afterTheReaderHasActed_leavesTheClusterAlone() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            play(page, "failure", 2);
            page.click("#heal");
            assertThat(page.locator("#health")).hasText("All 5 nodes are up");
            page.reload();
            page.waitForSelector("body[data-ready]");
            assertAt(page, 0, "All 5 nodes are up");
        }
        assertThat(faults).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "failure | E and A have caught up",
                "versions | v5 replaces v3 and v4",
                "split | The cart has the lamp and the pen",
                "stale | The read found v4: . took part in both quorums",
                "repair | The replicas agree again",
                "detection | The nodes can reach each other again",
                "rumour | E learned of the change from [BCD]",
                "ring | Node A has \\d+ virtual nodes",
                "join | F has left",
            })
    void everyStory_fromADisturbedStart_endsWell(String story, String end) {
        try (DashboardServer own = fiveNodes();
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            ApiClient api = new ApiClient(own.port());
            for (String key : List.of("cart_42", "cart_1", "cart_3", "cart_7", "cart_9")) {
                api.put("/api/data/" + key, "1");
                api.delete("/api/data/" + key);
                api.put("/api/data/" + key, "2");
                api.put("/api/data/" + key, "3");
            }
            api.post("/api/cluster/config", "{\"n\": 1}");
            api.post("/api/nodes/E/kill", "");
            api.post("/api/nodes/D/pause", "");
            api.post("/api/network", "{\"from\": \"A\", \"to\": \"B\", \"cut\": true}");
            api.post("/api/workload", "{\"chaos\": true}");
            Page page = open(context, own);
            faults.clear(); // the browser reports that the first read of the page was refused
            TestBrowser.chooseStory(page, story);
            for (int steps = page.locator("#dots li").count(); steps > 0; steps--) {
                next(page);
                assertThat(page.locator("#caption"))
                        .not()
                        .containsText(Pattern.compile("request was rejected|write is unknown|undefined"));
            }
            assertThat(page.locator("#caption h2")).hasText(Pattern.compile(end));
        }
        // The page does not wait for its first list of keys, which is refused when the paused node has timed out.
        faults.stream()
                .filter(fault -> fault.matches(".*status of 503.*, at /api/data:.*"))
                .findFirst()
                .ifPresent(faults::remove);
        assertThat(faults).isEmpty();
    }

    @Test
    void firstStory_withOneCopy_saysThatNoneIsLeft() {
        try (DashboardServer own = fiveNodes();
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, own);
            next(page);
            new ApiClient(own.port()).post("/api/cluster/config", "{\"n\": 1}");
            next(page);
            assertThat(page.locator("#caption h2")).hasText("E and A are down");
            assertThat(page.locator("#caption p")).containsText("No running replica has the cart.");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void returningNode_whileOtherPartitionsAreCompared_staysOldUntilTheReaderAsks() {
        DynamoConfig eager = DynamoConfig.empty().with("anti-entropy.interval", "1s");
        try (DashboardServer own = DashboardServer.start(InProcessCluster.open(5, "memory", eager), 0);
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            ApiClient api = new ApiClient(own.port());
            Page page = open(context, own);
            play(page, "repair", 4);
            assertThat(page.locator("#panel .finding")).containsText("hashes are enough to find it");
            // Several rounds over all pairs of primaries.
            long enough = api.get("/api/merkle").at("/equal").asLong() + 3_000;
            ApiClient.eventually()
                    .until(() -> api.get("/api/merkle").at("/equal").asLong() > enough);
            next(page);
            assertThat(page.locator("#caption p")).containsText("They followed the differing hashes");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void phone_scrollsToTheSubjectOfAStep() {
        try (BrowserContext context = browser.context(390, 844, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            play(page, "detection", 1);
            assertThat(page.locator("#panel table")).isInViewport();
            assertThat(page.locator("#ring .side")).hasCount(2);
            play(page, "failure", 1);
            assertThat(page.locator("#ring")).isInViewport(new IsInViewportOptions().setRatio(0.99));
            assertThat(page.locator("#ring .side")).hasCount(0);
            play(page, "versions", 3);
            for (String name : List.of("v2", "v3", "v4")) {
                assertThat(page.locator(".version >> text=" + name)).isInViewport();
            }
        }
        assertThat(faults).isEmpty();
    }

    private static DashboardServer fiveNodes() {
        return DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0);
    }

    private static void play(Page page, String story, int steps) {
        TestBrowser.chooseStory(page, story);
        for (int step = 0; step < steps; step++) {
            next(page);
        }
    }

    private static void assertAt(Page page, int step, String health) {
        assertThat(page.locator("#dots li.done")).hasCount(step);
        assertThat(page.locator("#next")).isEnabled();
        assertThat(page.locator("#health")).hasText(health);
    }
}
