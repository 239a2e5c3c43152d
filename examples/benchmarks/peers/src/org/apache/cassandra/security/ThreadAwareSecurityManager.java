package org.apache.cassandra.security;

/**
 * Stands in for Cassandra 5.0's class of this name, which installs a security manager and so fails on Java 24 and
 * later. That manager only confines user-defined functions, which are disabled here.
 */
public final class ThreadAwareSecurityManager {
    private ThreadAwareSecurityManager() {}

    public static void install() {}
}
