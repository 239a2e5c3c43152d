package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.testsupport.ChildProcess;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds the static site, which compares each recorded story with the live one. */
@Tag("nightly")
class StaticSiteIT extends PageFixture {

    private static final String BASE = "/owner/repository/";

    @Test
    @Timeout(900)
    void stories_playFromStaticFiles_withTheLiveCaptions(@TempDir Path site) {
        List<String> command =
                List.of("node", Path.of("tools", "site.mjs").toAbsolutePath().toString(), site.toString());
        try (ChildProcess build = new ChildProcess(site, command)) {
            assertThat(build.exitCode(Duration.ofMinutes(12))).as(build::output).isZero();
            assertThat(build.output().lines().filter(line -> line.contains("the same as live")))
                    .hasSize(12);
        }

        try (BrowserContext context = browser.context(1280, 720, ColorScheme.LIGHT, ReducedMotion.NO_PREFERENCE)) {
            context.route("**/*", route -> {
                String file = URI.create(route.request().url()).getPath().substring(BASE.length());
                route.fulfill(new Route.FulfillOptions().setPath(site.resolve(file.isEmpty() ? "index.html" : file)));
            });
            Page page = TestBrowser.open(context, server.port(), BASE + "#story=versions&step=2", faults);
            assertThat(page.locator("#dots li.done")).hasCount(2);

            TestBrowser.next(page);

            assertThat(page.locator("#caption h2")).hasText("v3 and v4 are concurrent");
            assertThat(page.locator(".recording")).containsText("This is a recording.");
            assertThat(page.locator(".recording code"))
                    .containsText("java -jar examples/dashboard/target/dashboard.jar");
            assertThat(page.locator("#merge")).hasAttribute("inert", "");
            Accessibility.assertSuitsASmallDarkScreen(page);
        }
        assertThat(faults).isEmpty();
    }
}
