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
import com.typesafe.config.ConfigSyntax;
import io.dynamo.internal.TextFiles;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Parses the text of a configuration file, and reads what it includes with {@link TextFiles}. The parser's own includer
 * would replace invalid bytes and skip a missing file, which could silently drop the storage settings or permissions.
 *
 * @param name the file or URL, as messages show it; its extension selects the syntax
 * @param depth the number of includes that have led to this text
 */
record ConfigSource(String name, String text, int depth)
        implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderClasspath, ConfigIncluderURL {

    /** Reads what exists under a name. */
    private interface Finder {
        List<ConfigSource> find(String name) throws IOException;
    }

    private static final int DEPTH_MAX = 50;
    private static final String URL_REGEX = "(file|https?|ftp|jar):.*";
    private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");

    static ConfigSource read(Path file) throws IOException {
        return new ConfigSource(file.toString(), TextFiles.read(file), /* depth= */ 0);
    }

    private static ConfigSource read(URL url) throws IOException {
        return new ConfigSource(url.toString(), TextFiles.read(url.openStream(), url.toString()), /* depth= */ 0);
    }

    ConfigSyntax syntax() {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.endsWith(".properties")
                ? ConfigSyntax.PROPERTIES
                : lower.endsWith(".json") ? ConfigSyntax.JSON : ConfigSyntax.CONF;
    }

    /** Parses the text with all that it includes. Substitutions are not resolved yet. */
    ConfigObject parse() {
        ConfigParseOptions options =
                ConfigParseOptions.defaults().setSyntax(syntax()).setOriginDescription(name);
        // The parser knows only line feeds, so a comment in a file with carriage returns would hide all that follows.
        String lines = text.replaceAll("\r(?!\n)", "\n");
        return ConfigFactory.parseString(lines, options.setIncluder(this)).root();
    }

    @Override
    public ConfigIncluder withFallback(ConfigIncluder standard) {
        return this;
    }

    /** Includes a URL, or else a file beside this one, or else a resource. */
    @Override
    public ConfigObject include(ConfigIncludeContext context, String included) {
        if (included.matches(URL_REGEX)) {
            return require(included, Stream.of(included), url -> List.of(read(url(url))));
        }
        return require(included, withExtensions(included), one -> {
            List<ConfigSource> beside = sibling(one);
            return beside.isEmpty() ? resources(context, one) : beside;
        });
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
        return require(file.getPath(), withExtensions(file.getPath()), one -> ifExists(Path.of(one)));
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
        return include(context, url.toString());
    }

    @Override
    public ConfigObject includeResources(ConfigIncludeContext context, String included) {
        return require(included, withExtensions(included), one -> resources(context, one));
    }

    private static Stream<String> withExtensions(String included) {
        return EXTENSIONS.stream().anyMatch(included.toLowerCase(Locale.ROOT)::endsWith)
                ? Stream.of(included)
                : EXTENSIONS.stream().map(extension -> included + extension);
    }

    private List<ConfigSource> sibling(String included) throws IOException {
        if (!name.matches(URL_REGEX)) {
            return ifExists(Path.of(name).resolveSibling(included));
        }
        // A URI resolves nothing against a jar: URL, so only the path inside the jar is used.
        int start = name.lastIndexOf("!/") + 1;
        try {
            return List.of(read(
                    url(name.substring(0, start) + uri(name.substring(start)).resolve(uri(included)))));
        } catch (FileNotFoundException e) {
            return List.of();
        }
    }

    private static URL url(String text) throws IOException {
        return uri(text).toURL();
    }

    private static URI uri(String text) throws IOException {
        try {
            return new URI(text.replace(" ", "%20").replace('\\', '/'));
        } catch (URISyntaxException e) {
            throw new MalformedURLException(e.getMessage());
        }
    }

    private static List<ConfigSource> ifExists(Path file) throws IOException {
        return Files.notExists(file) ? List.of() : List.of(read(file));
    }

    private static List<ConfigSource> resources(ConfigIncludeContext context, String resource) throws IOException {
        List<ConfigSource> found = new ArrayList<>();
        ClassLoader loader = context.parseOptions().getClassLoader();
        for (URL url : Collections.list(loader.getResources(resource.replaceFirst("^/", "")))) {
            found.add(read(url));
        }
        return found;
    }

    /** Merges all that exists under the candidate names; earlier ones win. */
    private ConfigObject require(String included, Stream<String> candidates, Finder finder) {
        String include = name + ": include \"" + included + "\" cannot be read: ";
        if (depth == DEPTH_MAX) {
            throw new ConfigException.Generic(include + "the includes form a cycle");
        }
        List<ConfigSource> found = new ArrayList<>();
        try {
            for (String candidate : candidates.toList()) {
                found.addAll(finder.find(candidate));
            }
        } catch (TextFiles.NotUtf8Exception e) {
            throw new ConfigException.Generic(include + e.getMessage(), e);
        } catch (IOException e) {
            throw new ConfigException.Generic(include + "correct the name, or remove the include (" + e + ")", e);
        }
        return found.stream()
                .map(one -> new ConfigSource(one.name, one.text, depth + 1).parse())
                .reduce(ConfigObject::withFallback)
                .orElseThrow(() -> new ConfigException.Generic(include + "correct the name, or remove the include"));
    }
}
