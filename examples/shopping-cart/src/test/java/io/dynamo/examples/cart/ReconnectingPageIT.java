package io.dynamo.examples.cart;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page closes and reopens its stream of events, and misses nothing. */
@Tag("nightly")
class ReconnectingPageIT extends ShopInBrowser {

    @Test
    void liveCart_resumesAfterARestartOfItsNode_orOfTheServer() {
        try (BrowserContext context = context(1280, 800, ColorScheme.LIGHT)) {
            int port = server.port();
            Page page = open(context, "/?cart=resumes&node=c");
            assertShows(page, "c");
            nodes.stop("c");
            new RestClient(port).add("resumes", "b", "pen", 1);
            assertShows(page, "a", "pen");
            nodes.start("c");
            assertShows(page, "c", "pen");

            server.close();
            assertThat(page.locator("#merged-items")).hasText("the service does not answer");
            server = CartServer.start(nodes, Duration.ofSeconds(10), "127.0.0.1", port);
            new RestClient(port).add("resumes", "b", "book", 1);
            assertShows(page, "c", "book", "pen");
        }
    }

    @Test
    void moreWindowsThanABrowserHasConnections_allShowTheCart() {
        try (BrowserContext context = context(390, 844, ColorScheme.LIGHT)) {
            List<Page> pages =
                    Stream.generate(() -> open(context, "/?cart=many")).limit(7).toList();
            pages.get(6).locator("#shopper-1").getByLabel("Add pen").click();
            pages.forEach(page -> assertThat(page.locator("#merged-items")).containsText("pen"));
        }
    }

    @Test
    void hiddenTab_closesItsStream_andCatchesUpWhenShown() {
        try (BrowserContext context = context(1280, 800, ColorScheme.LIGHT)) {
            Page page = open(context, "/?cart=hidden");
            assertThat(page.locator("#merged-items")).hasText("empty");
            List<String> closed = new ArrayList<>();
            page.onRequestFailed(request -> closed.add(request.resourceType()));
            // A headless browser hides no tabs.
            String hide = "value => { Object.defineProperty(document, 'hidden', { value, configurable: true });"
                    + " document.dispatchEvent(new Event('visibilitychange')); }";
            page.evaluate(hide, true);
            page.waitForCondition(() -> closed.contains("eventsource"));
            new RestClient(server.port()).add("hidden", "b", "pen", 1);
            page.evaluate(hide, false);
            assertShows(page, "a", "pen");
        }
    }
}
