package io.dynamo.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** A part of a YAML or JSON file in {@code deploy}. */
record DeployFile(Object value) {

    /** Returns the documents of a file. */
    static DeployFile read(String name) {
        try {
            List<Object> documents = new ArrayList<>();
            new Yaml().loadAll(Files.readString(Path.of("deploy", name))).forEach(documents::add);
            return new DeployFile(documents);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the maps at any depth that have a key, in the order of the file. */
    Stream<DeployFile> having(String key) {
        if (value instanceof Map<?, ?> map && map.containsKey(key)) {
            return Stream.of(this);
        }
        Collection<?> children =
                value instanceof Map<?, ?> map ? map.values() : value instanceof List<?> list ? list : List.of();
        return children.stream().flatMap(child -> new DeployFile(child).having(key));
    }

    /** Returns the value of the first such key at any depth. */
    DeployFile get(String key) {
        return new DeployFile(((Map<?, ?>) having(key).findFirst().orElseThrow().value).get(key));
    }

    String text(String key) {
        return get(key).value.toString();
    }

    List<String> texts(String key) {
        return ((List<?>) get(key).value).stream().map(Object::toString).toList();
    }
}
