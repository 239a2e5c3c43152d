package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.DynamoConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses the page in ways that no story does. */
@Tag("nightly")
class RoughUsePageIT extends PageFixture {

    @AfterEach
    void pagesHadNoErrors() {
        assertThat(faults).isEmpty();
    }

    private static BrowserContext window(int width, int height) {
        return browser.context(width, height, ColorScheme.LIGHT, ReducedMotion.REDUCE);
    }

    private static DashboardServer ownCluster() {
        return DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0);
    }

    private static void choose(Page page, String node, String item) {
        page.click(".disc >> text=" + node);
        page.click("#menu >> text=" + item);
    }

    @Test
    void keyAndValue_typedBeforeTheFirstState_stay() {
        try (BrowserContext context = window(1280, 800)) {
            Page page = context.newPage();
            page.route("**/api/cluster", Route::abort);
            page.navigate("http://127.0.0.1:" + server.port() + "/#story=failure");
            assertThat(page.locator("#health")).hasText("The dashboard does not respond.");
            page.fill("#value", "tea");
            page.fill("#key", "early");
            // The page tries again.
            page.unrouteAll();
            page.waitForSelector("body[data-ready]");

            assertThat(List.of(page.inputValue("#key"), page.inputValue("#value")))
                    .containsExactly("early", "tea");
            assertThat(page.locator(".flag text")).hasText("early");
        }
    }

    @Test
    void nodeBehindVerySlowLinks_doesNotKeepThePageFromOpening() {
        try (DashboardServer own = ownCluster();
                BrowserContext context = window(1280, 800)) {
            new ApiClient(own.port())
                    .post("/api/network", "{\"from\": \"C\", \"to\": [\"A\", \"D\", \"E\"], \"delayMillis\": 10000}");
            assertThat(open(context, own).locator("#health")).containsText("Some links are slow or lossy");
            faults.removeIf(fault -> fault.contains("status of 404"));
        }
    }

    @Test
    void removedNode_thatTookTheRequests_freezesNeitherReplaysNorRequests() {
        try (DashboardServer own = ownCluster();
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.NO_PREFERENCE)) {
            Page page = open(context, own);
            choose(page, "D", "Send my requests here");
            page.click("#put");
            assertThat(page.locator("#said h2")).containsText("v1 is stored");
            page.click(".disc >> text=D");
            new ApiClient(own.port()).delete("/api/nodes/D");
            assertThat(page.locator("#health")).hasText("All 4 nodes are up");
            assertThat(page.locator("#menu")).isHidden();

            page.click("#again");
            assertThat(page.locator("#said h2")).hasText("Put cart_42");
            assertThat(page.locator("#said h2")).containsText("v1 is stored");
            page.click("#put");
            assertThat(page.locator("#said h2")).containsText("v2 is stored");
        }
    }

    @Test
    void primary_thatLeavesBeforeTheNewRingArrives_isNoLongerCompared() {
        try (DashboardServer own = ownCluster();
                BrowserContext context = window(1280, 800)) {
            Page page = open(context, own);
            page.click("#put");
            assertThat(page.locator("#said h2")).containsText("v1 is stored");
            page.click("#tab-trees");
            Locator pairs = page.getByLabel("Which two to compare");
            assertThat(pairs).containsText("E");

            page.route("**/api/ring", unanswered -> {});
            new ApiClient(own.port()).delete("/api/nodes/E");

            assertThat(page.locator("#health")).hasText("All 4 nodes are up");
            assertThat(pairs).not().containsText("E");
        }
    }

    @Test
    void progressFromBeforeAClick_doesNotSwitchTheBackgroundWritesOnAgain() {
        try (BrowserContext context = window(1280, 800)) {
            Object running = open(context).evaluate("""
                    async () => {
                      const { Cluster } = await import("./cluster.js");
                      const cluster = new Cluster();
                      await cluster.load();
                      await cluster.setWorkload(true, false);
                      const earlier = cluster.workload;
                      const receive = (data) => { cluster.handleEvent({ type: "workload", data }); return cluster.workload.running; };
                      const stopping = cluster.setWorkload(false, false);
                      const beforeResponse = receive(earlier);
                      await stopping;
                      const afterResponse = receive(earlier);
                      const other = new Cluster();
                      await other.load();
                      await other.setWorkload(true, false);
                      return { beforeResponse, afterResponse, startedElsewhere: receive(other.workload) };
                    }""");

            assertThat(running)
                    .isEqualTo(Map.of("beforeResponse", false, "afterResponse", false, "startedElsewhere", true));
        }
    }

    @Test
    void write_whoseParentsArriveAfterItsResponse_isShownWithThem() {
        try (BrowserContext context = window(1280, 800)) {
            Object parents = open(context).evaluate("""
                    async () => {
                      const { Cluster } = await import("./cluster.js");
                      const cluster = new Cluster();
                      await cluster.load();
                      const put = async (body) => (await fetch("api/data/late", { method: "PUT", body: JSON.stringify(body) })).json();
                      const response = await put({ value: 2, context: (await put({ value: 1 })).context });
                      const history = await (await fetch("api/versions/late")).json();
                      cluster.applyKeyDetails({ ...history, versions: history.versions.map((version) => ({ ...version, parents: [], context: null })) });
                      setTimeout(() => cluster.applyKeyDetails(history));
                      const story = await cluster.buildStory("put", "late", { ...response, traceId: null });
                      return story.version.parents.length;
                    }""");

            assertThat(parents).isEqualTo(1);
        }
    }

    @Test
    void keyThatIsOpenedDuringAStep_getsNoWriteOfTheStory() {
        try (BrowserContext context = window(1280, 800)) {
            Page page = open(context);
            List<Route> held = new ArrayList<>();
            page.route("**/api/data/cart_*", route -> {
                if (held.isEmpty() && route.request().method().equals("PUT")) {
                    held.add(route);
                } else {
                    route.resume();
                }
            });
            TestBrowser.chooseStory(page, "versions");
            page.click("#next");
            page.waitForCondition(() -> !held.isEmpty());
            page.fill("#key", "mine");
            page.press("#key", "Tab");
            assertThat(page.locator(".flag text")).hasText("mine");
            held.get(0).resume();

            assertThat(page.locator("#next")).hasText("Ada adds a pen");
            assertThat(new ApiClient(server.port()).get("/api/data/mine").status())
                    .isEqualTo(404);
            assertThat(page.locator("#caption h2")).hasText("v2 replaces v1");
        }
    }

    @Test
    void join_whileANodeIsDown_saysWhomItWaitsFor() {
        try (DashboardServer own = ownCluster();
                BrowserContext context = window(1280, 800)) {
            Page page = open(context, own);
            page.click("[aria-label='Kill B']");
            assertThat(page.locator("#said h2")).hasText("B is down");

            page.click("#add");
            assertThat(page.locator("#said h2")).hasText("F is joining, and waits for B");
            assertThat(page.locator("#health")).containsText("F is joining, and waits for B");

            page.click("[aria-label='Restart B']");
            assertThat(page.locator("#health")).hasText("All 6 nodes are up");
        }
    }

    /** A browser opens six connections to a server, for all its tabs together. */
    @Test
    void sevenTabs_allFollowTheCluster() {
        try (BrowserContext context = window(1280, 800)) {
            List<Page> tabs = Stream.generate(() -> open(context)).limit(7).toList();

            tabs.get(6).click("[aria-label='Kill B']");

            tabs.forEach(tab -> assertThat(tab.locator("#health")).hasText("B is down"));
        }
    }

    @Test
    void keysThatAreDots_areWrittenLikeAnyOther() {
        List<String> keys = List.of("..", ".", "~..");
        try (BrowserContext context = window(1280, 800)) {
            Page page = open(context);
            page.click("#tab-code");
            for (String key : keys) {
                page.fill("#key", key);
                page.click("#put");
                assertThat(page.locator(".flag text")).hasText(key);
                assertThat(page.locator("#said h2")).containsText("v1 is stored");
                assertThat(page.locator("#panel")).containsText("store.put(\"" + key + "\"");
            }
        }
        assertThat(new ApiClient(server.port()).get("/api/data").at("/keys").findValuesAsString("key"))
                .containsAll(keys);
    }

    @Test
    void newHeadline_takesTheDiagramOfTheLastRequestAway() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.NO_PREFERENCE)) {
            Page page = open(context);
            page.click("#put");
            assertThat(page.locator("#trace > svg")).isVisible();

            page.click("[aria-label='Kill B']");

            assertThat(page.locator("#said h2")).hasText("B is down");
            assertThat(page.locator("#trace .legend")).isVisible();
            assertThat(page.locator("body")).not().hasClass(Pattern.compile("replaying"));
            assertThat(page.locator("#said h2")).hasText("B is down");
        }
    }

    /** The coordinator waits 50 ms for late answers. */
    @Test
    void slowFallback_isInTheHeadlineThePictureAndTheLog() {
        ApiClient api = new ApiClient(server.port());
        List<String> list = api.get("/api/ring/key/slow").texts("/preferenceList");
        String primary = list.get(2);
        String fallback = list.get(3);
        api.post("/api/nodes/" + primary + "/kill", "");
        api.post("/api/nodes/" + fallback + "/disk", "{\"delayMillis\": 350}");
        try (BrowserContext context = window(1440, 1000)) {
            Page page = open(context);
            page.fill("#key", "slow");
            page.click("#put");

            assertThat(page.locator("#said h2")).containsText(fallback + " has a hint for " + primary);
            assertThat(page.locator("#trace .outcome.hint")).hasText("hint for " + primary);
            assertThat(page.locator("#so-far")).containsText(fallback + " (hint for " + primary + ") stored it");
        }
    }

    @Test
    void manySiblings_leaveTheDiscsInPlace() {
        ApiClient api = new ApiClient(server.port());
        String primary = api.get("/api/ring/key/many").texts("/preferenceList").get(0);
        try (BrowserContext context = window(1280, 800)) {
            Page page = open(context);
            page.fill("#key", "many");
            page.press("#key", "Tab");
            BoundingBox before = page.locator(".disc >> text=" + primary).boundingBox();

            for (int i = 0; i < 7; i++) {
                api.put("/api/data/many", Integer.toString(i));
            }

            assertThat(page.locator("[aria-label$='v6, v7']")).hasCount(3);
            assertThat(page.locator(".disc >> text=" + primary).boundingBox().x).isEqualTo(before.x);
        }
    }

    @Test
    void quorumTable_ofFiveReplicas_fitsItsPanel() {
        try (DashboardServer own = DashboardServer.start(
                        InProcessCluster.open(5, "memory", DynamoConfig.empty().with("stores.data.n", 5)), 0);
                BrowserContext context = window(1280, 800)) {
            Page page = open(context, own);
            page.click("#tab-quorum");
            assertThat(page.locator(".setting")).hasCount(25);
            for (int width : List.of(1280, 1000, 390)) {
                page.setViewportSize(width, 800);
                assertThat(page.locator("#panel").evaluate("panel => panel.scrollWidth - panel.clientWidth"))
                        .as("cut off at a width of %d", width)
                        .isEqualTo(0);
            }
        }
    }

    @Test
    void log_inATallWindow_canBeSearched() {
        try (BrowserContext context = window(1440, 1000)) {
            Page page = open(context);
            page.click("[aria-label='Kill C']");
            assertThat(page.locator("#so-far li").first()).isVisible();

            page.click("#tab-log");
            page.fill("#panel input[type=search]", "no line says this");

            assertThat(page.locator("#panel .log li")).hasCount(1);
            assertThat(page.locator("#so-far")).isHidden();
        }
    }

    @Test
    void stateInAnAnswer_overtakenByTheStream_isNotShown() {
        ApiClient api = new ApiClient(server.port());
        try (BrowserContext context = window(1280, 800)) {
            Page page = open(context);
            List<Runnable> held = new ArrayList<>();
            page.route("**/api/cluster", route -> {
                APIResponse old = route.fetch();
                held.add(() -> route.fulfill(new Route.FulfillOptions().setResponse(old)));
            });
            page.getByLabel("Kill A").click();
            page.waitForCondition(() -> !held.isEmpty());
            api.post("/api/nodes/B/kill", "");
            assertThat(page.locator("#health")).hasText("A and B are down");

            held.get(0).run();

            assertThat(page.locator("#said h2")).hasText("A is down");
            assertThat(page.evaluate("document.querySelector('#health').textContent"))
                    .isEqualTo("A and B are down");
        }
    }
}
