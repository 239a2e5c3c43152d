package io.dynamo.tests.planted;

import java.lang.reflect.Method;
import java.util.Arrays;

/**
 * Names a test method of this module.
 *
 * @param testClass the simple name of its class
 * @param method its name
 */
record ScriptedTest(String testClass, String method) {

    /** Returns the method as a class loader defines it; fails if there is none. */
    Method in(ClassLoader loader) {
        try {
            return Arrays.stream(
                            loader.loadClass(Sources.testClassName(testClass)).getDeclaredMethods())
                    .filter(declared -> declared.getName().equals(method))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("a planted bug names a missing test: " + this));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String toString() {
        return testClass + "#" + method;
    }
}
