package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.Claims;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Store;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.inspect.NodeInspector;
import io.dynamo.client.DynamoClient;
import io.dynamo.dashboard.Dashboard;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the operator's page with the application's read. The page always looks first, before a read repairs anything. */
@Tag("deep")
class ReadResultPageIT extends PageFixture {

    private static final Option[] ALONE = {Option.r(1), Option.pr(1), Option.w(1)};
    private static final Option[] EVERYWHERE = {Option.w(3)};

    private static LocalCluster cluster;
    private static Dashboard dashboard;
    private static DynamoNode a;
    private static DynamoNode c;

    private final BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE);

    record Player(String email, int level, @Sum long coins) {}

    @BeforeAll
    static void start() {
        cluster = DynamoNode.local(
                3, ApiClient.PATIENT.with("cluster.partitions", 4).with("clock.skew-max", "2s"));
        a = cluster.node("a");
        c = cluster.node("c");
        dashboard = Dashboard.of(a)
                .showValues("players")
                .showValues("likes")
                .showValues("names")
                .showValues("carts", AddWinsCart.CODEC, AddWinsCart::items)
                .start(0);
    }

    @AfterAll
    static void stop() {
        dashboard.close();
        cluster.close();
    }

    @AfterEach
    void closePage() {
        context.close();
        assertThat(faults).allMatch(fault -> fault.contains("404"));
    }

    @Test
    void counter_showsItsTotal_aboveItsVersions_andFollowsIt() {
        Counters.open(a, "likes").increment("post", 10, EVERYWHERE);
        Counters apart = Counters.open(c, "likes");
        concurrently(() -> Counters.open(a, "likes").increment("post", 5), () -> apart.increment("post", 7, ALONE));

        Page page = lookUp("likes", "post");

        assertThat(page.locator("#result code")).hasText("{\"count\":22}");
        assertVersions(page, "{\"count\":15}", "{\"count\":17}");
        assertThat(Counters.open(a, "likes").get("post")).isEqualTo(22);
        assertThat(Accessibility.seriousFaults(page)).isEmpty();
        Screenshots.screenshot(page, "result", "desktop");
        Counters.open(a, "likes").increment("post", -22);
        assertThat(page.locator("#result code")).hasText("{\"count\":0}");
    }

    @Test
    void incrementDuringADelete_isAllThatItsVersionShows() {
        Counters.open(a, "likes").increment("reset", 1_000, EVERYWHERE);
        Counters apart = Counters.open(c, "likes");
        concurrently(() -> Counters.open(a, "likes").delete("reset"), () -> apart.increment("reset", 7, ALONE));

        Page page = lookUp("likes", "reset");

        assertThat(page.locator("#result code")).hasText("{\"count\":7}");
        assertVersions(page, "deleted", "{\"count\":7}");
        assertThat(Counters.open(a, "likes").get("reset")).isEqualTo(7);
    }

    @Test
    void paidQuantity_isNotInTheVersionThatAddsToIt() {
        add(carts(a), "more", "lamp", EVERYWHERE);
        Store<AddWinsCart> apart = carts(c);
        concurrently(() -> carts(a).delete("more"), () -> add(apart, "more", "lamp", ALONE));

        Page page = lookUp("carts", "more");

        assertThat(page.locator("#result code")).hasText("{\"lamp\":1}");
        assertVersions(page, "deleted", "{\"lamp\":1}");
    }

    @Test
    void concurrentEdits_areMerged_andNoVersionShowsWhatWasOverwritten() {
        players(a).put("ada", new Player("old@example.org", 1, 0), EVERYWHERE);
        Records<Player> apart = players(c);
        concurrently(
                () -> players(a).update("ada", old -> new Player("new@example.org", old.level(), old.coins())),
                () -> apart.update("ada", old -> new Player(old.email(), 2, old.coins()), ALONE));

        Page page = lookUp("players", "ada");

        assertThat(page.locator("#result code")).hasText("{\"coins\":0,\"email\":\"new@example.org\",\"level\":2}");
        assertThat(served(page, "players", "ada")).doesNotContain("old@");
        assertThat(players(a).get("ada")).contains(new Player("new@example.org", 2, 0));
    }

    @Test
    void recordThatWasDeletedDuringAnEdit_isGone() {
        players(a).put("bob", new Player("bob@example.org", 1, 5), EVERYWHERE);
        Records<Player> apart = players(c);
        concurrently(
                () -> players(a).delete("bob"),
                () -> apart.update("bob", old -> new Player(old.email(), 2, old.coins()), ALONE));

        Page page = lookUp("players", "bob");

        assertThat(page.locator("#result")).hasText("A read finds nothing");
        assertThat(served(page, "players", "bob")).doesNotContain("bob@").doesNotContain("stays.");
        assertThat(players(a).get("bob")).isEmpty();
    }

    @ParameterizedTest(name = "the shopper goes on after the checkout: {0}")
    @ValueSource(booleans = {false, true})
    void paidItems_areInNoVersion(boolean goesOn) {
        String key = "cart-" + goesOn;
        add(carts(a), key, "lamp", EVERYWHERE);
        Store<AddWinsCart> apart = carts(c);
        Runnable checkOut = () -> {
            carts(a).delete(key, carts(a).get(key).context());
            if (goesOn) {
                add(carts(a), key, "pen");
            }
        };
        concurrently(checkOut, () -> add(apart, key, "book", ALONE));

        Page page = lookUp("carts", key);

        assertThat(page.locator("#result code")).hasText(goesOn ? "{\"book\":1,\"pen\":1}" : "{\"book\":1}");
        assertThat(served(page, "carts", key)).doesNotContain("lamp\"").doesNotContain("lamp\\\"");
        assertThat(carts(a).get(key).value().orElseThrow().items())
                .containsKey("book")
                .hasSize(goesOn ? 2 : 1);
    }

    @Test
    void claim_showsItsOwner_untilItIsReleasedOrExpires() {
        Claims names = Claims.open(a, "names");
        assertThat(names.claim("ada", "user-1")).isTrue();

        Page page = lookUp("names", "ada");

        Locator result = page.locator("#result code");
        assertThat(result).hasText("{\"owner\":\"user-1\",\"expiry\":null}");
        assertThat(names.owner("ada")).contains("user-1");
        names.release("ada", "user-1");
        assertThat(result).hasText("{\"free\":true}");
        assertThat(page.locator("#panel")).not().containsText("expires at");
        assertThat(names.claim("ada", "user-2", Option.expiresAfter(Duration.ofSeconds(3))))
                .isTrue();
        assertThat(result).containsText("user-2");
        assertThat(result).hasText("{\"free\":true}");
        assertThat(names.owner("ada")).isEmpty();
        assertThat(served(page, "names", "ada")).doesNotContain("user-");
    }

    @Test
    void result_isReadThroughTheMajority_whileTheKeysFirstReplicaIsIsolated() {
        try (LocalCluster own = DynamoNode.local(
                        3,
                        ApiClient.PATIENT
                                .with("transport.type", "grpc")
                                .with("transport.grpc.port", 0)
                                .with("storage.engine", "memory"));
                DynamoClient client = DynamoClient.connect(DynamoConfig.empty()
                        .with(
                                "client.seeds",
                                own.node("a")
                                        .admin()
                                        .members()
                                        .members()
                                        .getFirst()
                                        .address()));
                Dashboard viaClient = Dashboard.of(client).showValues("players").start(0)) {
            players(own.node("a")).put("ada", new Player("ada@example.org", 1, 0), EVERYWHERE);
            own.isolate(NodeInspector.of(own.node("a"))
                    .place("players", "ada")
                    .preferenceList()
                    .getFirst());

            Page page = TestBrowser.open(context, viaClient.port(), "/stores/players/#key=ada", new ArrayList<>());

            assertThat(page.locator("#result")).containsText("ada@");
        }
    }

    @Test
    void expiredRecord_leavesThePage() {
        players(a).put("eve", new Player("eve@example.org", 1, 5), EVERYWHERE);
        Page page = lookUp("players", "eve");
        assertThat(page.locator("#result code")).containsText("eve@");

        players(a).put("eve", new Player("eve@example.org", 2, 5), Option.expiresAfter(Duration.ofSeconds(2)));

        assertThat(page.locator("#result")).hasText("A read finds nothing");
        assertThat(players(a).get("eve")).isEmpty();
        page.reload();
        assertThat(page.locator("#said h2")).containsText("are responsible for eve");
        assertThat(served(page, "players", "eve")).doesNotContain("eve@");
    }

    /** Runs one action beside a and b, and the other on c, and waits until the nodes have exchanged their versions. */
    private static void concurrently(Runnable atA, Runnable atC) {
        cluster.isolate("c");
        atA.run();
        atC.run();
        cluster.heal();
        ApiClient.eventually()
                .until(() -> cluster.nodes().stream()
                        .flatMap(node -> node.status().getMembersList().stream())
                        .allMatch(member -> member.getHints() + member.getMissedWrites() == 0));
    }

    /** Versions of the same millisecond may be in either order. */
    private static void assertVersions(Page page, String... values) {
        ApiClient.eventually()
                .pollInSameThread()
                .untilAsserted(
                        () -> assertThat(page.locator(".about.live .value").allTextContents())
                                .containsExactlyInAnyOrder(values));
    }

    private Page lookUp(String store, String key) {
        return TestBrowser.open(context, dashboard.port(), "/stores/" + store + "/#key=" + key, faults);
    }

    /** Returns the page, and the responses that it can get about a key. */
    private static String served(Page page, String store, String key) {
        ApiClient api = new ApiClient(dashboard.port());
        return api.get("/stores/" + store + "/api/versions/" + key).response().body()
                + api.get("/stores/" + store + "/api/data/" + key).response().body()
                + page.textContent("main");
    }

    private static Records<Player> players(DynamoNode node) {
        return Records.open(node, "players", new Player("", 0, 0));
    }

    private static Store<AddWinsCart> carts(DynamoNode node) {
        return node.store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
    }

    private static void add(Store<AddWinsCart> carts, String key, String sku, Option... options) {
        carts.update(key, old -> Optional.of(old.orElse(AddWinsCart.EMPTY).add(sku, 1)), options);
    }
}
