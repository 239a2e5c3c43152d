package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.dashboard.Dashboard;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the dashboard's first page with the nodes themselves. The dashboard asks node a. */
@Tag("nightly")
class OverviewPageIT extends PageFixture {

    private static final int KEYS = 40;
    private static final String OVERFLOWING =
            "css => [...document.querySelectorAll(css)].filter(e => e.scrollWidth > e.clientWidth).map(e => e.id || e.tagName)";

    @Test
    void memberDown_showsTheWritesThatWaitAtAnotherNode_andWhatCannotBeSeen() {
        DynamoConfig config =
                DynamoConfig.empty().with("cluster.partitions", 16).with("request.timeout", "10s");
        try (LocalCluster cluster = DynamoNode.local(4, config);
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            DynamoNode a = cluster.node("a");
            Store<String> notes = cluster.node("d").store("notes", Codec.utf8(), Reconciler.siblings());
            Page page;
            try (Dashboard dashboard = Dashboard.start(a, 0)) {
                page = TestBrowser.open(context, dashboard.port(), faults);
                assertThat(page.locator("#health")).hasText("All 4 nodes are up");

                cluster.kill("c");
                assertThat(page.locator("#findings")).containsText("c is down");
                assertThat(page.locator("#findings code").first()).hasText("dynamo.node.id=\"c\"");
                // Only b can store the hints of these keys.
                keys().filter(key -> !primaries(a, key).contains("b"))
                        .limit(KEYS)
                        .forEach(key -> notes.put(key, "x", Context.none()));

                assertThat(page.locator("#waiting")).containsText("cb" + KEYS);
                assertWaitingAsTheNodesSay(page, cluster);
                assertThat(page.locator("#waiting")).containsText("The hints on c are unknown.");
                assertThat(page.locator("#answering .figure")).hasText("3 of 4");
                assertThat(page.locator("#short .figure")).hasText(String.valueOf(partitionsOf("c", a)));
                assertThat(page.locator("#nodes tbody tr").nth(2)).containsText("unknown: it does not respond");
                assertThat(page.locator("#stores a")).hasAttribute("href", "stores/notes/");
                Accessibility.assertSuitsASmallDarkScreen(page);
                assertThat(faults).isEmpty();
            }
            assertThat(page.locator("#stale")).containsText("These figures are out of date.");
            assertThat(page.locator("#health")).hasText("The state of the cluster is unknown");
        }
    }

    @Test
    void longNames_fitOnBothPages() {
        String id = "shopping-production-europe-west-dynamo-statefulset-blue-green-0";
        String host = id + ".dynamo-headless.shopping-production-europe.svc.cluster.local:7101";
        try (DynamoNode node =
                        DynamoNode.open(DynamoConfig.empty().with("node.id", id).with("request.timeout", "10s"));
                BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            node.store("notes", Codec.utf8(), Reconciler.siblings()).put("alice", "tea", Context.none());
            try (Dashboard dashboard = Dashboard.start(node, 0)) {
                // Tests stay on loopback, so the long host name is put into the answer.
                context.route(
                        "**/api/overview",
                        route -> route.fulfill(new Route.FulfillOptions()
                                .setBody(route.fetch()
                                        .text()
                                        .replaceAll("\"address\":\"[^\"]*", "\"address\":\"" + host))));
                Page page = TestBrowser.open(context, dashboard.port(), faults);
                assertThat(page.locator("#nodes")).containsText(host);
                assertThat(page.evaluate(OVERFLOWING, "html, .sheet")).isEqualTo(List.of());

                page.click("#closer a");
                assertThat(page.locator(".disc")).hasText("s0");
                assertThat(page.evaluate(OVERFLOWING, "html, .disc")).isEqualTo(List.of());
                page.click("#tab-quorum");
                assertThat(page.locator("#panel")).containsText("R + W");
                assertThat(page.locator("#panel")).not().containsText("background writes");
                page.click("#place a");
                assertThat(page.locator("#answering .figure")).hasText("1 of 1");
                context.unrouteAll();
            }
        }
    }

    private static void assertWaitingAsTheNodesSay(Page page, LocalCluster cluster) {
        Awaitility.await().pollInSameThread().atMost(Duration.ofSeconds(40)).untilAsserted(() -> {
            long handoffs = Stream.of("a", "b", "d")
                    .flatMap(id -> cluster.node(id).status().getMembersList().stream())
                    .mapToLong(member -> member.getHints() + member.getMissedWrites())
                    .sum();
            assertThat(page.textContent("#waits .figure")).isEqualTo(handoffs + " handoffs");
        });
    }

    private static long partitionsOf(String primary, DynamoNode node) {
        return keys().filter(key -> primaries(node, key).contains(primary))
                .map(key -> NodeInspector.of(node).place("notes", key).partition())
                .distinct()
                .count();
    }

    /** Returns enough keys to hit every partition. */
    private static Stream<String> keys() {
        return IntStream.range(0, 1_000).mapToObj(number -> "k" + number);
    }

    private static List<String> primaries(DynamoNode node, String key) {
        return NodeInspector.of(node).place("notes", key).preferenceList().subList(0, 3);
    }
}
