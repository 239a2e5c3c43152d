package peers;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** The size of a cluster on loopback, its ports, and the directory for its data. */
record Layout(int nodes, int firstPort, Path directory) {
    static final String HOST = "127.0.0.1";

    int port(int index) {
        return firstPort + index;
    }

    List<String> addresses() {
        return IntStream.range(0, nodes).mapToObj(i -> HOST + ":" + port(i)).toList();
    }

    Path directory(int index) {
        return directory.resolve("node" + index);
    }
}
