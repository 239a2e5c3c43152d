package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.dynamo.examples.dashboard.TestBrowser.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the page for users with a keyboard, a screen reader, a small screen, slow clicks or reduced motion. */
@Tag("nightly")
class AccessiblePageIT extends PageFixture {

    static Stream<ColorScheme> schemes() {
        return Stream.of(ColorScheme.LIGHT, ColorScheme.DARK);
    }

    @ParameterizedTest
    @MethodSource("schemes")
    void everyPanel_isAccessible(ColorScheme scheme) {
        try (BrowserContext context = browser.context(1280, 800, scheme, ReducedMotion.REDUCE)) {
            Page page = open(context);
            assertThat(Accessibility.seriousFaults(page)).as("start").isEmpty();
            TestBrowser.chooseStory(page, "split");
            for (int step = 0; step < 3; step++) {
                next(page);
            }
            for (String tab : List.of("tour", "versions", "hints", "trees", "gossip", "quorum", "log")) {
                page.click("#tab-" + tab);
                assertThat(Accessibility.seriousFaults(page)).as(tab).isEmpty();
            }
        }
        assertThat(faults).isEmpty();
    }

    /** Tests the check itself, under the page's content security policy, which forbids {@code eval}. */
    @Test
    void widthCheck_waitsForTheRedraw_andDetectsOverflow() {
        try (BrowserContext context = browser.context(390, 844, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.evaluate("""
                let looks = 0;
                Object.defineProperty(document.documentElement, "scrollWidth",
                  { get: () => ++looks <= 3 ? 500 : 390, configurable: true }) && null
                """);
            Accessibility.assertFits(page);
            page.evaluate("delete document.documentElement.scrollWidth; document.body.style.minWidth = '500px'");
            assertThatThrownBy(() -> Accessibility.assertFits(page)).hasMessageContaining("pixels beside the window");
        }
        assertThat(faults).isEmpty();
    }

    /** The page is redrawn between press and release. */
    @Test
    void slowClick_whileTheClusterChanges_stillCounts() {
        ApiClient api = new ApiClient(server.port());
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.click("#tab-quorum");
            press(page, "[aria-label^='R 1, W 2']");
            api.post("/api/nodes/D/kill", "");
            assertThat(page.locator("#health")).hasText("D is down");
            page.mouse().up();
            assertThat(page.locator("[data-name=r] output:not(.pending)")).hasText("1");
            press(page, ".link .hit >> nth=0");
            api.post("/api/nodes/D/revive", "");
            assertThat(page.locator("#health")).hasText("All 5 nodes are up");
            page.mouse().up();
            assertThat(page.locator("#health")).hasText("1 link is cut");
        }
        assertThat(faults).isEmpty();
    }

    private static void press(Page page, String target) {
        page.hover(target);
        page.mouse().down();
    }

    @Test
    void logSearch_whileLinesArrive_keepsTheCaret() {
        ApiClient api = new ApiClient(server.port());
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.click("#tab-log");
            page.click("#panel input[type=search]");
            page.keyboard().type("D is ");
            api.post("/api/nodes/D/kill", "");
            assertThat(page.locator("#health")).hasText("D is down");
            page.keyboard().type("down");
            assertThat(page.locator("#panel input[type=search]")).hasValue("D is down");
            page.click("#panel >> text=Requests");
            assertThat(page.locator("#panel >> text=Requests")).isFocused();
            assertThat(page.locator("#panel .log")).hasText("No line matches.");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void keyboardAlone_putsKillsAndRevives() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            tabTo(page, "key");
            page.keyboard().press("Control+A");
            page.keyboard().type("typed");
            page.keyboard().press("Enter");
            assertThat(page.locator("#said h2")).hasText(Pattern.compile("v1 is stored on .*"));
            tabTo(page, "Kill A");
            page.keyboard().press("Enter");
            assertThat(page.locator("#health")).containsText("A is down");
            tabTo(page, "Restart A");
            page.keyboard().press("Enter");
            assertThat(page.locator("#health")).hasText("All 5 nodes are up");
            tabTo(page, "tab-versions");
            page.keyboard().press("ArrowRight");
            assertThat(page.locator("#tab-hints")).isFocused();
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void keyboardAlone_mergesAndCutsALinkInTheMenuOfANode() {
        ApiClient api = new ApiClient(server.port());
        api.put("/api/data/cart_42", "{\"value\": \"one\"}");
        api.put("/api/data/cart_42", "{\"value\": \"another\"}");
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            tabTo(page, "merge");
            page.keyboard().press("Enter");
            assertThat(page.locator("#panel .version.live")).hasCount(1);
            tabTo(page, "Node A, up");
            page.keyboard().press("Enter");
            tabTo(page, "Link to C");
            page.keyboard().press("Enter");
            assertThat(page.locator("[aria-label='Link to C'][aria-pressed=false]"))
                    .isFocused();
            page.keyboard().press("Escape");
            assertThat(page.locator("#menu")).isHidden();
            assertThat(page.locator(".disc >> text=A")).isFocused();
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void keyboardAlone_playsAStory() {
        try (BrowserContext context = browser.context(390, 844, ColorScheme.DARK, ReducedMotion.REDUCE)) {
            Page page = open(context);
            tabTo(page, "next");
            for (int done = 1; done <= 4; done++) {
                page.keyboard().press("Enter");
                assertThat(page.locator("#dots li.done")).hasCount(done);
            }
            page.keyboard().press("Enter");
            assertThat(page.locator("#tour option:checked")).hasText("4. Conflicts and vector clocks");
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void reducedMotion_nothingMoves() {
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            page.fill("#key", "still");
            page.click("#put");
            assertThat(page.locator("#said h2")).hasText(Pattern.compile("v1 is stored on .*"));
            assertThat(page.evaluate("document.getAnimations().length")).isEqualTo(0);
        }
        assertThat(faults).isEmpty();
    }

    /** Tabs to the element with this id, or whose label starts with this name. */
    private static void tabTo(Page page, String name) {
        for (int i = 0; i < 80; i++) {
            page.keyboard().press("Tab");
            Locator focused = page.locator(":focus");
            if (focused.count() == 1
                    && (name.equals(focused.getAttribute("id"))
                            || Objects.requireNonNullElse(focused.getAttribute("aria-label"), "")
                                    .startsWith(name))) {
                return;
            }
        }
        fail(name + " cannot be reached with the keyboard");
    }
}
