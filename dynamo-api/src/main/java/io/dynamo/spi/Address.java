package io.dynamo.spi;

/**
 * The address at which a node listens.
 *
 * @param host a host name or IP address
 * @param port 0 to 65535; 0 if the transport has not chosen one yet
 */
public record Address(String host, int port) {

    /** Validates the arguments. */
    public Address {
        if (host.isBlank() || port < 0 || port > 65535) {
            throw new IllegalArgumentException(
                    "address " + host + ":" + port + "; needs a host and a port from 0 to 65535");
        }
    }

    /**
     * Returns whether this is a loopback address. Only the text of the host is examined; it is not resolved.
     *
     * @return true for {@code localhost}, {@code 127.0.0.1} and the like
     */
    public boolean isLoopback() {
        return host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
