package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.testsupport.ContinuousIntegration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Drives the system's Chromium or Chrome. */
final class TestBrowser implements AutoCloseable {

    private static final double TIMEOUT_MILLIS = 40_000;

    private final Playwright playwright;
    private final Browser browser;

    private TestBrowser(Playwright playwright, Browser browser) {
        this.playwright = playwright;
        this.browser = browser;
    }

    static TestBrowser launch() {
        Path chromium = ContinuousIntegration.require("chromium", "chromium-browser", "google-chrome");
        Path node = ContinuousIntegration.require("node");
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
        Playwright playwright = Playwright.create(new Playwright.CreateOptions()
                .setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1", "PLAYWRIGHT_NODEJS_PATH", node.toString())));
        BrowserType.LaunchOptions options = new BrowserType.LaunchOptions()
                .setExecutablePath(chromium)
                .setArgs(List.of(
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-quic",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync"));
        return new TestBrowser(playwright, playwright.chromium().launch(options));
    }

    BrowserContext context(int width, int height, ColorScheme scheme, ReducedMotion motion) {
        BrowserContext context = browser.newContext(new Browser.NewContextOptions()
                .setViewportSize(width, height)
                .setColorScheme(scheme)
                .setReducedMotion(motion));
        context.setDefaultTimeout(TIMEOUT_MILLIS);
        return context;
    }

    /** Opens the page of a dashboard, and collects its errors in {@code faults}. */
    static Page open(BrowserContext context, int port, List<String> faults) {
        return open(context, port, "/", faults);
    }

    static Page open(BrowserContext context, int port, String path, List<String> faults) {
        String origin = "http://127.0.0.1:" + port;
        Page page = context.newPage();
        page.onConsoleMessage(message -> {
            // The browser warns about how axe-core reads colours.
            boolean isOfAxe = message.text().contains("getImageData");
            if (!isOfAxe && List.of("error", "warning").contains(message.type())) {
                faults.add("console: " + message.text() + ", at "
                        + message.location().replace(origin, ""));
            }
        });
        page.onPageError(error -> faults.add("page error: " + error));
        page.onDialog(dialog -> {
            faults.add("a script ran: " + dialog.message());
            dialog.dismiss();
        });
        page.onRequest(request -> {
            if (!request.url().startsWith(origin) && !request.url().startsWith("data:")) {
                faults.add("request to elsewhere: " + request.url());
            }
        });
        page.navigate(origin + path);
        page.waitForSelector("body[data-ready]");
        return page;
    }

    /** Chooses a story, and waits until the cluster is prepared for it. */
    static void chooseStory(Page page, String story) {
        page.selectOption("#tour", story);
        assertThat(page.locator("#caption")).hasAttribute("aria-busy", "false");
    }

    /** Clicks the story's button, and waits until the step is done. */
    static void next(Page page) {
        Locator done = page.locator("#dots li.done");
        int before = done.count();
        page.click("#next");
        assertThat(done).hasCount(before + 1);
    }

    @Override
    public void close() {
        playwright.close();
    }
}
