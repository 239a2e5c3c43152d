package io.dynamo.spring;

import java.io.File;
import java.io.FileNotFoundException;
import java.net.URL;
import java.security.CodeSource;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.NativeDetector;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ResourceUtils;

/** Tells a deployed application from a test or a development run. In doubt, it is deployed. */
final class Launch {
    private static final Pattern TEST_FRAMEWORK = Pattern.compile("(org\\.junit|org\\.testng|io\\.cucumber|io\\.kotest"
            + "|org\\.scalatest|org\\.springframework\\.(boot\\.)?test)\\..*");

    /** Matches the directories into which Maven, sbt, Gradle, IntelliJ IDEA and Eclipse compile. */
    private static final Pattern BUILD_OUTPUT = Pattern.compile(
            ".*/(target/(scala-[^/]+/)?(test-)?classes|build/classes/.+|out/(production|test)/.+|bin/(main|test))/");

    private Launch() {}

    /** Returns whether the application is deployed, and so must not keep its data in memory by default. */
    static boolean isDeployed(Environment environment) {
        // A training run for class data sharing, as in the build of an image, exits before it serves anything.
        if ("onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit")) || isTest()) {
            return false;
        }
        CloudPlatform platform = CloudPlatform.getActive(environment);
        return (platform != null && platform != CloudPlatform.NONE)
                || NativeDetector.inNativeImage()
                || mainClass()
                        .map(main -> main.getProtectionDomain().getCodeSource())
                        .map(CodeSource::getLocation)
                        .map(Launch::isPackaged)
                        .orElse(true);
    }

    /** Returns whether a test is running. The class path cannot tell, because test libraries do end up in packages. */
    private static boolean isTest() {
        return Stream.concat(
                        Stream.of(Thread.currentThread().getStackTrace()),
                        Thread.getAllStackTraces().values().stream().flatMap(Stream::of))
                .anyMatch(frame -> TEST_FRAMEWORK.matcher(frame.getClassName()).matches());
    }

    /** Returns the class of the innermost main method, which a launcher may have called, or else the JVM's. */
    private static Optional<Class<?>> mainClass() {
        Optional<Class<?>> caller = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(frame -> frame.getMethodName().equals("main"))
                        .findFirst())
                .map(StackWalker.StackFrame::getDeclaringClass);
        String command = System.getProperty("sun.java.command", "").split(" ", 2)[0];
        ClassLoader loader = ClassLoader.getSystemClassLoader();
        return caller.isPresent() || !ClassUtils.isPresent(command, loader)
                ? caller
                : Optional.of(ClassUtils.resolveClassName(command, loader));
    }

    /** Returns whether the location of a main class is anything but a source file or a build tool's output. */
    static boolean isPackaged(URL location) {
        File file;
        try {
            file = ResourceUtils.getFile(location);
        } catch (FileNotFoundException notAFile) {
            return true;
        }
        if (!file.isDirectory()) {
            return !file.getName().endsWith(".java");
        }
        String path = file.toURI().normalize().getPath();
        // Eclipse's default has a name that installations use too, but only a project has the file .classpath.
        boolean isEclipse = file.getName().equals("bin") && new File(file.getParentFile(), ".classpath").exists();
        return !BUILD_OUTPUT.matcher(path).matches() && !isEclipse;
    }
}
