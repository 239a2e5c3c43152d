package io.dynamo.examples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ScreenshotAnimations;
import io.dynamo.testsupport.ContinuousIntegration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Runs a browser, and fails a test on a script error or an unexpected response. */
abstract class ShopInBrowser {

    private static final double TIMEOUT_MILLIS = 30_000;

    private static Playwright playwright;
    private static Browser browser;

    private final List<String> faults = new ArrayList<>();

    @BeforeAll
    static void openBrowser() {
        Path chromium = ContinuousIntegration.require("chromium");
        Path node = ContinuousIntegration.require("node");
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
        playwright = Playwright.create(new Playwright.CreateOptions()
                .setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1", "PLAYWRIGHT_NODEJS_PATH", node.toString())));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(chromium)
                        .setArgs(List.of(
                                "--no-sandbox",
                                "--disable-gpu",
                                "--disable-quic",
                                "--no-first-run",
                                "--disable-background-networking",
                                "--disable-component-update",
                                "--disable-sync")));
    }

    @AfterEach
    void assertNoFaults() {
        browser.contexts().forEach(BrowserContext::close);
        assertThat(faults).isEmpty();
    }

    @AfterAll
    static void closeBrowser() {
        if (playwright != null) {
            playwright.close();
        }
    }

    Page open(Shop shop) {
        return open(shop, browser.newContext(new Browser.NewContextOptions().setViewportSize(1280, 720)));
    }

    Page open(Shop shop, BrowserContext context) {
        String origin = "http://127.0.0.1:" + shop.port();
        Page page = context.newPage();
        page.onPageError(faults::add);
        page.onRequest(request -> {
            if (!request.url().startsWith(origin)) {
                faults.add("request to another host: " + request.url());
            }
        });
        page.onResponse(response -> {
            if (response.status() >= 400 && response.status() != 503) {
                faults.add(response.status() + ": " + response.url());
            }
        });
        page.navigate(origin);
        return page;
    }

    /** Saves the page as on a phone, a tablet and a laptop in {@code target/screenshots}, and checks that it fits their width. */
    static void screenshot(Page page, String name) {
        for (int width : List.of(375, 1024, 1280)) {
            boolean isPhone = width == 375;
            page.setViewportSize(width, 720);
            page.emulateMedia(
                    new Page.EmulateMediaOptions().setColorScheme(isPhone ? ColorScheme.DARK : ColorScheme.LIGHT));
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(Path.of("target", "screenshots", name + "-" + width + ".png"))
                    .setAnimations(ScreenshotAnimations.DISABLED)
                    .setFullPage(isPhone));
            assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(width);
            assertThat(page.locator(".shopper").evaluateAll("all => all.map(e => e.scrollWidth - e.clientWidth)"))
                    .as("pixels beside each card, at %d", width)
                    .isEqualTo(List.of(0, 0));
        }
    }
}
