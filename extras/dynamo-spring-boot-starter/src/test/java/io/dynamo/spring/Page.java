package io.dynamo.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Gives tests the files that docs/spring.md shows. */
final class Page {
    private static final Pattern FILE = Pattern.compile("(?s)<!-- file: (\\S+) -->\\R```\\w+\\R(.*?)\\R```");

    private Page() {}

    /** Writes each file of the page into a directory. */
    static void extractTo(Path directory) throws IOException {
        String page = Files.readString(Path.of("../../docs/spring.md"));
        for (MatchResult file : FILE.matcher(page).results().toList()) {
            Files.writeString(directory.resolve(file.group(1)), file.group(2));
        }
    }
}
