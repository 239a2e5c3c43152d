package io.dynamo.examples.cart;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.ColorScheme;
import io.dynamo.api.DynamoConfig;
import io.dynamo.testkit.ContinuousIntegration;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Runs the service with three nodes, and a browser whose errors it records. */
abstract class ShopInBrowser {

    private static final double TIMEOUT_MILLIS = 30_000;

    static LocalNodes nodes;
    static CartServer server;
    private static Playwright playwright;
    private static Browser browser;

    final List<String> faults = new ArrayList<>();

    @BeforeAll
    static void openBrowser() {
        Path chromium = require("chromium");
        Path node = require("node");
        nodes = LocalNodes.open(DynamoConfig.empty());
        server = CartServer.start(nodes, Duration.ofSeconds(10), "127.0.0.1", 0);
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

    /** The same places as in {@code .ci/setup}. */
    private static Path require(String command) {
        for (String directory : System.getenv("PATH").split(File.pathSeparator)) {
            Path found = Path.of(directory, command);
            if (Files.isExecutable(found)) {
                return found;
            }
        }
        return ContinuousIntegration.skip(
                "a test of the page needs " + command + " on the PATH; .ci/setup installs it");
    }

    @AfterEach
    void startStoppedNodes() {
        nodes.ids().forEach(nodes::start);
    }

    @AfterAll
    static void closeBrowser() {
        if (playwright != null) {
            playwright.close();
        }
        if (server != null) {
            server.close();
            nodes.close();
        }
    }

    static void assertShows(Page page, String node, String... skus) {
        assertThat(page.locator("#merged-title")).hasText("The cart, live from node " + node);
        assertThat(page.locator("#merged-items .sku")).hasText(skus);
    }

    BrowserContext context(int width, int height, ColorScheme scheme) {
        BrowserContext context = browser.newContext(new Browser.NewContextOptions()
                .setViewportSize(width, height)
                .setColorScheme(scheme)
                .setReducedMotion(com.microsoft.playwright.options.ReducedMotion.REDUCE));
        context.setDefaultTimeout(TIMEOUT_MILLIS);
        return context;
    }

    Page open(BrowserContext context, String path) {
        return open(context, server.port(), path);
    }

    Page open(BrowserContext context, int port, String path) {
        com.microsoft.playwright.assertions.PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
        String origin = "http://127.0.0.1:" + port;
        Page page = context.newPage();
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") || message.type().equals("warning")) {
                faults.add("console: " + message.text());
            }
        });
        page.onPageError(error -> faults.add("page error: " + error));
        page.onRequestFailed(request -> {
            boolean isClosedStream = request.resourceType().equals("eventsource")
                    && request.failure().equals("net::ERR_ABORTED");
            if (!isClosedStream) {
                faults.add("failed: " + request.url() + " " + request.failure());
            }
        });
        page.onRequest(request -> {
            if (!request.url().startsWith(origin) && !request.url().startsWith("data:")) {
                faults.add("request to elsewhere: " + request.url());
            }
        });
        page.onResponse(response -> {
            if (response.status() >= 400) {
                faults.add(response.status() + ": " + response.url());
            }
        });
        page.navigate(origin + path);
        page.waitForSelector("body[data-ready]");
        return page;
    }
}
