package io.dynamo.examples.dashboard;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Opens a page in the user's browser. */
final class Browser {

    private Browser() {}

    /** Prints a warning if there is no browser. */
    static void open(String address) {
        String system = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        List<String> command = system.contains("win")
                ? List.of("rundll32", "url.dll,FileProtocolHandler", address)
                : List.of(system.contains("mac") ? "open" : "xdg-open", address);
        try {
            new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            System.err.println("No browser could be opened: " + e.getMessage());
        }
    }
}
