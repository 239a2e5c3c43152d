package io.dynamo.examples.cart;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.BoundingBox;
import io.dynamo.api.DynamoConfig;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the web page in a browser, against the real server and real nodes. */
class CartPageIT extends ShopInBrowser {

    private static final List<String> NODES = List.of("a", "b", "c", "d");

    @TempDir
    Path directory;

    @Test
    @Tag("deep")
    void story_mergesBothSidesOfThePartition() {
        try (Shop shop = start("memory")) {
            Page page = open(shop);
            followStory(page, "memory");
            step(page, "Start again", "1 version", "lamp", "lamp");
            page.getByLabel("Split the network").click();
            assertThat(page.locator("#story-title")).hasText("The network is split");
            page.locator("#cart-id").fill("-invalid");
            page.keyboard().press("Enter");
            assertThat(page.locator("#problem")).containsText("id must");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "rocksdb"})
    @Tag("nightly")
    void controlsInRandomOrder_showWhoHasAQuorum_andTheStoryStartsAgain(String engine) {
        long seed = Long.getLong("dynamo.seed", 2);
        Random random = new Random(seed);
        Set<String> stopped = new HashSet<>();
        boolean isSplit = false;
        try (Shop shop = start(engine)) {
            Page page = open(shop);
            step(page, "Start the story", "1 version", "lamp", "lamp");
            for (int i = 0; i < 60; i++) {
                if (random.nextInt(3) == 0) {
                    page.getByLabel(isSplit ? "Heal the network" : "Split the network")
                            .press("Enter");
                    isSplit = !isSplit;
                } else {
                    String node = NODES.get(random.nextInt(NODES.size()));
                    page.getByLabel((stopped.contains(node) ? "Start node " : "Stop node ") + node)
                            .press("Enter");
                    if (!stopped.remove(node)) {
                        stopped.add(node);
                    }
                }
                System.out.printf("-Ddynamo.seed=%d: split %s, stopped %s%n", seed, isSplit, stopped);
                assertThat(page.locator(".partitioned")).hasCount(isSplit ? 1 : 0);
                assertThat(page.getByLabel("Start node")).hasCount(stopped.size());
                assertStatus(shopper(page, 1), "a", isSplit ? NODES.subList(0, 2) : NODES, stopped);
                assertStatus(shopper(page, 2), "c", isSplit ? NODES.subList(2, 4) : NODES, stopped);
            }
            followStory(page, engine + "-after-faults");
        }
    }

    @Test
    @Tag("deep")
    void sideWithoutAQuorum_reportsFailedWrites_andItsShopperCanUseAnotherNode() {
        try (Shop shop = start("memory")) {
            Page page = open(shop);
            Locator two = shopper(page, 2);
            page.getByLabel("Split the network").click();
            page.getByLabel("Stop node d").click();
            assertThat(page.locator(".member-state")).hasText(new String[] {"up", "up", "no quorum", "stopped"});
            shopper(page, 1).getByLabel("Add pen").click();
            two.getByLabel("Add book").click();
            assertThat(two.locator(".problem")).hasText(Pattern.compile("Nothing was written|may still appear"));
            screenshot(page, "no-quorum");
            two.getByLabel("Use node b").click();
            assertItems(two, "pen");
            assertThat(two.locator(".problem")).isHidden();
        }
    }

    @Test
    @Tag("deep")
    void cartThatWasWrittenOnStoppedNodes_isNotCalledLiveOrEmpty_untilTheyAreBack() {
        try (Shop shop = start("memory")) {
            RestClient client = new RestClient(shop.port());
            Page page = open(shop);
            Locator one = shopper(page, 1);
            List.of("a/stop", "b/stop").forEach(control -> client.post("/nodes/" + control, ""));
            assertThat(shopper(page, 2).locator(".status")).hasText("May be out of date: a, b unreachable");
            page.waitForResponse(
                    response -> response.url().contains("/items"),
                    shopper(page, 2).getByLabel("Add book")::click);
            assertItems(shopper(page, 2), "book");
            List.of("c/stop", "d/stop", "a/start", "b/start").forEach(control -> client.post("/nodes/" + control, ""));

            assertThat(one.locator(".status")).hasText("May be out of date: c, d unreachable");
            assertThat(one.locator(".items")).hasText("no items found");
            assertThat(page.locator("#versions h3")).hasText("No version found");
            assertThat(page.locator("#version-count")).hasText("unknown");
            screenshot(page, "out-of-date");

            List.of("c/start", "d/start").forEach(control -> client.post("/nodes/" + control, ""));
            assertThat(page.getByText("Live from")).hasCount(2);
            assertItems(one, "book");
            client.delete("/carts/alice");
            assertThat(page.locator(".board .sku")).hasCount(0);
            assertThat(page.locator("#versions h3")).hasText("Nothing is stored");
        }
    }

    @Test
    @Tag("deep")
    void action_appliesOnce_toWhatTheShopperSees() {
        String longName = "tea  " + "w".repeat(58) + " ";
        try (Shop shop = start("memory")) {
            RestClient client = new RestClient(shop.port());
            List.of("book", "lamp", "pen", "plant").forEach(sku -> client.add("alice", "a", sku, 1));
            Page page = open(shop);
            Locator one = shopper(page, 1);
            List<String> writes = new ArrayList<>();
            page.onRequest(request -> {
                if (!request.method().equals("GET")) {
                    writes.add(URI.create(request.url()).getPath());
                }
            });
            // The page's clock stands still, so that the clicks are a double click on a slow machine too.
            page.clock().setFixedTime(0);

            // Touch screens may report each tap as a first click.
            assertItems(one, "book lamp pen plant");
            BoundingBox remove = one.getByLabel("Remove book").boundingBox();
            page.mouse().click(remove.x + 9, remove.y + 9);
            assertItems(one, "lamp pen plant");
            page.mouse().click(remove.x + 9, remove.y + 9);
            one.getByLabel("Remove lamp").press("Enter");
            assertItems(one, "pen plant");
            page.keyboard().press("Enter");
            one.getByLabel("Add coffee").click();
            one.getByLabel("Add book").focus();
            page.keyboard().down("Enter");
            page.keyboard().down("Enter");
            page.keyboard().up("Enter");
            assertItems(one, "book coffee pen plant");

            page.locator("#cart-id").fill("bob");
            one.getByLabel("Add laptop").click();
            assertThat(one.locator(".problem")).containsText("Nothing was changed");
            page.getByLabel("Stop node d").dblclick();
            assertThat(page.getByLabel("Start node d")).isVisible();
            Assertions.assertThat(writes)
                    .containsExactly(
                            "/carts/alice/items/book",
                            "/carts/alice/items/lamp",
                            "/carts/alice/items",
                            "/carts/alice/items",
                            "/nodes/d/stop");

            client.add("eve%20", "a", longName, 1);
            page.locator("#cart-id").fill("eve ");
            page.keyboard().press("Enter");
            assertThat(one.locator(".sku")).containsText("tea");
            Assertions.assertThat(one.locator(".sku").innerText()).isEqualTo('"' + longName + '"');
            Assertions.assertThat(one.locator(".sku").evaluate("e => e.scrollWidth - e.clientWidth"))
                    .isEqualTo(0);
            screenshot(page, "long-name");
        }
    }

    @Test
    @Tag("deep")
    void eachClickOnAProduct_counts_andIsPendingUntilItIsStored() {
        try (Shop shop = start("memory")) {
            Page page = open(shop);
            Locator one = shopper(page, 1);
            assertThat(page.getByText("Live from")).hasCount(2);
            List<Route> held = new ArrayList<>();
            page.route("**/items?*", held::add);

            one.getByLabel("Add pen").click(new Locator.ClickOptions().setClickCount(5));

            assertThat(one.locator(".amount")).hasText("pending × 5");
            page.waitForCondition(() -> held.size() == 5);
            held.forEach(Route::resume);
            assertThat(one.locator(".amount")).hasText("× 5");
            assertThat(shopper(page, 2).locator(".amount")).hasText("× 5");
        }
    }

    @Test
    @Tag("deep")
    void nameThatNoUrlCanCarry_isRefused_andTheOpenCartStays() {
        try (Shop shop = start("memory")) {
            Page page = open(shop);
            for (String name : List.of("a/b", "..", "50%")) {
                assertThat(page.getByText("Live from")).hasCount(2);
                page.locator("#cart-id").fill(name);
                page.keyboard().press("Enter");

                assertThat(page.locator("#problem")).containsText("not \"" + name + "\"");
            }
            page.navigate("http://127.0.0.1:" + shop.port() + "/?cart=..");

            assertThat(page.locator("#problem")).containsText("id must");
            assertThat(page.getByText("Live from")).hasCount(2);
        }
    }

    @Test
    @Tag("deep")
    void configuredNode_hasNoControls_andThePageSurvivesItsRestart() {
        DynamoConfig config =
                DynamoConfig.of(Map.of("node.id", "x", "quorum.n", "1", "quorum.r", "1", "quorum.w", "1"));
        Page page;
        int port;
        try (Shop shop = Shop.member(config, "127.0.0.1", 0)) {
            port = shop.port();
            page = open(shop);
            assertThat(shopper(page, 2)).containsText("Live from node x");
            assertThat(page.locator("#story")).isHidden();
            assertThat(page.locator("#cluster button")).hasCount(0);
            screenshot(page, "configured");
        }
        assertThat(shopper(page, 2)).containsText("The service does not answer");
        try (Shop shop = Shop.member(config, "127.0.0.1", port)) {
            assertThat(shopper(page, 2)).containsText("Live from node x");
            shopper(open(shop), 1).getByLabel("Add pen").click();
            shopper(page, 2).getByLabel("Remove pen").press("Enter");
            assertThat(shopper(page, 1).locator(".items")).hasText("empty");
            assertThat(shopper(page, 2).locator(".items")).isFocused();
        }
    }

    @Test
    @Tag("deep")
    void moreStreamsThanABrowserHasConnections_allWindowsShowTheCart() {
        try (Shop shop = start("memory")) {
            Page first = open(shop);
            List<Page> others =
                    Stream.generate(() -> open(shop, first.context())).limit(4).toList();
            shopper(first, 1).getByLabel("Add pen").click();
            others.forEach(page -> assertItems(shopper(page, 2), "pen"));
        }
    }

    @Test
    @Tag("deep")
    void hiddenTab_closesItsStreams_andCatchesUpWhenShown() {
        // A headless browser hides no tabs.
        String hide = "value => { Object.defineProperty(document, 'hidden', { value, configurable: true });"
                + " document.dispatchEvent(new Event('visibilitychange')); }";
        try (Shop shop = start("memory")) {
            Page page = open(shop);
            assertThat(page.getByText("Live from")).hasCount(2);
            Set<String> closed = new HashSet<>();
            page.onRequestFailed(request -> closed.add(request.url()));
            page.evaluate(hide, true);
            page.waitForCondition(() -> closed.size() == 2);
            shopper(open(shop), 1).getByLabel("Add pen").click();
            page.evaluate(hide, false);
            assertItems(shopper(page, 2), "pen");
        }
    }

    private Shop start(String engine) {
        DynamoConfig durable = DynamoConfig.of(Map.of(
                "storage.engine", "rocksdb", "storage.rocksdb.path", directory.toString(), "transport.type", "grpc"));
        return Shop.local(engine.equals("rocksdb") ? durable : DynamoConfig.empty(), "127.0.0.1", 0);
    }

    private static void followStory(Page page, String name) {
        step(page, "Start the story", "1 version", "lamp", "lamp");
        step(page, "Split the network", "2 sides", "lamp", "lamp");
        step(page, "Swap the lamp for a pen", "2 sides", "pen", "lamp");
        step(page, "Shopper 2 adds a book", "2 sides", "pen", "book lamp");
        screenshot(page, name + "-split");
        step(page, "Heal the network", "2 siblings", "book pen", "book pen");
        assertItems(page.locator(".merged"), "book pen");
        screenshot(page, name + "-merged");
        step(page, "Shopper 1 adds coffee", "1 version", "book coffee pen", "book coffee pen");
    }

    private static void step(Page page, String button, String versions, String firstCart, String secondCart) {
        Locator next = page.locator("#story-next");
        assertThat(next).hasText(button);
        next.click();
        assertThat(next).not().containsText("Waiting");
        assertThat(page.locator("#problem")).hasText("");
        assertItems(shopper(page, 1), firstCart);
        assertItems(shopper(page, 2), secondCart);
        assertThat(page.locator("#version-count")).hasText(versions);
        assertThat(page.locator(".board")).isInViewport(new LocatorAssertions.IsInViewportOptions().setRatio(1));
    }

    private static void assertStatus(Locator shopper, String node, List<String> side, Set<String> stopped) {
        boolean hasQuorum = side.stream().filter(id -> !stopped.contains(id)).count() >= 2;
        String withQuorum = side.equals(NODES) && stopped.isEmpty() ? "Live" : "May be out of date";
        assertThat(shopper.locator(".status"))
                .containsText(stopped.contains(node) ? "is stopped" : hasQuorum ? withQuorum : "No quorum");
    }

    private static void assertItems(Locator cart, String skus) {
        assertThat(cart.locator(".sku")).hasText(skus.split(" "));
    }

    private static Locator shopper(Page page, int number) {
        return page.locator("#shopper-" + number);
    }
}
