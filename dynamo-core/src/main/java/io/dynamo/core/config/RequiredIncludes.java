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
 * Refuses an include that cannot be read. HOCON would skip it, and with it perhaps the storage or the permissions.
 *
 * @param standard the parser's own includer, which it supplies before the first include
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
            // An enclosing include without an extension would swallow an IO exception, and try the next extension.
            throw new ConfigException.Generic(
                    "include \"" + name + "\" cannot be read: correct the name, or remove the include ("
                            + e.getMessage() + ")",
                    e);
        }
    }
}
