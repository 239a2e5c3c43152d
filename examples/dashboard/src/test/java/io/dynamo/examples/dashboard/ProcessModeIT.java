package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.dynamo.examples.dashboard.ApiClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.dashboard.http.Json;
import io.dynamo.examples.dashboard.ApiClient.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the dashboard with nodes in child processes. */
@Tag("nightly")
class ProcessModeIT {

    /** Finally the dashboard is killed while one node is paused: no process or file may remain. */
    @Test
    void killedNode_missesNothing_andNoProcessOutlivesTheDashboard(@TempDir Path temporary) throws IOException {
        try (DashboardProcess dashboard = new DashboardProcess(4, temporary)) {
            ApiClient api = new ApiClient(dashboard.port());
            assertThat(dashboard.descendants()).hasSize(4);
            assertThat(api.get("/api/cluster").text("/mode")).isEqualTo("processes");

            String last = killedNode_getsItsMissedWrite(api);
            slowDisk_acknowledgesLate(api);
            cutOffNode_refusesWrites_untilHealed(api, last);

            api.post("/api/nodes/" + last + "/pause", "");
            assertThat(api.put("/api/data/cart_42", "1").status()).isEqualTo(200);
        }
        try (var left = Files.list(temporary)) {
            assertThat(left.filter(path -> path.getFileName().toString().startsWith("dynamo-dashboard")))
                    .isEmpty();
        }
    }

    @Test
    void killedNode_afterChangesOfMembersAndN_missesNothing(@TempDir Path temporary) throws IOException {
        try (DashboardProcess dashboard = new DashboardProcess(4, temporary)) {
            ApiClient api = new ApiClient(dashboard.port());

            nodeJoins_andAnotherLeaves(api);
            assertThat(api.post("/api/cluster/config", "{\"n\": 2}").at("/n").asInt())
                    .isEqualTo(2);
            assertThat(api.post("/api/cluster/config", "{\"n\": 3}").at("/n").asInt())
                    .isEqualTo(3);

            String last = killedNode_getsItsMissedWrite(api);
            slowDisk_acknowledgesLate(api);
            cutOffNode_refusesWrites_untilHealed(api, last);
        }
    }

    @Test
    void reads_whileTheirNodeLeaves_areAnswered(@TempDir Path temporary) throws IOException {
        try (DashboardProcess dashboard = new DashboardProcess(4, temporary)) {
            MembersApiTest.readsWhileTheFirstNodeLeaves(new ApiClient(dashboard.port()));
        }
    }

    @Test
    void clicks_killPauseCutHealAndGrow(@TempDir Path temporary) throws IOException {
        List<String> faults = new ArrayList<>();
        try (TestBrowser browser = TestBrowser.launch();
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE);
                DashboardProcess dashboard = new DashboardProcess(3, temporary)) {
            Page page = TestBrowser.open(context, dashboard.port(), "/#story=failure", faults);
            killsAndRevives(page, dashboard);
            pausesAndCuts_untilHealed(page, dashboard);
            playsTheJoinStory(page);
            assertThat(page.locator("#counts")).hasText(Pattern.compile("[\\d,]+ accepted.*, 0 lost"));
            // Before the dashboard is killed, which breaks the page's stream.
            assertThat(faults).isEmpty();
        }
    }

    private static void killsAndRevives(Page page, DashboardProcess dashboard) {
        page.click("#writing");
        page.click("#put");
        assertThat(page.locator("#said h2")).hasText(Pattern.compile("v1 is stored on .*"));
        page.click("[aria-label='Kill B']");
        assertThat(page.locator("#health")).containsText("B is down");
        assertThat(dashboard.descendants()).hasSize(2);
        page.click("#put");
        assertThat(page.locator("#said h2")).hasText(Pattern.compile("v2 is stored on [AC] and [AC]"));
        page.click("[aria-label='Restart B']");
        assertThat(page.locator("[aria-label='Node B, up, holds v2']")).isVisible();
        page.click("#writing");
        assertThat(page.locator("#health")).hasText("All 3 nodes are up");
    }

    private static void pausesAndCuts_untilHealed(Page page, DashboardProcess dashboard) {
        page.click("[aria-label^='Node C']");
        page.click("#menu >> text=Pause");
        assertThat(page.locator("#health")).containsText("C is paused");
        assertThat(dashboard.descendants().filter(ProcessModeIT::isStopped)).hasSize(1);
        page.click("[aria-label^='Node A']");
        page.click("#menu >> text=Isolate it");
        assertThat(page.locator("#health")).containsText("2 links are cut");
        page.click("#heal");
        assertThat(page.locator("#health")).hasText("All 3 nodes are up");
        assertThat(dashboard.descendants().filter(ProcessModeIT::isStopped)).isEmpty();
    }

    /** A second page that only watches also sees the partitions move. */
    private static void playsTheJoinStory(Page page) {
        Page other = page.context().newPage();
        other.navigate(page.url());
        TestBrowser.chooseStory(page, "join");
        assertThat(page.locator("#tour option:checked")).hasText("9. Scaling out");
        TestBrowser.next(page);
        assertThat(page.locator("#caption h2")).hasText(Pattern.compile(".* of 256 partitions would move"));
        assertThat(other.locator(".band .taken")).hasCount(0);
        page.click("#next");
        other.waitForSelector(".band .taken");
        assertThat(page.locator("#caption h2")).hasText("D has joined");
        assertThat(other.locator(".band .taken")).hasCount(0);
        for (String caption : List.of("D works like any other node", "D has left")) {
            TestBrowser.next(page);
            assertThat(page.locator("#caption h2")).hasText(caption);
        }
    }

    /** Reads the state from Linux's process file system. */
    private static boolean isStopped(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"))
                    .contains(") T ");
        } catch (IOException e) {
            return false; // it has ended
        }
    }

    private static void nodeJoins_andAnotherLeaves(ApiClient api) {
        assertThat(api.put("/api/data/early", "1").status()).isEqualTo(200);
        assertThat(api.post("/api/nodes", "").text("/node")).isEqualTo("E");
        api.awaitNodes("A", "B", "C", "D", "E");
        assertThat(api.delete("/api/nodes/A").status()).isEqualTo(202);
        api.awaitNodes("B", "C", "D", "E");
        assertThat(api.get("/api/data/early?node=E").at("/siblings")).hasSize(1);
        assertThat(api.get("/api/data").at("/keys").findValuesAsString("key")).contains("early");
    }

    /** Returns the node that is last on the key's list. */
    private static String killedNode_getsItsMissedWrite(ApiClient api) {
        Answer first = api.put("/api/data/cart_42", "{\"item\": \"laptop\"}");
        assertThat(first.status()).as(first.json().toPrettyString()).isEqualTo(200);
        List<String> list = api.get("/api/ring/key/cart_42").texts("/preferenceList");
        api.post("/api/nodes/" + list.get(0) + "/kill", "");
        Answer second = api.put(
                "/api/data/cart_42",
                "{\"value\": {\"item\": \"mouse\"}, \"context\": \"" + first.text("/context") + "\"}");
        assertThat(second.status()).as(second.json().toPrettyString()).isEqualTo(200);
        eventually().until(() -> waitingFor(list.get(0), api) > 0);

        Answer revived = api.post("/api/nodes/" + list.get(0) + "/revive", "");
        assertThat(revived.at("/up").asBoolean())
                .as(revived.json().toPrettyString())
                .isTrue();
        assertThat(revived.at("/hintsDelivered").asInt())
                .as(revived.json().toPrettyString())
                .isPositive();
        eventually()
                .untilAsserted(
                        () -> assertThat(api.get("/api/versions/cart_42").at("/holdings/" + list.get(0) + "/old"))
                                .hasToString("false"));
        Answer read = api.get("/api/data/cart_42?node=" + list.get(0));
        assertThat(read.at("/siblings").findValuesAsString("item")).containsExactly("mouse");
        return list.get(3);
    }

    /** Processes on one machine share its clock: the trace shows when the replica had the write. */
    private static void slowDisk_acknowledgesLate(ApiClient api) {
        String slow = api.get("/api/ring/key/ledger").texts("/preferenceList").get(1);
        api.post("/api/nodes/" + slow + "/disk", "{\"delayMillis\": 100}");
        // The other processes watch the key a moment after the first request for it.
        eventually().untilAsserted(() -> {
            Answer put = api.put("/api/data/ledger", "1");
            JsonNode messages = api.get("/api/traces/" + put.text("/traceId")).at("/messages");
            assertThat(messages)
                    .as(messages.toPrettyString())
                    .anyMatch(message -> message.at("/what").asString().equals("ack")
                            && message.at("/from").asString().equals(slow)
                            && message.at("/at").asInt() >= 100_000);
        });
        api.post("/api/nodes/" + slow + "/disk", "{}");
    }

    /** Returns how many hints and missed writes the other nodes have for a node. */
    private static long waitingFor(String node, ApiClient api) {
        JsonNode nodes = api.get("/api/cluster").at("/nodes");
        return StreamSupport.stream(nodes.spliterator(), false)
                .mapToLong(other -> other.at("/hints/" + node).asLong(0)
                        + other.at("/missedWrites/" + node).asLong(0))
                .sum();
    }

    private static void cutOffNode_refusesWrites_untilHealed(ApiClient api, String node) {
        List<String> others = api.get("/api/cluster").at("/nodes").findValuesAsString("id").stream()
                .filter(id -> !id.equals(node))
                .toList();
        api.post("/api/network", "{\"from\": \"" + node + "\", \"cut\": true, \"to\": " + Json.write(others) + "}");
        assertThat(api.put("/api/data/lonely?node=" + node, "1").status()).isEqualTo(503);
        api.post("/api/heal", "");
        eventually()
                .untilAsserted(() -> assertThat(
                                api.put("/api/data/lonely?node=" + node, "1").status())
                        .isEqualTo(200));
    }
}
