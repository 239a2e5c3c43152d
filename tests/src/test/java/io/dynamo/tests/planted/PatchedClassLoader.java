package io.dynamo.tests.planted;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/** Reloads all classes of this project, tests included, and replaces some of them. Libraries are shared. */
final class PatchedClassLoader extends ClassLoader {

    private static final String PROJECT = "io.dynamo.";

    private final Map<String, byte[]> replacements;

    PatchedClassLoader(Map<String, byte[]> replacements) {
        super(PatchedClassLoader.class.getClassLoader());
        this.replacements = replacements;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PROJECT)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            return known != null ? known : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] code = replacements.containsKey(name) ? replacements.get(name) : asBuilt(name);
        return defineClass(name, code, 0, code.length);
    }

    private byte[] asBuilt(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
