package io.dynamo.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives each process a network namespace, joined by a bridge in another one. A cut drops packets silently, as a broken
 * switch does. The test reaches every process at all times. Needs root, {@code ip} and {@code iptables}.
 */
final class Network implements Machines, AutoCloseable {

    private static final long PID = ProcessHandle.current().pid();
    private static final String SWITCH = "dynamo" + PID;
    // From the range that RFC 2544 reserves for tests.
    private static final String SUBNET = "198.18." + PID % 256 + ".";

    private final Shell shell;
    private final List<String> names = new ArrayList<>();

    /** Creates the bridge, with a link to the test. */
    Network(Path directory) {
        shell = new Shell(directory);
        shell.assume("ip -V; unshare --net iptables -L");
        shell.run("""
                ip netns add %1$s
                ip -n %1$s link add name switch up type bridge
                ip link add %1$s up type veth peer name test netns %1$s
                ip -n %1$s link set test master switch up
                ip address add %2$s254/24 dev %1$s
                """.formatted(SWITCH, SUBNET));
    }

    /** Creates the namespace of a process. */
    void add(String name) {
        names.add(name);
        shell.run("""
                ip netns add %2$s
                ip -n %2$s link add eth0 up type veth peer name %2$s netns %1$s
                ip -n %1$s link set %2$s master switch up
                ip -n %2$s link set lo up
                ip -n %2$s address add %3$s/24 dev eth0
                """.formatted(SWITCH, namespace(name), host(name)));
    }

    @Override
    public List<String> launcher(String name) {
        return List.of("ip", "netns", "exec", namespace(name));
    }

    @Override
    public String host(String name) {
        return SUBNET + (names.indexOf(name) + 1);
    }

    /** Drops the packets of one direction. */
    void drop(String from, String to) {
        iptables(to, "-A INPUT -j DROP -s " + host(from));
    }

    void heal() {
        names.forEach(name -> iptables(name, "-F"));
    }

    private void iptables(String name, String arguments) {
        shell.run(String.join(" ", launcher(name)) + " iptables " + arguments);
    }

    private static String namespace(String name) {
        return SWITCH + name;
    }

    @Override
    public void close() {
        names.forEach(name -> shell.run("ip netns delete " + namespace(name)));
        shell.run("ip link delete %1$s; ip netns delete %1$s".formatted(SWITCH));
    }
}
