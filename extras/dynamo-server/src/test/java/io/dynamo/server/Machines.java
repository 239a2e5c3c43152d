package io.dynamo.server;

import java.util.List;

/** Decides where and how the {@link Processes} of a cluster run. */
interface Machines {

    Machines LOOPBACK = name -> List.of();

    /** Returns the command that gets the command of a process as its last arguments, and then becomes that process. */
    List<String> launcher(String name);

    default String host(String name) {
        return "127.0.0.1";
    }

    /** Returns the host at which the test reaches a process. */
    default String hostForTest(String name) {
        return host(name);
    }
}
