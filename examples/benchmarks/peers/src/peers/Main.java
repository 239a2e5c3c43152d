package peers;

import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs one process of a cluster for cluster.py: a member or a client. It answers each line of its input with a line of
 * JSON, and ends with its input.
 *
 * <pre>
 * arguments: STORE NODES FIRST_PORT DIRECTORY (INDEX | client)
 * input:     (fill | putAll | getAll | backup | restore) TABLE KEYS BYTES KEYS_PER_CALL
 *            run  TABLE KEYS BYTES READ_SHARE THREADS (platform | virtual) RATE MILLIS
 *            listen KEYS RATE MILLIS (PID_TO_KILL | 0)
 *            allocated
 * </pre>
 */
public final class Main {
    private final Peer peer;
    private final Map<String, Load> loads = new HashMap<>();
    private Listeners listeners;

    private Main(Peer peer) {
        this.peer = peer;
    }

    public static void main(String[] args) {
        PrintStream driver = System.out;
        System.setOut(System.err);
        try {
            Main main = new Main(start(args));
            driver.println("{}");
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                driver.println(main.answer(line.split(" ")));
            }
            Runtime.getRuntime().halt(0); // An orderly shutdown would move data to members that are ending too.
        } catch (Throwable e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static Peer start(String[] args) throws Exception {
        Peer peer = (Peer) Class.forName("peers." + args[0] + "Peer")
                .getDeclaredConstructor()
                .newInstance();
        Layout layout = new Layout(Integer.parseInt(args[1]), Integer.parseInt(args[2]), Path.of(args[3]));
        if (args[4].equals("client")) {
            peer.connect(layout);
        } else {
            peer.join(layout, Integer.parseInt(args[4]));
        }
        return peer;
    }

    private static List<Map<String, byte[]>> split(Map<String, byte[]> entries, int size) {
        List<Map<String, byte[]>> parts = new ArrayList<>();
        entries.forEach((key, value) -> {
            if (parts.isEmpty() || parts.get(parts.size() - 1).size() == size) {
                parts.add(new HashMap<>());
            }
            parts.get(parts.size() - 1).put(key, value);
        });
        return parts;
    }

    private String answer(String[] words) throws Exception {
        if (words[0].equals("allocated")) {
            var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            return "{\"bytes\": " + threads.getTotalThreadAllocatedBytes() + "}";
        }
        if (words[0].equals("listen")) {
            if (listeners == null) {
                listeners = new Listeners(peer.numbers(), Integer.parseInt(words[1]));
            }
            return listeners.run(
                    Integer.parseInt(words[2]), Duration.ofMillis(Long.parseLong(words[3])), Long.parseLong(words[4]));
        }
        Load load = loads.computeIfAbsent(
                String.join(" ", words[1], words[2], words[3]),
                unused -> new Load(peer.table(words[1]), Integer.parseInt(words[2]), Integer.parseInt(words[3])));
        if (List.of("fill", "putAll", "getAll", "backup", "restore").contains(words[0])) {
            boolean isFill = words[0].equals("fill");
            List<Map<String, byte[]>> calls = isFill ? List.of() : split(load.entries(), Integer.parseInt(words[4]));
            long keys = Long.parseLong(words[2]);
            long done = isFill ? keys : 0;
            long start = System.nanoTime();
            if (isFill) {
                load.fill();
            }
            for (Map<String, byte[]> entries : calls) {
                done += peer.bulk(words[0], entries);
            }
            return "{\"operations\": %s, \"errors\": %s, \"misses\": 0, \"seconds\": %s}"
                    .formatted(done, keys - done, (System.nanoTime() - start) / 1e9);
        }
        return load.run(
                Double.parseDouble(words[4]),
                Integer.parseInt(words[5]),
                words[6].equals("virtual") ? Thread.ofVirtual() : Thread.ofPlatform(),
                Integer.parseInt(words[7]),
                Duration.ofMillis(Long.parseLong(words[8])));
    }
}
