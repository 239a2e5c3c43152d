package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.dynamo.examples.dashboard.TestBrowser.next;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.examples.dashboard.control.DemoCluster;
import io.dynamo.examples.dashboard.control.Regions;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the dashboard with {@code --regions}, and the zones of the console, in a browser, on real nodes. */
@Tag("nightly")
class RegionsPageIT extends PageFixture {

    /** Few partitions, so that a join across the delayed links ends soon. */
    private static final DynamoConfig CONFIG =
            Regions.configure(DynamoConfig.empty().with("cluster.partitions", 32));

    private final BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE);

    @AfterEach
    void pagesHadNoErrors() {
        context.close();
        assertThat(faults).isEmpty();
    }

    @Test
    void story_writesOnBothSidesOfTheCut_andLosesNothing() {
        DemoCluster cluster = InProcessCluster.open(Regions.NODES, "memory", CONFIG);
        try (DashboardServer own = DashboardServer.start(cluster, 0);
                Page page = TestBrowser.open(context, own.port(), "/#story=regions", faults)) {
            assertThat(zones(cluster)).containsExactly("eu", "eu", "eu", "us", "us", "us");
            assertThat(page.locator(".tunable output")).hasText(new String[] {"6", "2", "2"});
            step(page, "Ada’s write succeeded", "v1", "v1");
            step(page, "The regions are disconnected", "v1", "v1");
            assertThat(page.locator("#health")).containsText("The regions are disconnected");
            step(page, "Europe is available", "v2", "v1");
            step(page, "America is available too", "v2", "v3");
            step(page, "Both regions have v2 and v3", "v2v3", "v2v3");
            step(page, "The cart has the book, the lamp and the pen", "v4", "v4");
        }
    }

    /** Plays a step, and checks its caption and the versions in each region. */
    private static void step(Page page, String title, String eu, String us) {
        next(page);
        assertThat(page.locator("#caption h2")).containsText(title);
        assertThat(page.locator(".node .chips")).hasText(new String[] {eu, eu, eu, us, us, us});
    }

    @Test
    void oneClick_cutsOrJoinsTheRegions_alsoWithAnAddedNode() {
        DemoCluster cluster = InProcessCluster.open(Regions.NODES, "memory", CONFIG);
        try (DashboardServer own = DashboardServer.start(cluster, 0);
                Page page = open(context, own)) {
            page.click("#add");
            assertThat(page.locator("#health")).hasText("All 7 nodes are up");
            assertThat(zones(cluster)).hasSize(7).endsWith("eu");
            // In one step, because each redraw replaces the zones.
            Object inEurope = page.evaluate("""
                    () => {
                      const shore = document.querySelector('[data-zone=eu]').getBoundingClientRect().x;
                      const discs = [...document.querySelectorAll('.disc')];
                      return discs.filter(disc => disc.getBoundingClientRect().x > shore).map(disc => disc.textContent);
                    }""");
            assertThat(inEurope).isEqualTo(List.of("A", "B", "C", "G"));

            page.click("#ocean");
            assertThat(page.locator("#ocean")).hasText("Reconnect");
            assertThat(cluster.ids()).filteredOn(id -> cluster.reaches("g", id)).containsExactly("a", "b", "c", "g");
            Screenshots.inBothSchemes(page, "regions-seven");
            Accessibility.assertSuitsASmallDarkScreen(page);
            Screenshots.inBothSchemes(page, "regions-seven-390");
            page.click("#ocean");
            assertThat(page.locator("#ocean")).hasText("Disconnect");
            assertThat(cluster.links()).isEmpty();
        }
    }

    @Test
    void otherStories_endWell_orSayWhatTheyNeed() {
        try (DashboardServer own = DashboardServer.start(InProcessCluster.open(Regions.NODES, "memory", CONFIG), 0);
                Page page = open(context, own)) {
            for (String story : List.of("failure", "split", "stale", "repair")) {
                TestBrowser.chooseStory(page, story);
                assertThat(page.locator("#caption p")).containsText("start the dashboard without --regions");
            }
            play(page, "versions", "v5 replaces v3 and v4");
            play(page, "detection", "The nodes can reach each other again");
            play(page, "rumour", "F learned of the change from");
            play(page, "ring", "virtual nodes");
            play(page, "join", "G has left");
            assertThat(page.locator(".tunable output")).hasText(new String[] {"6", "2", "2"});
        }
    }

    private static void play(Page page, String story, String end) {
        TestBrowser.chooseStory(page, story);
        for (int steps = page.locator("#dots li").count(); steps > 0; steps--) {
            next(page);
            assertThat(page.locator("body")).not().containsText(Pattern.compile("request was rejected|undefined"));
        }
        assertThat(page.locator("#caption h2")).containsText(end);
    }

    @Test
    void withoutTheFlag_theTourLeavesOutTheStory() {
        Page page = TestBrowser.open(context, server.port(), "/#story=regions&step=3", faults);
        assertThat(page.locator("#tour").textContent()).endsWith("9. Scaling outSummary");
        assertThat(page.locator("#next")).hasText("Start the tour");
        assertThat(page.locator("#ocean")).hasCount(0);
    }

    @Test
    void console_groupsMembersByZone_andSaysWhenOneIsUnreachable() {
        DynamoConfig config =
                DynamoConfig.empty().with("cluster.partitions", 16).with("request.timeout", "10s");
        try (LocalCluster cluster = DynamoNode.local(4, config, id -> id.matches("[ac]") ? "eu" : "us");
                Dashboard console = Dashboard.start(cluster.node("a"), 0)) {
            cluster.node("a")
                    .store("notes", Codec.utf8(), Reconciler.siblings())
                    .put("alice", "tea", Context.none());
            cluster.kill("b");
            Page page = TestBrowser.open(context, console.port(), faults);
            assertThat(page.locator("#nodes tbody th"))
                    .hasText(new String[] {"Zone eu 2 of 2 respond", "a", "c", "Zone us 1 of 2 responds", "b", "d"});
            assertThat(page.locator("#health")).containsText("problem");

            cluster.kill("d");
            assertThat(page.locator("#health")).hasText("Zone us is unreachable");
            assertThat(page.locator("#nodes .zone"))
                    .hasText(new String[] {"Zone eu 2 of 2 respond", "Zone us unreachable"});
            Screenshots.inBothSchemes(page, "console-zone-1280");
            Accessibility.assertSuitsASmallDarkScreen(page);
            Screenshots.inBothSchemes(page, "console-zone-390");
        }
    }

    private static List<String> zones(DemoCluster cluster) {
        return cluster.anyNode().members().members().stream()
                .map(member -> member.zone())
                .toList();
    }
}
