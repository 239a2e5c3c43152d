package io.dynamo.examples.cart;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.dashboard.http.Problem;
import io.dynamo.testkit.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the web page in a browser, on the real server with three nodes. Saves screenshots in
 * {@code target/screenshots}.
 */
@Tag("deep")
class CartPageIT extends ShopInBrowser {

    private static final Path SCREENSHOTS = Path.of("target", "screenshots");

    static Stream<Object[]> screens() {
        return Stream.of(
                        new Object[] {1280, 800, ColorScheme.LIGHT},
                        new Object[] {390, 844, ColorScheme.DARK},
                        new Object[] {1280, 800, ColorScheme.DARK},
                        new Object[] {390, 844, ColorScheme.LIGHT})
                .limit(Tier.size(1, 4));
    }

    @ParameterizedTest
    @MethodSource("screens")
    @Tag("nightly")
    void twoWritesOnOneContext_becomeSiblingsAndMerge(int width, int height, ColorScheme scheme) {
        String name = width + "-" + scheme.name().toLowerCase(java.util.Locale.ROOT);
        try (BrowserContext context = context(width, height, scheme)) {
            Page page = open(context, "/?cart=" + name);
            screenshot(page, name, "1-start");

            // A person picks node b, adds two items and removes one.
            Locator one = page.locator("#shopper-1");
            Locator two = page.locator("#shopper-2");
            one.getByLabel("Node b, up").click();
            assertThat(one.getByLabel("Node b, up")).hasAttribute("aria-pressed", "true");
            one.getByLabel("One more").click();
            one.getByLabel("Add lamp").click();
            assertThat(item(one, "lamp")).containsText("× 2");
            one.getByLabel("One fewer").click();
            one.getByLabel("Add pen").click();
            assertThat(item(one, "pen")).containsText("× 1");
            one.getByLabel("Remove lamp").click();
            assertThat(item(one, "lamp")).hasCount(0);
            assertThat(page.locator("#versions > li")).hasCount(1);
            assertThat(two.locator(".context-state")).hasText(java.util.regex.Pattern.compile("Old context"));
            screenshot(page, name, "2-picked");

            // Both read, and both write on that same context.
            two.getByLabel("Node c, up").click();
            assertThat(two.locator(".context-state")).hasText(java.util.regex.Pattern.compile("My context is current"));
            one.getByLabel("Add laptop").click();
            assertThat(item(one, "laptop")).containsText("× 1");
            two.getByLabel("Add coffee").click();
            assertThat(page.locator("#versions > li")).hasCount(2);
            assertThat(page.locator("#version-count")).hasText("2 siblings");
            assertThat(sibling(page, "laptop")).hasCount(1);
            assertThat(sibling(page, "coffee")).hasCount(1);
            assertThat(sibling(page, "pen")).hasCount(2);
            screenshot(page, name, "3-siblings");

            // A read merges both; the next write, which has seen both, replaces both.
            for (String sku : List.of("laptop", "coffee", "pen")) {
                assertThat(item(page.locator(".merged"), sku)).containsText("× 1");
            }
            one.locator(".read").click();
            assertThat(item(one, "coffee")).hasCount(1);
            one.getByLabel("Add book").click();
            assertThat(page.locator("#versions > li")).hasCount(1);
            assertThat(page.locator("#version-count")).hasText("1 version");
            for (String sku : List.of("laptop", "coffee", "pen", "book")) {
                assertThat(item(page.locator(".merged"), sku)).containsText("× 1");
            }
            screenshot(page, name, "4-collapsed");
            assertFitsAndIsReachable(page);
        }
        assertThat(faults).isEmpty();
    }

    /** A stopped node misses writes; the other nodes hand them off when it returns. */
    @ParameterizedTest
    @MethodSource("screens")
    @Tag("nightly")
    void stoppedNode_getsItsMissedWritesWhenStarted(int width, int height, ColorScheme scheme) {
        String name = width + "-" + scheme.name().toLowerCase(java.util.Locale.ROOT);
        try (BrowserContext context = context(width, height, scheme)) {
            Page page = open(context, "/?cart=away-" + name);
            Locator c = page.locator("#members > li[data-node=c]");
            assertThat(page.locator("#members > li")).hasCount(3);
            assertThat(c).containsText("up");
            assertThat(c).hasAttribute("data-waiting", "0");

            c.getByLabel("Stop node c").click();
            assertThat(c).containsText("stopped");
            Locator one = page.locator("#shopper-1");
            Locator two = page.locator("#shopper-2");
            one.getByLabel("Add laptop").click();
            assertThat(item(one, "laptop")).hasCount(1);
            two.getByLabel("Add coffee").click();
            assertThat(item(two, "coffee")).hasCount(1);
            assertThat(page.locator("#version-count")).hasText("2 siblings");
            assertThat(c).hasAttribute("data-waiting", "2");
            assertThat(c).containsText("2 missed records: 1 at a, 1 at b");
            assertThat(c).containsText("unreachable from a and b");
            screenshot(page, name, "5-stopped");

            c.getByLabel("Start node c").click();
            assertThat(c).hasAttribute("data-waiting", "0");
            assertThat(c).containsText("no missed records");
            assertThat(c.getByLabel("Stop node c")).hasCount(1);
            two.getByLabel("Node c, up").click();
            assertThat(item(two, "laptop")).hasCount(1);
            assertThat(item(two, "coffee")).hasCount(1);
            two.getByLabel("Add book").click();
            assertThat(page.locator("#version-count")).hasText("1 version");
            screenshot(page, name, "6-healed");
            assertThat((Boolean) page.evaluate("innerWidth < 1280 || [...document.querySelectorAll('.below')]"
                            + ".every(e => e.getBoundingClientRect().bottom <= innerHeight)"))
                    .as("what a shopper is told is seen without scrolling")
                    .isTrue();
            assertFitsAndIsReachable(page);
        }
        assertThat(faults).isEmpty();
    }

    /** With four nodes, each half has a sloppy quorum. */
    @Test
    void twoWindowsOnDifferentNodes_showOneCart_andTheMergeAfterACut() {
        DynamoConfig config = DynamoConfig.empty().with("transport.type", CuttableNetwork.NAME);
        try (LocalNodes four = new LocalNodes(DynamoNode.local(4, config));
                CartServer shop = CartServer.start(four, Duration.ofSeconds(10), "127.0.0.1", 0);
                BrowserContext first = context(1280, 800, ColorScheme.LIGHT);
                BrowserContext second = context(1280, 800, ColorScheme.DARK)) {
            Page a = open(first, shop.port(), "/?node=a");
            Page c = open(second, shop.port(), "/?node=c");
            for (Page page : List.of(a, c)) {
                page.onRequest(request -> {
                    if (request.isNavigationRequest() || request.url().contains(shop.port() + "/carts/alice?")) {
                        faults.add("reload or poll: " + request.url());
                    }
                });
            }
            a.locator("#shopper-1").getByLabel("Add pen").click();
            assertShows(a, "a", "pen");
            assertShows(c, "c", "pen");

            CuttableNetwork.cutOff("a", "b");
            a.locator("#shopper-1").getByLabel("Add laptop").click();
            c.locator("#shopper-1").getByLabel("Add coffee").click();
            assertShows(c, "c", "coffee", "pen");
            assertShows(a, "a", "laptop", "pen");
            screenshot(c, "live", "1-cut-c");

            CuttableNetwork.heal();
            assertShows(a, "a", "coffee", "laptop", "pen");
            assertShows(c, "c", "coffee", "laptop", "pen");
            screenshot(a, "live", "2-merged-a");
            screenshot(c, "live", "2-merged-c");
            assertThat(faults).isEmpty();
        } finally {
            CuttableNetwork.heal();
        }
    }

    @Test
    void story_fiveSteps_endsWithOneVersionOfThreeItems() {
        try (BrowserContext context = context(1280, 800, ColorScheme.LIGHT)) {
            Page page = open(context, "/?cart=story");
            Locator next = page.locator("#story-next");
            for (String button : List.of("Both read the cart", "Shopper 1 adds a laptop", "Shopper 2 adds coffee")) {
                assertThat(next).hasText(button);
                next.click();
            }
            assertThat(page.locator("#story-title")).hasText("Shopper 2 added coffee, on an old context");
            assertThat(page.locator("#versions > li")).hasCount(2);
            assertThat(page.locator("#live")).containsText("siblings");
            screenshot(page, "story", "siblings");
            assertThat(next).hasText("Shopper 1 reads again");
            next.click();
            assertThat(next).hasText("Shopper 1 adds a book");
            next.click();
            assertThat(next).hasText("Start again");
            assertThat(page.locator("#versions > li")).hasCount(1);
            assertThat(page.locator("#merged-items > li")).hasCount(3);
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void dashboard_besideTheShop_opens() {
        try (BrowserContext context = context(1280, 800, ColorScheme.LIGHT);
                Dashboard dashboard = CartStore.dashboard(nodes, 0)) {
            new RestClient(server.port()).add("shown", "a", "laptop", 1);
            Page page = open(context, dashboard.port(), "/stores/carts");
            assertThat(page.locator("#health")).hasText("All 3 nodes are up");
            // The page may ask for the versions of its key before the nodes have sent them.
            assertThat(faults).allMatch(fault -> fault.contains("404"));
        }
    }

    @Test
    void keyboard_addsAndRemoves_focusStaysOnTheCart() {
        try (BrowserContext context = context(1280, 800, ColorScheme.LIGHT)) {
            Page page = open(context, "/?cart=keyboard&node=c");
            Locator two = page.locator("#shopper-2");
            assertThat(page.locator("#shopper-1").getByLabel("Node c, up")).hasAttribute("aria-pressed", "true");
            two.getByLabel("Add plant").focus();
            page.keyboard().press("Enter");
            assertThat(item(two, "plant")).hasCount(1);
            two.getByLabel("Add one more plant").focus();
            page.keyboard().press("Space");
            assertThat(item(two, "plant")).containsText("× 2");
            assertThat(two.getByLabel("Add one more plant")).isFocused();
            two.getByLabel("Remove plant").focus();
            page.keyboard().press("Enter");
            assertThat(item(two, "plant")).hasCount(0);
            assertThat(two.locator(".list-title")).isFocused();
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void resultOfARead_isNotShownWhileNoReadSucceeds() {
        try (BrowserContext context = context(390, 844, ColorScheme.LIGHT)) {
            Page page = open(context, "/?cart=unreadable");
            page.locator("#shopper-1").getByLabel("Add pen").click();
            Locator result = page.locator("#merged-items");
            assertThat(result).containsText("pen");
            nodes.stop("b");
            nodes.stop("c");
            assertThat(result)
                    .hasText("too few nodes answer", new LocatorAssertions.HasTextOptions().setTimeout(30_000));
            nodes.start("b");
            assertThat(result).containsText("pen", new LocatorAssertions.ContainsTextOptions().setTimeout(30_000));
        }
    }

    @Test
    void failedWrite_showsAnErrorAndKeepsTheCart() {
        try (BrowserContext context = context(390, 844, ColorScheme.LIGHT)) {
            Page page = open(context, "/?cart=fails");
            page.route("**/items?node=*", route -> route.fulfill(refusal(1, "UNKNOWN")));
            Locator one = page.locator("#shopper-1");
            Locator pen = one.getByLabel("Add pen");
            double before = pen.boundingBox().y + scrolled(page);
            pen.click();
            assertThat(alert(one))
                    .hasText("Too few replicas answered: 1 of 2. Nothing from b and c."
                            + " It may still have been written: read again.");
            assertThat(pen.boundingBox().y + scrolled(page))
                    .as("no button moves under the pointer")
                    .isEqualTo(before);
            screenshot(page, "failure", "390-light");
            one.locator(".read").click();
            assertThat(alert(one)).hasCount(0);
        }
    }

    @Test
    void pageOpenedTooEarly_showsANotice_andLoadsOnceTheNodeIsReady() {
        try (BrowserContext context = context(1280, 800, ColorScheme.LIGHT)) {
            context.route("**/carts/early?node=*", route -> route.fulfill(refusal(0, "NOT_APPLIED")));
            Page page = open(context, "/?cart=early");
            Locator one = page.locator("#shopper-1");
            assertThat(alert(one)).hasText("Too few replicas answered: 0 of 2. Nothing from b and c.");
            assertThat(one.locator(".context-state")).containsText("Nothing read yet");
            assertThat(page.locator("#merged-items")).hasText("reconnecting");
            screenshot(page, "early", "1280-light");

            context.unroute("**/carts/early?node=*");

            for (Locator shopper : List.of(one, page.locator("#shopper-2"))) {
                assertThat(shopper.locator(".context-state")).containsText("My context is current");
                assertThat(alert(shopper)).hasCount(0);
            }
            assertThat(page.locator("#version-count")).hasText("no version");
        }
    }

    private static Locator alert(Locator shopper) {
        return shopper.getByRole(com.microsoft.playwright.options.AriaRole.ALERT);
    }

    private static int scrolled(Page page) {
        return (int) page.evaluate("Math.round(scrollY)");
    }

    /** The service's answer when two of three nodes are silent. */
    private static Route.FulfillOptions refusal(int acknowledged, String outcome) {
        return new Route.FulfillOptions()
                .setStatus(503)
                .setContentType(Problem.CONTENT_TYPE)
                .setBody("{\"title\":\"Too few replicas answered\",\"status\":503,\"detail\":\"long\",\"outcome\":\""
                        + outcome + "\",\"required\":2,\"acknowledged\":" + acknowledged
                        + ",\"replicas\":[{\"node\":\"c\",\"status\":\"UNREACHABLE\",\"detail\":\"\"},"
                        + "{\"node\":\"a\",\"status\":\"ACKNOWLEDGED\",\"detail\":\"\"},"
                        + "{\"node\":\"b\",\"status\":\"NO_ANSWER\",\"detail\":\"\"}]}");
    }

    /** Checks that nothing overflows the window, and that every control is big enough to hit. */
    private static void assertFitsAndIsReachable(Page page) {
        page.locator(".requests summary").click();
        assertThat(page.locator("#requests > li").first()).containsText("POST");
        assertThat((Boolean) page.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                .as("no sideways scrolling")
                .isTrue();
        Object cut = page.evaluate(
                "[...document.querySelectorAll('h1, h2, h3, p, button, #requests, .nodes, .sku, #members li,"
                        + " .member-words')].filter(e => e.clientWidth > 1 && e.scrollWidth > e.clientWidth).map(e =>"
                        + " e.outerHTML)");
        assertThat((List<?>) cut).as("text that is cut off").isEmpty();
        Object small = page.evaluate("[...document.querySelectorAll('button, input, summary')].filter(e => { const r ="
                + " e.getBoundingClientRect(); return r.width < 24 || r.height < 24; }).map(e => e.outerHTML)");
        assertThat((List<?>) small).as("targets below 24 px").isEmpty();
    }

    private static Locator item(Locator within, String sku) {
        return within.locator(".items li", new Locator.LocatorOptions().setHasText(sku));
    }

    private static Locator sibling(Page page, String sku) {
        return page.locator("#versions > li", new Page.LocatorOptions().setHasText(sku));
    }

    private static void screenshot(Page page, String name, String step) {
        page.screenshot(new Page.ScreenshotOptions()
                .setPath(SCREENSHOTS.resolve(name + "-" + step + ".png"))
                .setFullPage(name.contains("390")));
    }
}
