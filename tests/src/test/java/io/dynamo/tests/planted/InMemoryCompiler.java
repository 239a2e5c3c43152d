package io.dynamo.tests.planted;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles sources against the class path of this JVM, from memory to memory. */
final class InMemoryCompiler extends ForwardingJavaFileManager<JavaFileManager> {

    private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();
    // Shared, so that the jars of the class path are opened and indexed once.
    private static final JavaFileManager CLASS_PATH = JAVAC.getStandardFileManager(null, null, null);

    private final Map<String, ByteArrayOutputStream> written = new TreeMap<>();

    private InMemoryCompiler() {
        super(CLASS_PATH);
    }

    /** Compiles the texts of some files, and returns their classes by name, nested ones included. */
    static synchronized Map<String, byte[]> compile(Map<Path, String> sources) {
        if (sources.isEmpty()) {
            return Map.of();
        }
        InMemoryCompiler files = new InMemoryCompiler();
        List<JavaFileObject> texts = new ArrayList<>();
        sources.forEach((file, text) -> texts.add(new Source(file, text)));
        // Surefire's own class path is a jar that only names the real one.
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<String> options = List.of("-proc:none", "-nowarn", "-g", "-classpath", classPath);
        StringWriter complaints = new StringWriter();
        if (!JAVAC.getTask(complaints, files, null, options, null, texts).call()) {
            throw new IllegalStateException("a planted bug no longer compiles:\n" + complaints);
        }
        Map<String, byte[]> classes = new TreeMap<>();
        files.written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
        return classes;
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
            Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        written.put(className, bytes);
        return new SimpleJavaFileObject(URI.create("memory:///" + className.replace('.', '/')), kind) {
            @Override
            public OutputStream openOutputStream() {
                return bytes;
            }
        };
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(Path file, String text) {
            super(file.toUri(), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }
}
