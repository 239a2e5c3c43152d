package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.dynamo.examples.dashboard.TestBrowser.next;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the page shows of the whole cluster: gossip, the shares of the ring, and replicas that differ. */
@Tag("nightly")
class WholeClusterPageIT extends PageFixture {

    private final ApiClient api = new ApiClient(server.port());

    private void onPage(Consumer<Page> test) {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            test.accept(open(context));
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void rumour_overACutLink_arrivesThroughAnotherNode() {
        onPage(page -> {
            TestBrowser.chooseStory(page, "rumour");
            next(page);
            assertThat(page.locator("#caption h2")).hasText("A notified 4 of the 4 others directly");
            next(page);
            assertThat(page.locator("#caption h2")).containsText("All 5 nodes learned of the change within");
            next(page);
            String source = api.get("/api/cluster").text("/members/told/4/by");
            assertThat(source).isIn("B", "C", "D");
            assertThat(page.locator("#caption h2")).hasText("E learned of the change from " + source);
            assertThat(page.locator("#panel .told")).hasCount(4);
            page.click("#tab-code");
            assertThat(page.locator("#panel")).containsText("changeByGossip(new StoreQuorum(\"data\", 3, 2, 2))");
        });
    }

    @Test
    void rumour_thatANodeKnowsBeforeItsEventArrives_stillNamesTheTeller() {
        onPage(page -> assertThat(page.evaluate("""
                async () => {
                  const { createRumours } = await import("./rumour.js");
                  const cluster = { ids: ["A", "B"], config: { n: 2, r: 1 }, members: { told: [] }, isUp: () => true, change() {} };
                  const until = (isDone) => ["", "A"].some((by) => {
                    cluster.members.told = [{ node: "A", by: "", at: 1 }, { node: "B", by, at: 2 }];
                    return isDone();
                  });
                  const news = await createRumours({ cluster, until, ring: { disc() {}, whisper() {} }, say() {} }).start();
                  return news.knows[1].by;
                }""")).isEqualTo("A"));
    }

    @Test
    @Tag("deep")
    void whyARing_sixthNode_movesFiveSixthsOrOneSixth() {
        onPage(page -> {
            TestBrowser.chooseStory(page, "ring");
            next(page);
            assertThat(page.locator("#caption h2")).containsText("E, A and B are responsible for");
            next(page);
            assertThat(page.locator("#caption h2"))
                    .hasText(Pattern.compile("Hash mod 6 would move 2\\d\\d of 256 partitions \\(8\\d %\\)"));
            next(page);
            assertThat(page.locator("#caption h2")).hasText("The ring would move 42 of 256 partitions (16 %)");
            assertThat(page.locator(".band .taken")).hasCount(1);
            page.click("#tab-hints");
            assertThat(page.locator(".band .taken")).hasCount(0);
        });
    }

    @Test
    void backgroundWrites_thatANodeMisses_showOnTheRing() {
        onPage(page -> {
            page.click("#tab-trees");
            assertThat(page.locator(".whole-ring")).hasText("Whole ring: replicas agree in all 256 partitions.");
            api.post("/api/network", "{\"from\": \"E\", \"to\": [\"A\", \"B\", \"C\", \"D\"], \"cut\": true}");
            page.check("#writing");
            assertThat(page.locator(".band .dot").first()).isAttached();
            assertThat(page.locator(".band .written").first()).isAttached();
            assertThat(page.locator(".whole-ring")).containsText("≠E");
            assertThat(page.locator(".band .differs").first()).isAttached();
            page.uncheck("#writing");
            assertThat(page.locator(".band .written")).hasCount(0);
        });
    }
}
