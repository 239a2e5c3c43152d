package io.dynamo.examples.dashboard;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Saves screenshots to {@code target/screenshots}. */
final class Screenshots {

    private static final Path SCREENSHOTS = Path.of("target", "screenshots");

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
        page.screenshot(new Page.ScreenshotOptions()
                .setPath(SCREENSHOTS.resolve(name + "-" + step + ".png"))
                .setFullPage(name.contains("390")));
    }
}
