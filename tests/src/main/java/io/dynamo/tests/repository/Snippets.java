package io.dynamo.tests.repository;

import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Runs the Java snippets of a document as a reader would, in a directory with the files that the document shows. */
public final class Snippets {

    private static final Pattern SNIPPET =
            Pattern.compile("<!-- snippet: ([a-z-]+) -->\\R```java\\R(.*?)\\R```", Pattern.DOTALL);
    private static final Pattern FILE =
            Pattern.compile("<!-- file: ([a-z.-]+) -->\\R```[a-z]+\\R(.*?)\\R```", Pattern.DOTALL);
    private static final Pattern IMPORT = Pattern.compile("(?m)^import [^;]+;$");
    /** A type that is declared at the left margin, on one line or up to the closing brace at that margin. */
    private static final Pattern TYPE = Pattern.compile(
            "(?m)^(?:@\\w+\\s+)*(?:final )?(?:class|record|interface|enum) (?:.*}(?: *//.*)?$|.*\\{$(?s:.*?)^})");

    private final Path directory;
    private final TreeSet<String> imports = new TreeSet<>();

    /**
     * Prepares the directory.
     *
     * @param directory an empty directory
     * @param document the text of the document
     * @throws IOException if the files cannot be written
     */
    public Snippets(Path directory, String document) throws IOException {
        this.directory = directory;
        writeFiles(directory, document);
        addImports(of(document).values());
    }

    /** Writes the files that a document shows. */
    static void writeFiles(Path directory, String document) throws IOException {
        for (Map.Entry<String, String> file : blocks(FILE, document).entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
    }

    /**
     * Returns the snippets of a document.
     *
     * @param document its text
     * @return the snippets by name, in their order
     */
    public static Map<String, String> of(String document) {
        return blocks(SNIPPET, document);
    }

    private static Map<String, String> blocks(Pattern kind, String document) {
        Map<String, String> blocks = new LinkedHashMap<>();
        Matcher block = kind.matcher(document);
        while (block.find()) {
            blocks.put(block.group(1), block.group(2));
        }
        return blocks;
    }

    private void addImports(Collection<String> snippets) {
        snippets.forEach(text -> IMPORT.matcher(text).results().forEach(found -> imports.add(found.group())));
    }

    /**
     * Compiles and runs statements, with the imports of all snippets of the document.
     *
     * @param name the name of the class to make of them
     * @param statements the statements
     * @throws AssertionError if they do not compile; the message is the compiler's
     * @throws Exception if they fail
     */
    public void run(String name, String statements) throws Exception {
        // A test cannot change the working directory of its process.
        String body = IMPORT.matcher(statements)
                .replaceAll("")
                .replace("Path.of(\"", "Path.of(\"" + directory.toString().replace('\\', '/') + "/")
                .replaceAll("\\bDynamoNode(?=\\.(open|local)\\()", PatientNodes.class.getName());
        // Types become members: a static method of a local class cannot instantiate that class.
        String members = TYPE.matcher(body)
                .results()
                .map(found -> "static " + found.group() + "\n")
                .collect(Collectors.joining());
        String source = String.join("\n", imports) + "\npublic final class " + name + " {\n" + members
                + "  public static void run() throws Exception {\n"
                + TYPE.matcher(body).replaceAll("") + "\n  }\n}\n";
        Path classes = compile(name, source);
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            loader.loadClass(name).getMethod("run").invoke(null);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }

    private Path compile(String name, String source) throws IOException {
        Path file = directory.resolve(name + ".java");
        Files.writeString(file, source);
        Path classes = Files.createDirectories(directory.resolve("classes"));
        JavaCompiler compiler = Objects.requireNonNull(ToolProvider.getSystemJavaCompiler(), "runs on a JDK");
        StringWriter messages = new StringWriter();
        List<String> options =
                List.of("--release", "17", "-d", classes.toString(), "-cp", System.getProperty("java.class.path"));
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            if (!compiler.getTask(messages, files, null, options, null, files.getJavaFileObjects(file))
                    .call()) {
                throw new AssertionError(messages + System.lineSeparator() + source);
            }
        }
        return classes;
    }
}
