package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes and clients connect from a fat jar, which keeps only one file of each name. */
@Tag("deep")
class FatJarIT {

    /**
     * Keeps the class loaders from being collected. When Netty's native library is unloaded with one of them, it
     * unregisters the native methods of the Netty on the class path, which the other tests of this JVM use.
     */
    private static final List<ClassLoader> RETAINED = new CopyOnWriteArrayList<>();

    /** Runs in the class loader of the fat jar. */
    public static final class Program implements Runnable {
        /** Called by reflection. */
        public Program() {}

        @Override
        public void run() {
            try (Clusters nodes = Clusters.open(3);
                    DynamoClient client = DynamoClient.connect("localhost:" + nodes.port("a"))) {
                if (!nodes.cluster().node("a").health().missing().isEmpty()) {
                    throw new IllegalStateException(
                            "nodes are not linked: " + nodes.cluster().node("a").health());
                }
                if (client.store("notes", io.dynamo.api.Codec.utf8(), io.dynamo.api.Reconciler.siblings())
                        .get("k")
                        .value()
                        .isPresent()) {
                    throw new IllegalStateException("a value that was never written");
                }
            }
        }
    }

    /** Finds one file of each name in {@code META-INF/services}, as after the shade plug-in's defaults. */
    private static final class FatJar extends URLClassLoader {
        private final boolean keepsLast;

        FatJar(URL[] classPath, boolean keepsLast) {
            super(classPath, ClassLoader.getPlatformClassLoader());
            this.keepsLast = keepsLast;
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            List<URL> all = Collections.list(super.getResources(name));
            if (!name.startsWith("META-INF/services/io.grpc") || all.isEmpty()) {
                return Collections.enumeration(all);
            }
            return Collections.enumeration(List.of(all.get(keepsLast ? all.size() - 1 : 0)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodesAndClients_connect(boolean keepsLast) throws ReflectiveOperationException, IOException {
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(url(entry));
        }
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (FatJar jar = new FatJar(classPath.toArray(URL[]::new), keepsLast)) {
            RETAINED.add(jar);
            thread.setContextClassLoader(jar);
            Object program = jar.loadClass(Program.class.getName())
                    .getDeclaredConstructor()
                    .newInstance();
            assertThat(program.getClass()).isNotEqualTo(Program.class);
            ((Runnable) program).run();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static URL url(String entry) throws MalformedURLException {
        return new File(entry).toURI().toURL();
    }
}
