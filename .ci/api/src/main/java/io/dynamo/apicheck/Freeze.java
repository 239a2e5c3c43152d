package io.dynamo.apicheck;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.time.LocalDateTime;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.ClassFile;
import javassist.bytecode.Descriptor;
import javassist.bytecode.MethodInfo;

/** Records a release for {@link Check}: its names, and a jar with what its javadoc shows, without method bodies. */
final class Freeze {
    private static final int VISIBLE = AccessFlag.PUBLIC | AccessFlag.PROTECTED;

    private Freeze() {}

    /** Takes the directory of a built release, whose server must be first on the class path. */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        Path release = Path.of(args[0]);
        String pom = Files.readString(release.resolve("pom.xml"));
        Predicate<Path> isDocumented = listed(pom, "sourceFileInclude")
                .and(listed(pom, "sourceFileExclude").negate());

        Map<String, ClassFile> classes = new TreeMap<>();
        for (Path file : files(release, "target/classes/io/**.class")) {
            if (isDocumented.test(Path.of(file.toString().replaceFirst("(\\$[^/]*)?\\.class$", ".java")))) {
                ClassFile type = new ClassFile(new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file))));
                classes.put(type.getName(), type);
            }
        }
        Set<String> hidden = HiddenElements.in(files(release, "src/main/java/**.java").stream()
                .filter(isDocumented)
                .toList());

        Map<String, ClassFile> api = new TreeMap<>();
        Set<String> unmatched = new TreeSet<>(hidden);
        for (ClassFile type : classes.values()) {
            unmatched.remove(type.getName());
            type.getFields()
                    .removeIf(field -> unmatched.remove(type.getName() + "#" + field.getName())
                            || (field.getAccessFlags() & VISIBLE) == 0);
            type.getMethods()
                    .removeIf(method -> unmatched.remove(type.getName() + "#" + signature(method))
                            || (method.getAccessFlags() & VISIBLE) == 0);
            if (isVisible(type.getName(), classes, hidden)) {
                addWithSupertypes(type.getName(), classes, api);
            }
        }
        if (!unmatched.isEmpty()) {
            throw new IllegalStateException("no class file has these hidden elements: " + unmatched);
        }
        write(api.values());
        Files.write(Check.RELEASED_NAMES, Names.all());
    }

    /** Matches the sources that one of the javadoc plugin's lists names. */
    private static Predicate<Path> listed(String pom, String element) {
        List<PathMatcher> patterns = Pattern.compile("<" + element + ">(.*)</")
                .matcher(pom)
                .results()
                .map(found -> glob("**/" + found.group(1).replace("**/*", "**")))
                .toList();
        return source -> patterns.stream().anyMatch(pattern -> pattern.matches(source));
    }

    private static List<Path> files(Path release, String patternInModule) throws IOException {
        PathMatcher pattern = glob("{,extras/}dynamo-*/" + patternInModule);
        try (Stream<Path> files = Files.walk(release)) {
            return files.filter(file -> pattern.matches(release.relativize(file)))
                    .toList();
        }
    }

    private static PathMatcher glob(String pattern) {
        return FileSystems.getDefault().getPathMatcher("glob:" + pattern);
    }

    private static String signature(MethodInfo method) {
        return method.getName() + Descriptor.toString(method.getDescriptor()).replaceAll("\\w+[.$]", "");
    }

    private static boolean isVisible(String name, Map<String, ClassFile> classes, Set<String> hidden) {
        ClassFile type = classes.get(name);
        int nested = name.lastIndexOf('$');
        // The class file of a protected nested type says "public".
        return type != null
                && (type.getAccessFlags() & AccessFlag.PUBLIC) != 0
                && !hidden.contains(name)
                && (nested < 0 || isVisible(name.substring(0, nested), classes, hidden));
    }

    /** A public type also offers the members that it inherits from a package-private one. */
    private static void addWithSupertypes(String name, Map<String, ClassFile> classes, Map<String, ClassFile> api) {
        ClassFile type = classes.get(name);
        if (type != null && api.put(name, type) == null) {
            Stream.concat(Stream.of(type.getSuperclass()), Stream.of(type.getInterfaces()))
                    .forEach(supertype -> addWithSupertypes(supertype, classes, api));
        }
    }

    private static void write(Collection<ClassFile> api) throws IOException {
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(Check.RELEASED_API))) {
            for (ClassFile type : api) {
                type.getMethods().forEach(MethodInfo::removeCodeAttribute);
                type.removeAttribute("BootstrapMethods");
                ZipEntry entry = new ZipEntry(type.getName().replace('.', '/') + ".class");
                entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0)); // so that a release always gives the same jar
                jar.putNextEntry(entry);
                type.write(new DataOutputStream(jar));
            }
        }
    }
}
