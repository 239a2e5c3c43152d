package io.dynamo.examples.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Properties;

/** Checks that a page works with a keyboard, a screen reader, high contrast and a small screen. */
final class Accessibility {

    private static final String AXE = axe();
    private static final String SERIOUS_FAULTS = """
        axe.run().then(({ violations }) => violations
          .filter(({ impact }) => impact === "serious" || impact === "critical")
          .flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`)))
        """;

    /** Measures with zero-width text, so that the result does not depend on the machine's fonts. */
    private static final String SMALL_TARGETS = """
        [...document.querySelectorAll('button, input, select')].filter(e => {
          e.style.letterSpacing = '-1em';
          const r = (e.type === 'checkbox' ? e.closest('label') : e).getBoundingClientRect();
          e.style.letterSpacing = '';
          return r.height > 0 && (r.width < 24 || r.height < 24);
        }).map(e => e.outerHTML)""";

    /**
     * A resized window is redrawn some frames later. {@code waitForFunction} cannot wait for that: it calls {@code
     * eval} in each frame, which the page's content security policy forbids.
     */
    private static final String OVERHANG = """
        async () => {
          const overhang = () => Math.max(0, document.documentElement.scrollWidth - innerWidth);
          for (let frame = 0; frame < 60 && overhang() > 0; frame++) await new Promise(requestAnimationFrame);
          return overhang();
        }
        """;

    private static final String OVERLAPS = """
        async ([one, others]) => {
          const overlaps = () => [...document.querySelectorAll(others)].filter(other => {
            const [a, b] = [document.querySelector(one), other].map(e => e.getBoundingClientRect());
            return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
          }).map(e => e.textContent);
          for (let frame = 0; frame < 2 || (frame < 60 && overlaps().length); frame++) await new Promise(requestAnimationFrame);
          return overlaps();
        }
        """;

    private Accessibility() {}

    /** Checks that the element {@code one} overlaps none of the {@code others}. Both are CSS selectors. */
    static void assertApart(Page page, String one, String others) {
        assertThat((List<?>) page.evaluate(OVERLAPS, List.of(one, others)))
                .as("covered by %s at %d pixels", one, page.viewportSize().width)
                .isEmpty();
    }

    static List<?> seriousFaults(Page page) {
        page.evaluate(AXE);
        return (List<?>) page.evaluate(SERIOUS_FAULTS);
    }

    private static String axe() {
        Properties about = new Properties();
        try (InputStream pom = resource("/META-INF/maven/org.webjars.npm/axe-core/pom.properties")) {
            about.load(pom);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String version = about.getProperty("version");
        try (InputStream script = resource("/META-INF/resources/webjars/axe-core/" + version + "/axe.min.js")) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static InputStream resource(String name) {
        return Objects.requireNonNull(Accessibility.class.getResourceAsStream(name), name);
    }

    /** Checks the current page again on a phone in dark mode. */
    static void assertSuitsASmallDarkScreen(Page page) {
        page.setViewportSize(390, 844);
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
        assertFits(page);
        assertThat(seriousFaults(page)).isEmpty();
    }

    /** Checks that nothing overflows the window, and that every control is big enough to hit. */
    static void assertFits(Page page) {
        assertThat(page.evaluate(OVERHANG)).as("pixels beside the window").isEqualTo(0);
        assertThat((List<?>) page.evaluate(SMALL_TARGETS))
                .as("targets below 24 px")
                .isEmpty();
    }
}
