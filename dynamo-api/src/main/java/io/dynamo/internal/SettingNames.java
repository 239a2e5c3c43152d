package io.dynamo.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the name of a setting that is spelled as in an environment variable, or as Spring allows: {@code readyTimeout},
 * {@code ready_timeout}, {@code READYTIMEOUT} and {@code READY_TIMEOUT} all stand for {@code ready-timeout}.
 */
public final class SettingNames {
    /** Stands for the name of a store or profile, which keeps its spelling. */
    private static final String CHOSEN = "NAME";

    private static final Map<String, Pattern> SPELLINGS = load();

    private SettingNames() {}

    /** Returns the name of the setting. An unknown name stays as it is, for the library to refuse. */
    public static String canonical(String given) {
        for (Map.Entry<String, Pattern> known : SPELLINGS.entrySet()) {
            Matcher match = known.getValue().matcher(given);
            if (match.matches()) {
                return match.groupCount() == 0 ? known.getKey() : known.getKey().replace(CHOSEN, match.group(1));
            }
        }
        return given;
    }

    /** Returns whether a name begins as that of some setting does, for example with {@code cluster.}. */
    public static boolean isInKnownSection(String name) {
        return SPELLINGS.keySet().stream()
                .anyMatch(known -> name.startsWith(known.substring(0, known.indexOf('.') + 1)));
    }

    private static Map<String, Pattern> load() {
        try (InputStream names = SettingNames.class.getResourceAsStream("settings.txt")) {
            return new String(names.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .collect(Collectors.toMap(name -> name, SettingNames::spellings));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A hyphen may also be a dot, because each underscore in an environment variable is read as one. */
    private static Pattern spellings(String name) {
        String regex = name.replace(".", "\\.").replace("-", "[-_.]?").replace(CHOSEN, "([^.]+)");
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }
}
