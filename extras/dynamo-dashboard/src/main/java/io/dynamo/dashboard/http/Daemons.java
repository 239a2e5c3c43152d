package io.dynamo.dashboard.http;

import java.util.concurrent.ThreadFactory;

/** Creates the threads of the dashboard. */
public final class Daemons {

    private Daemons() {}

    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
