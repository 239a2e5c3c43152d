package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.dynamo.examples.dashboard.Screenshots.inBothSchemes;
import static io.dynamo.examples.dashboard.Screenshots.screenshot;
import static io.dynamo.examples.dashboard.TestBrowser.next;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.dashboard.http.Json;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the page in a browser, on real nodes. The deep tier runs a sample. */
@Tag("nightly")
class DashboardPageIT extends PageFixture {

    @Test
    void keyPrimaries_afterAnotherClientAddsANode_areUpdated() {
        try (DashboardServer growing =
                        DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0);
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, growing);
            assertThat(page.locator("#said h2")).hasText("E, A and B will store cart_42");
            page.evaluate("fetch('api/nodes', { method: 'POST' }).then(answer => answer.status)");
            assertThat(page.locator("#said h2")).hasText("F, A and B will store cart_42");
        }
        assertThat(faults).isEmpty();
    }

    /** Uses its own cluster, because the other tests rely on the initial placement. */
    @Test
    void sixthNode_joinsAndLeaves() {
        try (DashboardServer growing =
                        DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0);
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, growing);
            page.hover("#add");
            assertThat(page.locator(".band .taken")).hasCount(1);
            page.hover("#health");
            assertThat(page.locator(".band .taken")).hasCount(0);
            TestBrowser.chooseStory(page, "join");
            assertThat(page.locator("#tour option:checked")).hasText("9. Scaling out");
            next(page);
            assertThat(page.locator("#panel")).containsText("No changes yet");
            assertThat(page.locator("#caption h2")).hasText(Pattern.compile("4\\d of 256 partitions would move"));
            screenshot(page, "story-5", "0");
            page.click("#next");
            assertThat(page.locator("#health")).containsText("F is joining");
            assertThat(page.locator(".band .taken")).hasCount(1);
            screenshot(page, "story-5", "joining");
            assertThat(page.locator("#caption h2")).hasText("F has joined");
            assertThat(page.locator("#health")).hasText("All 6 nodes are up");
            assertThat(page.locator(".band .taken")).hasCount(0);
            assertThat(page.locator("#panel")).containsText("Last change: F has joined");
            assertThat(page.locator("#panel")).containsText("All nodes know after");
            screenshot(page, "story-5", "1");
            next(page);
            assertThat(page.locator("#caption h2")).hasText("F works like any other node");
            next(page);
            assertThat(page.locator("#caption h2")).hasText("F has left");
            assertThat(page.locator("#health")).hasText("All 5 nodes are up");
            screenshot(page, "story-5", "3");
            Accessibility.assertSuitsASmallDarkScreen(page);
        }
        assertThat(faults).isEmpty();
    }

    /** The leader of a change informs all nodes at once; a node that was cut off learns the change by gossip. */
    @Test
    void gossip_showsHowAChangeSpread() {
        ApiClient api = new ApiClient(server.port());
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.click("#tab-gossip");
            api.post("/api/network", "{\"from\": \"E\", \"to\": [\"A\", \"B\", \"C\", \"D\"], \"cut\": true}");
            assertThat(page.locator("#panel")).containsText("Last change: E is unreachable");
            assertThat(page.locator("#panel .told")).hasCount(0);
            page.click("[aria-label='Fewer responses a read waits for']");
            assertThat(page.locator("#panel")).containsText("Last change: N = 3, R = 1, W = 2");
            assertThat(page.locator("#panel")).containsText("4 of 5 know.");
            assertThat(page.locator("#panel .told")).hasCount(3);
            api.post("/api/heal", "");
            assertThat(page.locator("#panel")).containsText("All nodes know after");
            assertThat(page.locator("#panel .told")).hasCount(4);
            screenshot(page, "gossip", "told");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void twentyNodes_fitThePage() {
        try (DashboardServer large =
                        DashboardServer.start(InProcessCluster.open(20, "memory", DynamoConfig.empty()), 0);
                BrowserContext context = browser.context(1280, 800, ColorScheme.DARK, ReducedMotion.REDUCE)) {
            Page page = open(context, large);
            // While so many nodes still list their keys, the page asks for its own, which does not exist yet.
            faults.removeIf(fault -> fault.contains("status of 404"));
            page.click("#put");
            assertThat(page.locator("#said h2")).hasText(Pattern.compile("v1 is stored on .*"));
            inBothSchemes(page, "twenty");
            page.click("#tab-gossip");
            assertThat(page.locator("#panel .belief")).hasCount(20 * 20);
            screenshot(page, "twenty", "gossip");
            Accessibility.assertFits(page);
            assertThat((Boolean) page.evaluate("document.documentElement.scrollHeight <= innerHeight"))
                    .as("only the panel scrolls")
                    .isTrue();
        }
        assertThat(faults).isEmpty();
    }

    /** The last step of the walkthrough. Uses its own cluster, because changing N moves data. */
    @Test
    void topBar_changesNAndRAndW_andShowsTheConsequence() {
        try (DashboardServer own = DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0);
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, own);
            page.click("[aria-label='Fewer responses a read waits for']");
            assertThat(page.locator("[data-name=r] output:not(.pending)")).hasText("1");
            assertThat(page.locator("#consequence")).not().containsText("Reads always see the last write.");
            page.click("[aria-label='More acknowledgements a write waits for']");
            assertThat(page.locator("[data-name=w] output:not(.pending)")).hasText("3");
            assertThat(page.locator("#consequence")).containsText("Reads always see the last write.");
            page.click("[aria-label='More replicas of each key']");
            assertThat(page.locator("[data-name=n] output:not(.pending)")).hasText("4");
            assertThat(page.locator("#consequence")).not().containsText("Reads always see the last write.");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void menu_slowsOneLinkAndADisk_andRepairsThem() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.click(".disc >> text=A");
            screenshot(page, "menu", "open");
            page.selectOption("#menu select", "B: 100 ms latency");
            assertThat(page.locator("#health")).containsText("Some links are slow or lossy");
            page.click(".disc >> text=A");
            page.click("#menu >> text=Restore its links");
            assertThat(page.locator("#health")).hasText("All 5 nodes are up");
            page.click(".disc >> text=A");
            page.click("#menu >> text=Slow its disk");
            assertThat(page.locator("#health")).hasText("A has a slow disk");
            page.click("#put");
            assertThat(page.locator("#trace svg"))
                    .hasAttribute("aria-label", Pattern.compile("A: stored after [1-9]\\d\\d ms"));
            page.click(".disc >> text=A");
            assertThat(page.locator("#menu")).containsText("Its disk needs 100 ms more for each write.");
            page.click("#menu >> text=Restore its disk");
            assertThat(page.locator("#health")).hasText("All 5 nodes are up");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    @Tag("deep")
    void staleRead_namesTheMissedVersion() {
        ApiClient api = new ApiClient(server.port());
        List<String> list = api.get("/api/ring/key/stale").texts("/preferenceList");
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.fill("#key", "stale");
            page.click("#put");
            assertThat(page.locator("#said h2")).hasText(Pattern.compile("v1 is stored on .*"));
            api.post("/api/cluster/config", "{\"r\": 1}");
            assertThat(page.locator("[data-name=r] output:not(.pending)")).hasText("1");
            String rest = Json.write(list.subList(1, 5));
            api.post("/api/network", "{\"from\": \"" + list.get(0) + "\", \"to\": " + rest + ", \"cut\": true}");
            String seen = api.get("/api/data/stale").text("/context");
            api.put(
                    "/api/data/stale",
                    "{\"value\": 2, \"context\": \"" + seen + "\", \"node\": \"" + list.get(1) + "\"}");
            assertThat(page.locator("#panel .version.live")).hasText("v2");
            page.click(".disc >> text=" + list.get(0));
            page.click("#menu >> text=Send my requests here");
            page.click("#get");
            assertThat(page.locator("#said h2")).hasText("The read found v1, and missed v2");
        }
        assertThat(faults).isEmpty();
    }

    /** Three nodes have no fallback, so two stories cannot be played. After a restart the page drops its old state. */
    @Test
    void restartedDashboard_resetsThePage() {
        DashboardServer first = DashboardServer.start(InProcessCluster.open(3, "memory", DynamoConfig.empty()), 0);
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context, first);
            TestBrowser.chooseStory(page, "split");
            assertThat(page.locator("#caption p")).hasText("This story needs at least 4 nodes.");
            TestBrowser.chooseStory(page, "repair");
            assertThat(page.locator("#next")).hasText("Next: Failure detection");
            page.click("#put");
            assertThat(page.locator("#panel .version.live")).hasText("v1");
            int port = first.port();
            first.close();
            try (DashboardServer second =
                    DashboardServer.start(InProcessCluster.open(3, "memory", DynamoConfig.empty()), port)) {
                assertThat(page.locator("#panel")).containsText("no versions yet");
                assertThat(second.port()).isEqualTo(port);
            }
        }
    }

    /** A proxy answers 502 while the dashboard restarts, and the browser does not retry that by itself. */
    @Test
    @Tag("deep")
    void refusedStream_isRetried() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            context.route("**/api/stream*", route -> route.fulfill(new Route.FulfillOptions().setStatus(502)));
            Page page = open(context);
            context.unroute("**/api/stream*");
            new ApiClient(server.port()).post("/api/nodes/A/kill", "");
            assertThat(page.locator("#health")).hasText("A is down");
        }
        assertThat(faults).allMatch(fault -> fault.contains("502"));
    }

    @Test
    void realCluster_showsWhatWaitsAtEveryNode_andWhatItCannotSee() {
        try (LocalCluster cluster = DynamoNode.local(3);
                Dashboard dashboard = Dashboard.start(cluster.node("a"), 0);
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Store<String> atB = cluster.node("b").store("carts", Codec.utf8(), Reconciler.siblings());
            atB.put("alice", "tea", Context.none(), Option.w(3));
            ApiClient.eventually()
                    .until(() -> !cluster.node("a").admin().stores().isEmpty());
            Page page = TestBrowser.open(context, dashboard.port(), "/stores/carts/#key=alice", faults);
            assertThat(page.locator("#health")).hasText("All 3 nodes are up");
            assertThat(page.locator(".node .chip")).hasText(new String[] {"v1", "v1", "v1"});
            assertThat(page.locator("#panel")).containsText("3 bytes");
            screenshot(page, "console", "start");
            cluster.kill("c");
            page.click("#tab-hints");
            assertThat(page.locator("#panel"))
                    .containsText("No writes await handoff on the reachable nodes. The dashboard cannot reach c");
            atB.put("bob", "tea", Context.none());
            assertThat(page.locator("#health")).hasText("c is down. 1 write awaits handoff to c");
            assertThat(page.locator("#panel")).containsText("still has to deliver 1 write to");
            assertThat(page.locator(".node .chip")).hasText(new String[] {"v1", "v1", "not seen"});
            screenshot(page, "console", "hints");
            page.click("#tab-gossip");
            assertThat(page.locator("#panel .beliefs")).containsText("not seen");
            screenshot(page, "console", "gossip");
        }
        // The page may ask for the versions of its key before the nodes have sent them.
        assertThat(faults).allMatch(fault -> fault.contains("404"));
    }

    /** With motion, the animation plays and ends with the same caption. */
    @Test
    void put_isReplayedSlowly_andCanBeWatchedAgain() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.NO_PREFERENCE)) {
            ApiClient api = new ApiClient(server.port());
            String primary =
                    api.get("/api/ring/key/moving").texts("/preferenceList").get(0);
            Page page = open(context);
            page.fill("#key", "moving");
            page.click("[aria-label='Kill " + primary + "']");
            assertThat(page.locator("#said h2")).hasText(primary + " is down");
            page.click("#put");
            assertThat(page.locator("body")).hasClass("replaying");
            assertThat(page.locator("#said h2")).hasText("Put moving");
            assertThat(page.locator("#said h2")).hasText(Pattern.compile("v1 is stored on .*"));
            page.clock().install();
            page.clock().pauseAt(System.currentTimeMillis() + 1_000);
            page.click("#again");
            assertThat(page.locator("body")).hasClass("replaying");
            Locator hint = page.locator(".packet.hint[visibility=visible]");
            for (int frame = 0; frame < 200 && hint.count() == 0; frame++) {
                page.clock().runFor(20);
            }
            page.clock().runFor(60);
            assertThat(hint).hasText("for " + primary);
            inBothSchemes(page, "travelling");
        }
        assertThat(faults).isEmpty();
    }

    /** The page soon stops animating, however often other clients use the key. */
    @Test
    void requestsOfOtherClients_areReplayedTwice_thenOnlyTheirResultsAreShown() {
        ApiClient api = new ApiClient(server.port());
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.NO_PREFERENCE)) {
            Page page = open(context);
            page.fill("#key", "busy");
            page.click("#put");
            assertThat(page.locator("#said h2")).hasText(Pattern.compile("v1 is stored on .*"));
            page.evaluate("window.replays = 0; new MutationObserver(() => {"
                    + " if (document.body.classList.contains('replaying')) window.replays++; })"
                    + ".observe(document.body, { attributeFilter: ['class'] })");
            long end = System.nanoTime() + Duration.ofSeconds(12).toNanos();
            while (System.nanoTime() < end) {
                assertThat(api.get("/api/data/busy").status()).isEqualTo(200);
            }
            assertThat(page.locator("#said h2")).hasText(Pattern.compile(".* responded"));
            assertThat(page.evaluate("window.replays")).isEqualTo(2);
        }
        assertThat(faults).isEmpty();
    }

    @Test
    @Tag("deep")
    void markup_inEveryField_isShownAsText() {
        String markup = "<img src=x onerror=alert(1)>";
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.fill("#key", markup);
            page.fill("#value", markup);
            assertThat(page.locator(".flag text")).hasText(markup.substring(0, 19) + "…");
            page.click("[aria-label='Kill "
                    + page.locator(".cell.keeps text").first().textContent() + "']");
            assertThat(page.locator("#health")).containsText("is down");
            page.click("#put");
            assertThat(page.locator("#said h2")).hasText(Pattern.compile("v1 is stored on .*"));
            assertThat(page.locator("#panel .value")).hasText("\"" + markup + "\"");
            page.click("#tab-hints");
            assertThat(page.locator("#panel .hints code")).hasText(markup);
            for (String tab : List.of("trees", "gossip", "quorum", "log")) {
                page.click("#tab-" + tab);
            }
            page.fill("#panel input[type=search]", markup);
            assertThat(page.locator("#panel .log li").first()).containsText(markup);
            assertThat(page.locator("img")).hasCount(0);
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void backgroundWrites_areCounted_evenWhileANodeIsPaused() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.click("#writing");
            assertThat(page.locator("#counts")).hasText(Pattern.compile("[\\d,]+ accepted.*, 0 lost"));
            page.click(".disc >> text=B");
            page.click("#menu >> text=Pause");
            assertThat(page.locator("#health")).containsText("B is paused");
            page.click("[aria-label='Resume B']");
            assertThat(page.locator("#health")).not().containsText("paused");
            page.click("#tab-quorum");
            assertThat(page.locator("#panel")).containsText("Measured right after a write, 0 of");
            screenshot(page, "workload", "quorum");
            page.click("#writing");
            assertThat(page.locator("#writing")).not().isChecked();
        }
        assertThat(faults).isEmpty();
    }
}
