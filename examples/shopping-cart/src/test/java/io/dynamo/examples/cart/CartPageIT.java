package io.dynamo.examples.cart;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.dynamo.api.DynamoConfig;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
            page.locator("#cart-id").fill(INVALID_CART);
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
                            .click();
                    isSplit = !isSplit;
                } else {
                    String node = NODES.get(random.nextInt(NODES.size()));
                    page.getByLabel((stopped.contains(node) ? "Start node " : "Stop node ") + node)
                            .click();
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
        assertThat(shopper.locator(".status"))
                .containsText(stopped.contains(node) ? "is stopped" : hasQuorum ? "Live" : "No quorum");
    }

    private static void assertItems(Locator cart, String skus) {
        assertThat(cart.locator(".sku")).hasText(skus.split(" "));
    }

    private static Locator shopper(Page page, int number) {
        return page.locator("#shopper-" + number);
    }
}
