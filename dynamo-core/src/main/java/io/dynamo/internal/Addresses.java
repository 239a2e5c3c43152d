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
    private static final Pattern HOST_AND_PORT = Pattern.compile("([\\w.:%-]+|\\[[\\w.:%]+]):(\\d{1,5})");

    private Addresses() {}

    /**
     * Parses an address, ignoring outer blanks. A host name may contain underscores. An IPv6 address may be written in
     * brackets, and is returned without them.
     *
     * @return the address, with a port from 0 to 65535; empty for any other text, such as a URL or two addresses
     */
    public static Optional<Address> parse(String text) {
        Matcher parts = HOST_AND_PORT.matcher(text.strip());
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > PORT_MAX) {
            return Optional.empty();
        }
        String host = parts.group(1).replaceAll("[\\[\\]]", "");
        try {
            boolean isValid = parts.group(1).matches("[\\w.-]+") || new URI("//[" + host + "]").getHost() != null;
            return isValid ? Optional.of(new Address(host, Integer.parseInt(parts.group(2)))) : Optional.empty();
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }
}
