package io.dynamo.examples.dashboard;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Saves screenshots to {@code target/screenshots}. They assert nothing and are slow, so only the nightly tier takes
 * them.
 */
final class Screenshots {

    private static final Path SCREENSHOTS = Path.of("target", "screenshots");

    private static final boolean IS_ON = "nightly".equals(System.getProperty("test.tier"));

    private Screenshots() {}

    static void inBothSchemes(Page page, String name) {
        for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
            page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
            screenshot(page, name, scheme);
        }
    }

    static void screenshot(Page page, String name, ColorScheme scheme) {
        screenshot(page, name, scheme.name().toLowerCase(Locale.ROOT));
    }

    static void screenshot(Page page, String name, String step) {
        if (IS_ON) {
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(SCREENSHOTS.resolve(name + "-" + step + ".png"))
                    .setFullPage(name.contains("390")));
        }
    }
}
