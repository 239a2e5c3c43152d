package io.dynamo.tests.planted;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Replaces one piece of text in a main source of any module.
 *
 * @param file the simple name of the class; if several have it, the end of the path, such as {@code replica/Replica}
 * @param text occurs exactly once in the file
 * @param replacement takes its place
 */
record Patch(String file, String text, String replacement) {

    /** Returns the patched text of each file; fails if a patch does not fit. */
    static Map<Path, String> applyAll(List<Patch> patches) {
        Map<Path, String> sources = new TreeMap<>();
        for (Patch patch : patches) {
            Path path = Sources.main(patch.file);
            sources.put(path, patch.apply(sources.computeIfAbsent(path, Sources::read)));
        }
        return sources;
    }

    private String apply(String source) {
        int at = source.indexOf(text);
        if (at < 0 || at != source.lastIndexOf(text)) {
            throw new IllegalStateException(
                    "a planted bug no longer fits; adapt its patch. " + file + " must contain exactly once:\n" + text);
        }
        return source.replace(text, replacement);
    }
}
