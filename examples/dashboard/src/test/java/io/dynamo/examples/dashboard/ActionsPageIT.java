package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that an action applies once, to what the user sees, and that its result is reported truthfully. */
@Tag("nightly")
class ActionsPageIT extends PageFixture {

    private final ApiClient api = new ApiClient(server.port());
    private final List<String> changes = new ArrayList<>();
    private BrowserContext context;
    private Page page;

    @BeforeEach
    void openPage() {
        context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE);
        page = open(context);
        page.onRequest(request -> {
            if (!request.method().equals("GET")) {
                changes.add(request.method() + " " + request.url().replaceFirst(".*/api/", ""));
            }
        });
    }

    @AfterEach
    void closePage() {
        context.close();
        assertThat(faults).allMatch(fault -> fault.contains("status of 404"));
    }

    @Test
    void emptyKeyField_sendsNothing_andBlanksArePartOfAKey() {
        put("kept", "1", "v1");
        page.fill("#key", "");
        List.of("#delete", "#put", "#get").forEach(page::click);
        String padded = " " + "k".repeat(70) + " ";
        page.fill("#key", padded);
        page.click("#put");

        page.waitForCondition(() -> changes.size() > 1);
        assertThat(changes).containsExactly("PUT data/kept", "PUT data/" + padded.replace(" ", "%20"));
    }

    @Test
    void doubleClick_actsOnce_evenIfTheFirstClickHasFinished_unlessItCounts() {
        Locator.DblclickOptions slowly = new Locator.DblclickOptions().setDelay(250);
        page.fill("#key", "twice");
        page.fill("#value", "\"typed\"");
        page.locator("#put").dblclick(slowly);
        assertThat(page.locator("#said h2")).containsText("is stored");
        page.locator(".power[data-node=A]").dblclick(slowly);
        assertThat(page.locator("#health")).containsText("A is down");
        assertThat(changes).containsExactly("PUT data/twice", "POST nodes/A/kill");
        page.getByLabel("Fewer responses a read waits for").click();
        page.getByLabel("More responses a read waits for").dblclick(slowly);

        assertThat(page.locator("[data-name=r] output:not(.pending)")).hasText("3");
        assertThat(page.inputValue("#value")).isEqualTo("\"typed\"");
    }

    @Test
    void put_repeatedWhileItRuns_writesOnce_andKeepsWhatWasTypedMeanwhile() {
        List<Route> held = new ArrayList<>();
        page.route("**/api/data/running", held::add);
        page.fill("#key", "running");
        page.press("#value", "Enter");
        page.waitForCondition(() -> !held.isEmpty());
        page.press("#value", "Enter");
        page.fill("#value", "next");
        held.get(0).resume();

        assertThat(page.locator("#said h2")).containsText("v1 is stored");
        assertThat(changes).containsExactly("PUT data/running");
        assertThat(page.inputValue("#value")).isEqualTo("next");
    }

    @Test
    void put_thatReplacesTwoSiblings_leavesALaterOne() {
        api.put("/api/data/three", "1");
        api.put("/api/data/three", "2");
        page.fill("#key", "three");
        page.press("#key", "Tab");
        assertThat(page.locator(".version.live")).hasCount(2);
        api.put("/api/data/three", "3");
        assertThat(page.locator(".version.live")).hasCount(3);

        page.click("#put");

        assertThat(page.locator("#said h2")).hasText("The key has changed meanwhile");
        assertThat(page.locator("#after option:checked")).hasText("v1 and v2");
        assertThat(changes).isEmpty();
    }

    @Test
    void merge_pressedWhileAnotherKeyIsTyped_doesNotWriteToThatKey() {
        api.put("/api/data/shown", "1");
        api.put("/api/data/shown", "2");
        page.fill("#key", "shown");
        page.press("#key", "Tab");
        assertThat(page.locator(".version.live")).hasCount(2);

        page.fill("#key", "other");
        page.click("#merge", new Page.ClickOptions().setDelay(100));

        page.waitForTimeout(500); // a request that must not be sent cannot be awaited
        assertThat(changes).isEmpty();
    }

    @Test
    void moreReplicas_andAtOnceALargerReadQuorum_bothApply() {
        page.getByLabel("More replicas of each key").click();
        page.waitForResponse(
                response -> response.url().endsWith("config")
                        && response.request().postData().contains("r"),
                () -> page.getByLabel("More responses a read waits for").click());

        assertThat(page.locator(".tunable output:not(.pending)")).hasText(new String[] {"4", "3", "2"});
    }

    @Test
    void compare_overtakenByABackgroundRepair_reportsThatRepair() {
        api.post("/api/merkle/hold", "{\"key\": \"overtaken\"}");
        List<String> list = api.get("/api/ring/key/overtaken").texts("/preferenceList");
        put("overtaken", "1", "v1");
        api.post("/api/nodes/" + list.get(2) + "/kill", "");
        put("overtaken", "2", "v2");
        api.post("/api/nodes/" + list.get(3) + "/kill", "");
        api.post("/api/nodes/" + list.get(2) + "/revive", "");
        page.click("#tab-trees");
        List<Route> held = new ArrayList<>();
        page.route("**/api/merkle/compare", held::add);
        page.click("#compare");
        page.waitForCondition(() -> !held.isEmpty());
        api.post("/api/merkle/compare", "{\"key\": \"overtaken\"}");
        assertThat(page.locator("#said h2")).containsText("repaired it");

        page.waitForResponse("**/api/merkle/compare", () -> held.get(0).resume());
        page.waitForTimeout(500); // a headline that must not appear cannot be awaited

        assertThat(page.textContent("#said h2")).contains("repaired it");
    }

    @Test
    void sidesOfAPartition_whoseNodesAlternate_doNotOverlap() {
        api.post("/api/network", "{\"from\": [\"A\", \"C\"], \"to\": [\"B\", \"D\", \"E\"], \"cut\": true}");
        assertThat(page.locator(".side")).hasCount(2);

        Object overlaps = page.evaluate("""
                () => {
                  const [one, other] = document.querySelectorAll(".side");
                  return Array.from({ length: 100 }, (_, i) => one.getPointAtLength(one.getTotalLength() * i / 100))
                    .some((point) => other.isPointInFill(point) || other.isPointInStroke(point));
                }""");

        assertThat(overlaps).isEqualTo(false);
        Screenshots.screenshot(page, "sides", "wide");
        page.setViewportSize(375, 800);
        Screenshots.screenshot(page, "sides", "phone");
    }

    private void put(String key, String value, String version) {
        page.fill("#key", key);
        page.fill("#value", value);
        page.click("#put");
        assertThat(page.locator("#said h2")).containsText(version + " is stored");
    }
}
