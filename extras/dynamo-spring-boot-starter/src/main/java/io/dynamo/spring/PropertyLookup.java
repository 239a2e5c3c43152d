package io.dynamo.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Reads properties by name from a source that may not list them, such as JNDI or a secret store. */
final class PropertyLookup {
    private static final Pattern HYPHEN = Pattern.compile("-([a-z])");

    /** Matches the part of a property's name that ends with a name which the user has chosen. */
    private static final Pattern CHOSEN = Pattern.compile("dynamo\\.(stores|transport\\.grpc\\.access)\\..+\\.|");

    /** Matches the library's lists. Only they are looked up by index, as each lookup may be a remote call. */
    private static final Pattern LIST = Pattern.compile(".*\\.(seeds|allowed.?[cC]lasses|read|write)");

    private PropertyLookup() {}

    /** Returns whether a source may have properties that it does not list. Spring's own lists are complete. */
    static boolean isNeeded(ConfigurationPropertySource source) {
        return source.getUnderlyingSource() instanceof PropertySource<?> raw
                && !(raw instanceof RandomValuePropertySource || raw instanceof SystemEnvironmentPropertySource)
                && !(raw instanceof EnumerablePropertySource
                        && raw.getClass().getName().startsWith("org.springframework."));
    }

    static boolean listsNoNames(ConfigurationPropertySource source) {
        return !(source.getUnderlyingSource() instanceof EnumerablePropertySource<?> listing)
                || listing.getPropertyNames().length == 0;
    }

    /** Returns the value of a property, or the elements of a list; empty if the source has neither. */
    static List<ConfigurationProperty> find(ConfigurationPropertySource source, String name) {
        if (!isNeeded(source) || !(source.getUnderlyingSource() instanceof PropertySource<?> raw)) {
            return List.of();
        }
        String chosen = CHOSEN.matcher(name).results().findFirst().orElseThrow().group();
        String rest = name.substring(chosen.length());
        String camelCase =
                HYPHEN.matcher(rest).replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
        return Stream.of(rest, camelCase, rest.replace('-', '_'))
                .distinct()
                .map(spelling -> valueOrElements(raw, chosen + spelling))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private static List<ConfigurationProperty> valueOrElements(PropertySource<?> source, String name) {
        List<ConfigurationProperty> found = new ArrayList<>();
        if (!add(source, name, found) && LIST.matcher(name).matches()) {
            int index = 0;
            while (add(source, name + "[" + index + "]", found) || add(source, name + "." + index, found)) {
                index++;
            }
        }
        return found;
    }

    private static boolean add(PropertySource<?> source, String name, List<ConfigurationProperty> found) {
        Object value = source.getProperty(name);
        if (value == null) {
            return false;
        }
        Collection<?> elements = value instanceof Object[] array
                ? List.of(array)
                : value instanceof Collection<?> collection ? collection : List.of(value);
        for (Object element : elements.isEmpty() ? List.of("") : elements) {
            found.add(new ConfigurationProperty(
                    ConfigurationPropertyName.adapt(name, '.'), element, PropertySourceOrigin.get(source, name)));
        }
        return true;
    }
}
