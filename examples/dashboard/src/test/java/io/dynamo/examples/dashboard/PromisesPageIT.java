package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that each press of the demo counts, and that it does what it has announced, or says why not. */
class PromisesPageIT extends PageFixture {

    private final ApiClient api = new ApiClient(server.port());
    private final BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE);
    private final Page page = open(context);

    @AfterEach
    void closePage() {
        context.close();
        assertThat(faults).allMatch(fault -> fault.matches(".*status of 40[04].*"));
    }

    @ParameterizedTest
    @Tag("nightly")
    @CsvSource({"r+ r- r-, 3 1 2", "w- r+ w+, 3 3 2"})
    void pressesOfRAndW_countFromThePendingValue(String presses, String expected) {
        pressWhileTheFirstRequestWaits(presses, expected);
    }

    @ParameterizedTest
    @Tag("nightly")
    @CsvSource({"n+ r+ r-, 4 2 2", "n+ n-, 3 2 2", "n+ n+, 5 2 2", "n- n- n+, 2 1 1", "n+ r+ r+, 4 4 2"})
    void pressesOfN_countFromThePendingValue(String presses, String expected) {
        pressWhileTheFirstRequestWaits(presses, expected);
    }

    private void pressWhileTheFirstRequestWaits(String presses, String expected) {
        List<Route> held = new ArrayList<>();
        page.route("**/api/cluster/config", held::add);
        String[] setting = expected.split(" ");

        for (String press : presses.split(" ", -1)) {
            page.click("[data-name=" + press.charAt(0) + "] [data-by='" + (press.endsWith("+") ? 1 : -1) + "']");
        }

        assertThat(page.locator(".tunable output")).hasText(setting);
        assertThat(page.locator(".tunable .pending")).hasCount(differences(setting));
        // The first press has a request of its own, and the others share the next.
        for (int request = 0; request < 2; request++) {
            page.waitForCondition(() -> !held.isEmpty());
            page.waitForResponse("**/api/cluster/config", held.removeFirst()::resume);
        }
        assertThat(page.locator(".tunable .pending")).hasCount(0);
        assertThat(api.get("/api/cluster").at("/config"))
                .hasToString("{\"n\":%s,\"r\":%s,\"w\":%s}".formatted((Object[]) setting));
    }

    private static int differences(String[] setting) {
        return (setting[0].equals("3") ? 0 : 1) + (setting[1].equals("2") ? 0 : 1) + (setting[2].equals("2") ? 0 : 1);
    }

    @Test
    @Tag("nightly")
    void quorum_changesWhileTheFirstNodeIsIsolated() {
        api.post("/api/network", "{\"from\": [\"A\"], \"to\": [\"B\", \"C\", \"D\", \"E\"], \"cut\": true}");

        page.getByLabel("More responses a read waits for").click();

        assertThat(page.locator("[data-name=r] output:not(.pending)")).hasText("3");
    }

    @Test
    @Tag("nightly")
    void conflict_acrossAPartition_isResolvedOnlyAfterHealing() {
        List<String> list = api.get("/api/ring/key/apart").texts("/preferenceList");
        api.post(
                "/api/network",
                "{\"from\": [\"%3$s\", \"%4$s\"], \"to\": [\"%1$s\", \"%2$s\", \"%5$s\"], \"cut\": true}"
                        .formatted(list.toArray()));
        api.put("/api/data/apart?node=" + list.get(2), "[\"pen\", \"pen\"]");
        api.put("/api/data/apart?node=" + list.get(0), "[\"pen\", \"mug\"]");
        openKey("apart", 2);

        assertThat(page.locator("#panel")).containsText("cannot read v1 now");
        page.click("#put");
        assertThat(page.locator("#said h2")).hasText("The read before the write missed v1");
        assertThat(api.get("/api/versions/apart").at("/versions")).hasSize(2);

        api.post("/api/heal", "");
        ApiClient.eventually()
                .until(() -> !api.get("/api/versions/apart")
                        .at("/holdings")
                        .findValuesAsString("old")
                        .contains("true"));
        assertThat(page.locator("#merged")).hasValue("[\"pen\",\"pen\",\"mug\"]");
        page.click("#merge");
        assertThat(page.locator(".version.live")).hasText(new String[] {"v3"});
    }

    @Test
    @Tag("nightly")
    void delete_thatReplacesNothing_keepsTheValue() {
        api.put("/api/data/kept", "1");
        openKey("kept", 1);

        page.selectOption("#after", "");
        page.click("#delete");

        assertThat(page.locator("#said h2")).hasText("There is nothing to delete");
        assertThat(api.get("/api/data/kept").text("/siblings/0/text")).isEqualTo("1");
    }

    @Test
    @Tag("nightly")
    void unusualJson_isStoredAsTyped_upToTheLimitOfNesting() {
        List<String> values = List.of(nested(1_000), "1".repeat(1_200), "{\"" + "n".repeat(60_000) + "\":1}");
        for (String value : values) {
            String key = "unusual-" + values.indexOf(value);
            put(key, value);

            assertThat(page.locator("#said h2")).containsText("v1 is stored");
            assertThat(page.evaluate(
                            "key => fetch(`api/data/${key}`).then(r => r.json()).then(read => read.siblings[0].text)",
                            key))
                    .isEqualTo(value);
        }

        put("too-deep", nested(1_001));

        assertThat(page.locator("#said p")).containsText("at most 1000 levels");
        assertThat(api.get("/api/data/too-deep").status()).isEqualTo(404);
    }

    private static String nested(int levels) {
        return "[".repeat(levels) + "]".repeat(levels);
    }

    private void put(String key, String value) {
        page.fill("#key", key);
        page.fill("#value", value);
        page.waitForResponse(response -> response.request().method().equals("PUT"), () -> page.click("#put"));
    }

    private void openKey(String key, int versions) {
        page.fill("#key", key);
        page.press("#key", "Tab");
        assertThat(page.locator("#said h2")).containsText(key);
        assertThat(page.locator(".version.live")).hasCount(versions);
    }
}
