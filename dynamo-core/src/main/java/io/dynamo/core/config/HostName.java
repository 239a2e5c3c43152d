package io.dynamo.core.config;

import io.dynamo.spi.SettingDeclaration;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** The name of this machine. */
final class HostName {

    private HostName() {}

    /** Returns the host name as a node id, which is stable across restarts; empty if it is unknown or no valid id. */
    static Optional<String> asId() {
        try {
            String name = InetAddress.getLocalHost().getHostName().replaceAll("[^A-Za-z0-9._-]", "-");
            return SettingDeclaration.builtIn().stream()
                    .filter(setting -> setting.name().equals("node.id") && setting.allows(name))
                    .findFirst()
                    .map(setting -> name);
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
