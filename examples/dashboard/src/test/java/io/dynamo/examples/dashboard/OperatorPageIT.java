package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.dashboard.Dashboard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what the operator's pages say about their token, and about members that are down. */
@Tag("nightly")
class OperatorPageIT extends PageFixture {

    private static final String TOKEN = "a-token-of-the-test";

    private final BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE);

    @AfterEach
    void closePages() {
        context.close();
    }

    @ParameterizedTest
    @CsvSource({"/, #stores, notes", "/stores/notes/#key=ada, #panel, sesame"})
    void tokenInTheAddress_logsIn_untilItIsChanged(String path, String part, String text) {
        try (DynamoNode node = DynamoNode.open(ApiClient.PATIENT)) {
            node.store("notes", Codec.utf8(), Reconciler.siblings()).put("ada", "sesame");
            Page page = context.newPage();
            page.onPageError(faults::add);
            int port;
            try (Dashboard dashboard =
                    Dashboard.of(node).showValues("notes").token(TOKEN).start(0)) {
                port = dashboard.port();
                page.navigate("http://op:" + TOKEN + "@127.0.0.1:" + port + path);

                assertThat(page.locator(part)).containsText(text);
            }
            try (Dashboard _ =
                    Dashboard.of(node).showValues("notes").token(TOKEN + "-2").start(port)) {
                assertThat(page.locator("#health")).containsText("refused the token");
                assertThat(page.locator("body")).not().containsText(text);
            }
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void membersThatAreDown_haveOneName_noMadeUpAddress_andNoReadIsPromised() {
        try (LocalCluster cluster = DynamoNode.local(3, DynamoConfig.empty().with("cluster.partitions", 4));
                Dashboard dashboard = Dashboard.start(cluster.node("a"), 0)) {
            cluster.node("a").store("notes", Codec.utf8(), Reconciler.siblings());
            cluster.kill("c");
            Page page = TestBrowser.open(context, dashboard.port(), faults);
            assertThat(page.locator("#findings")).containsText("c is down");
            assertThat(page.locator("#findings")).not().containsText("127.0.0.1");

            cluster.kill("b");
            page.click("#closer a");

            assertThat(page.locator("#health")).containsText("b and c are down");
            assertThat(page.locator("#consequence")).containsText("Reads fail until 2 nodes are up");
            assertThat(page.locator("#result")).containsText("A read fails");
        }
    }
}
