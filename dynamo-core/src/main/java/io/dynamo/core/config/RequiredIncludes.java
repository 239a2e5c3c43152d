package io.dynamo.core.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.net.URL;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refuses an include that cannot be read. By default HOCON skips it, which could silently drop the storage
 * settings or the permissions.
 *
 * @param standard the parser's own includer; null until the parser passes it to {@link #withFallback}
 */
record RequiredIncludes(@Nullable ConfigIncluder standard)
        implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderClasspath, ConfigIncluderURL {

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
        return new RequiredIncludes(fallback);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
        return require(
                context,
                name,
                options -> Objects.requireNonNull(standard).include(context.setParseOptions(options), name));
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
        return require(
                context,
                file.getPath(),
                options -> ConfigFactory.parseFileAnySyntax(file.getAbsoluteFile(), options)
                        .root());
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
        return include(context, url.toString());
    }

    @Override
    public ConfigObject includeResources(ConfigIncludeContext context, String name) {
        return require(
                context,
                name,
                options -> ConfigFactory.parseResourcesAnySyntax(name, options).root());
    }

    private static ConfigObject require(
            ConfigIncludeContext context, String name, Function<ConfigParseOptions, ConfigObject> parser) {
        try {
            return parser.apply(context.parseOptions().setAllowMissing(false));
        } catch (ConfigException.IO e) {
            // Change the type: the parser ignores an IO exception while it tries file extensions for an outer include.
            throw new ConfigException.Generic(
                    "include \"" + name + "\" cannot be read: correct the name, or remove the include ("
                            + e.getMessage() + ")",
                    e);
        }
    }
}
