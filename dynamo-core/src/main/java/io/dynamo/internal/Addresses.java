package io.dynamo.internal;

import io.dynamo.spi.Address;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the addresses that users write as {@code HOST:PORT}. No name is resolved. */
public final class Addresses {

    private static final int PORT_MAX = 65_535;
    // The groups: 1 a host name or IPv4 address, 2 an IPv6 address in brackets, 3 one without, 4 the port.
    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(?:([\\w.-]+)|\\[([\\w:.%]+)]|([\\w:.%]+)):(\\d{1,5})");

    private Addresses() {}

    /**
     * Parses an address, ignoring outer blanks. A host name may contain underscores. An IPv6 address may be written in
     * brackets, and is returned without them.
     *
     * @return the address, with a port from 0 to 65535; empty for any other text, such as a URL or two addresses
     */
    public static Optional<Address> parse(String text) {
        Matcher parts = HOST_AND_PORT.matcher(text.strip());
        if (!parts.matches() || Integer.parseInt(parts.group(4)) > PORT_MAX) {
            return Optional.empty();
        }
        return Optional.ofNullable(parts.group(1))
                .or(() -> ipv6(parts.group(2) == null ? parts.group(3) : parts.group(2)))
                .map(host -> new Address(host, Integer.parseInt(parts.group(4))));
    }

    private static Optional<String> ipv6(String host) {
        try {
            return Optional.ofNullable(new URI("//[" + host + "]").getHost()).map(valid -> host);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
