package io.dynamo.internal;

import io.dynamo.spi.SettingDeclaration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the name of a setting that is spelled as in an environment variable, or as Spring allows: {@code readyTimeout},
 * {@code ready_timeout}, {@code READYTIMEOUT} and {@code READY_TIMEOUT} all stand for {@code ready-timeout}.
 */
public final class SettingNames {
    /** The prefix of environment variables that are settings. */
    public static final String VARIABLE_PREFIX = "DYNAMO_";

    /** Matches the system properties of the testkit, without {@code dynamo.}. An application's tests may set them. */
    public static final String OF_TESTS = "(seed|docs\\.write|test\\..*)";

    /** Matches {@code NAME=VALUE} of the variables that Kubernetes sets for each Service, also for one named dynamo. */
    private static final Pattern OF_A_SERVICE =
            Pattern.compile("\\w+_(SERVICE_HOST|SERVICE_PORT\\w*|PORT_\\d+_\\w+)=.*|\\w+_PORT=\\w+://.*");

    /** Stands for the name of a store or client, which keeps its spelling. */
    private static final String CHOSEN = "NAME";

    private static final Map<String, Pattern> SPELLINGS = SettingDeclaration.builtIn().stream()
            .map(setting -> setting.name().replace(".INDEX", ""))
            .collect(Collectors.toMap(name -> name, SettingNames::spellings));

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

    /** Returns the setting that an environment variable names, known or not; empty if the variable is another program's. */
    public static Optional<String> ofVariable(String variable, String value) {
        if (!variable.startsWith(VARIABLE_PREFIX) || isOfAService(variable, value)) {
            return Optional.empty();
        }
        String name = variable.substring(VARIABLE_PREFIX.length()).toLowerCase(Locale.ROOT);
        return Optional.of(canonical(name.replace("__", "-").replace('_', '.')));
    }

    /** Returns whether Kubernetes has set an environment variable for a Service. */
    public static boolean isOfAService(String variable, String value) {
        return OF_A_SERVICE.matcher(variable + "=" + value).matches();
    }

    /** Returns whether a name is that of a setting. */
    public static boolean isKnown(String name) {
        return SPELLINGS.values().stream().anyMatch(known -> known.matcher(name).matches());
    }

    /** A hyphen may also be a dot, because each underscore in an environment variable is read as one. */
    private static Pattern spellings(String name) {
        String regex = name.replace(".", "\\.").replace("-", "[-_.]?").replace(CHOSEN, "([^.]+)");
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }
}
