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

    /** Matches the testkit's system properties after their prefix {@code dynamo.}. They are not settings. */
    public static final String TEST_PROPERTY_REGEX = "(seed|docs\\.write|test\\..*)";

    /** Matches {@code NAME=VALUE} of the variables that Kubernetes sets for each Service, also for one named dynamo. */
    private static final Pattern KUBERNETES_VARIABLE =
            Pattern.compile("\\w+_(SERVICE_HOST|SERVICE_PORT\\w*|PORT_\\d+_\\w+)=.*|\\w+_PORT=\\w+://.*");

    /** The placeholder in a setting's name for the name of a store or client, which keeps its spelling. */
    private static final String NAME_PLACEHOLDER = "NAME";

    /** Maps the documented name of each setting to a pattern that matches all its spellings. */
    private static final Map<String, Pattern> SPELLINGS = SettingDeclaration.builtIn().stream()
            .map(setting -> setting.name().replace(".INDEX", ""))
            .collect(Collectors.toMap(name -> name, SettingNames::spellings));

    private SettingNames() {}

    /** Returns the documented spelling of a setting. An unknown name is returned unchanged, and is refused later. */
    public static String canonical(String given) {
        for (Map.Entry<String, Pattern> known : SPELLINGS.entrySet()) {
            Matcher match = known.getValue().matcher(given);
            if (match.matches()) {
                return match.groupCount() == 0
                        ? known.getKey()
                        : known.getKey().replace(NAME_PLACEHOLDER, match.group(1));
            }
        }
        return given;
    }

    /** Converts a variable's name to a setting's name, which may be unknown; empty if the variable is not Dynamo's. */
    public static Optional<String> ofVariable(String variable, String value) {
        if (!variable.startsWith(VARIABLE_PREFIX) || isKubernetesVariable(variable, value)) {
            return Optional.empty();
        }
        String name = variable.substring(VARIABLE_PREFIX.length()).toLowerCase(Locale.ROOT);
        return Optional.of(canonical(name.replace("__", "-").replace('_', '.')));
    }

    /** Returns whether Kubernetes has set an environment variable for a Service. */
    public static boolean isKubernetesVariable(String variable, String value) {
        return KUBERNETES_VARIABLE.matcher(variable + "=" + value).matches();
    }

    /** Returns whether a name is that of a setting. */
    public static boolean isKnown(String name) {
        return SPELLINGS.values().stream().anyMatch(known -> known.matcher(name).matches());
    }

    /** Matches all spellings of a name. A dot may replace a hyphen, because a variable's underscores become dots. */
    private static Pattern spellings(String name) {
        String regex = name.replace(".", "\\.").replace("-", "[-_.]?").replace(NAME_PLACEHOLDER, "([^.]+)");
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }
}
