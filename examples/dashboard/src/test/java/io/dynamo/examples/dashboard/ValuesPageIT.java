package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.dashboard.Dashboard;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the demo and the operator's dashboard show values exactly, whole, and only while they exist. */
@Tag("nightly")
class ValuesPageIT extends PageFixture {

    private static final String HIDDEN_PIXELS_OF_GRAPH =
            "[...document.querySelectorAll('.graph-scroll')].map(e => e.scrollHeight - e.clientHeight)[0]";

    private static DynamoNode node;
    private static Store<String> notes;
    private static Dashboard dashboard;

    @BeforeAll
    static void startDashboard() {
        node = DynamoNode.open(DynamoConfig.empty().with("node.id", "a").with("request.timeout", "10s"));
        notes = node.store("notes", Codec.utf8(), Reconciler.siblings());
        dashboard = Dashboard.of(node).showValues("notes").start(0);
    }

    @AfterAll
    static void stopDashboard() {
        dashboard.close();
        node.close();
    }

    @Test
    void typedValues_areStoredShownAndMerged_withTheirDigits() {
        String one = "{\"id\":9007199254740993, \"price\":1.10,\"2\":1e400}";
        String other = "{\"id\":9007199254740992,\"price\":1.10}";
        try (BrowserContext context = context()) {
            Page page = open(context);
            page.fill("#key", "digits");
            page.fill("#value", one);
            page.click("#put");
            assertThat(page.locator(".about.live .value")).hasText(one);
            assertThat(page.locator("#said h2")).containsText("v1 is stored");
            page.selectOption("#after", "");
            page.fill("#value", other);
            page.click("#put");
            assertThat(page.locator("#said h2")).containsText("v2 is stored");
            page.click("#get");
            assertThat(page.locator("#said code")).hasText(new String[] {one, other});
            screenshots(page, "digits");

            String merged = "{\"id\":9007199254740993,\"price\":1.10,\"2\":1e400}";
            assertThat(page.locator("#merged")).hasValue(merged);
            page.click("#merge");
            assertThat(page.locator(".about.live .value")).hasText(new String[] {merged});
            assertThat(new ApiClient(server.port()).get("/api/data/digits").text("/siblings/0/text"))
                    .isEqualTo(merged);
            page.click("#tab-code");
            assertThat(page.locator("#panel")).containsText("{\"value\":" + merged);
            assertThat(page.locator("#panel")).containsText(merged.replace("\"", "\\\""));
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void longValue_isReadAndCopiedWhole_andLeavesThePageWithItsDelete() {
        String value = "{\n  \"note\": \"" + "sesame  ".repeat(140) + "\",\n  \"id\": 9007199254740993\n}";
        try (BrowserContext context = context()) {
            context.grantPermissions(List.of("clipboard-read", "clipboard-write"));
            Page page = lookUp(context, "long");
            Context written = notes.put("long", value, Context.none()).context();
            page.click(".about.live button.value");
            assertThat(page.textContent("#whole-value pre")).isEqualTo(value);
            page.click("#whole-value >> text=Copy");
            assertThat(page.locator("#whole-value")).containsText("Copied");
            assertThat(page.evaluate("navigator.clipboard.readText()")).isEqualTo(value);
            assertThat(Accessibility.seriousFaults(page)).isEmpty();
            screenshots(page, "whole-value");
            page.click("#whole-value >> text=Close");
            page.click("#get");
            assertThat(page.locator("#said code")).containsText("sesame");
            screenshots(page, "long-value");
            page.dblclick("#said >> text=Show all", new Page.DblclickOptions().setDelay(100));
            assertThat(page.locator("#whole-value")).isVisible();
            assertThat(page.textContent("#whole-value pre")).isEqualTo(value);

            notes.delete("long", written);

            assertThat(page.locator("#panel")).containsText("The key is deleted");
            assertThat(page.content()).doesNotContain("sesame");
            screenshots(page, "deleted");
        }
        assertThat(faults).allMatch(fault -> fault.contains("404"));
    }

    @Test
    void expiredKey_isMarked_andItsValueLeavesThePage() {
        try (BrowserContext context = context()) {
            Page page = lookUp(context, "code");
            notes.put("code", "sesame", Context.none(), Option.expiresAfter(Duration.ofSeconds(4)));
            assertThat(page.locator(".about.live .value")).hasText("sesame");
            assertThat(page.locator("#panel")).containsText("v1 expires at");

            assertThat(page.locator("#panel")).containsText("The key has expired");
            assertThat(page.content()).doesNotContain("sesame");
            page.click("#get");
            assertThat(page.locator("#said h2")).hasText("The read found nothing: the key has expired");
        }
        assertThat(faults).allMatch(fault -> fault.contains("404"));
    }

    @Test
    void siblingsOlderThanThePage_claimNoClock() {
        Context first = notes.put("old", "lamp", Context.none()).context();
        notes.put("old", "a pen, ".repeat(20), first);
        notes.put("old", "a book, ".repeat(20), first);
        try (BrowserContext context = context()) {
            Page page = lookUp(context, "old");
            assertThat(page.locator(".about .clock"))
                    .hasText(new String[] {"(a,2), clock unknown", "(a,3), clock unknown"});
            assertThat(page.locator("#panel")).not().containsText("has not seen");
            assertThat(page.locator(".about .opens-value")).hasCount(2);
            assertThat(page.evaluate(HIDDEN_PIXELS_OF_GRAPH)).isEqualTo(0);
            page.click("#get");
            assertThat(page.locator(".found .chip")).hasCount(2);
            assertThat(page.locator(".found .chip").last().boundingBox().x)
                    .as("the name of a long value starts its line")
                    .isEqualTo(page.locator(".found .chip").first().boundingBox().x);
            screenshots(page, "unknown-clocks");
        }
    }

    private static BrowserContext context() {
        return browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE);
    }

    private Page lookUp(BrowserContext context, String key) {
        return TestBrowser.open(context, dashboard.port(), "/stores/notes/#key=" + key, faults);
    }

    private static void screenshots(Page page, String name) {
        page.setViewportSize(375, 800);
        Screenshots.screenshot(page, name, "phone");
        page.setViewportSize(1280, 800);
        Screenshots.screenshot(page, name, "desktop");
    }
}
