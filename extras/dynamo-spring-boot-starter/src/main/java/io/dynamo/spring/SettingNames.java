package io.dynamo.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.core.io.ClassPathResource;

/**
 * Finds the library's name for a property that is spelled in one of Spring's relaxed forms: {@code readyTimeout},
 * {@code ready_timeout}, {@code READYTIMEOUT} and {@code READY_TIMEOUT} all stand for {@code ready-timeout}.
 */
final class SettingNames {
    /** Stands for the name of a store or profile, which keeps its spelling. */
    private static final String CHOSEN = "NAME";

    private static final Map<String, Pattern> SPELLINGS = load();

    private SettingNames() {}

    /** Returns the name of the setting. An unknown name stays as it is, for the library to refuse. */
    static String canonical(String given) {
        for (Map.Entry<String, Pattern> known : SPELLINGS.entrySet()) {
            Matcher match = known.getValue().matcher(given);
            if (match.matches()) {
                return match.groupCount() == 0 ? known.getKey() : known.getKey().replace(CHOSEN, match.group(1));
            }
        }
        return given;
    }

    /** Returns whether a name begins as that of some setting does, for example with {@code cluster.}. */
    static boolean isInKnownSection(String name) {
        return SPELLINGS.keySet().stream()
                .anyMatch(known -> name.startsWith(known.substring(0, known.indexOf('.') + 1)));
    }

    private static Map<String, Pattern> load() {
        try {
            return new ClassPathResource("settings.txt", SettingNames.class)
                    .getContentAsString(StandardCharsets.UTF_8)
                    .lines()
                    .collect(Collectors.toMap(name -> name, SettingNames::spellings));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A hyphen may also be a dot, because Spring reads each underscore in an environment variable as one. */
    private static Pattern spellings(String name) {
        String regex = name.replace(".", "\\.").replace("-", "[-_.]?").replace(CHOSEN, "([^.]+)");
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }
}
