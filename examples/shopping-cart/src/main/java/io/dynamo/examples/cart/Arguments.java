package io.dynamo.examples.cart;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Parses the command line.
 *
 * @param config the configuration file of one node of a real cluster; empty for three nodes in this process
 * @param port the HTTP port; 0 lets the system choose; empty for the default
 * @param host the address to listen on
 */
record Arguments(Optional<Path> config, Optional<Integer> port, String host) {

    static final String USAGE = """
        Usage: java [-Ddynamo.KEY=VALUE ...] -jar shopping-cart.jar [--config FILE] [--port N] [--host ADDRESS]

          --config FILE    run one node of a real cluster, configured by this file; without it three nodes in this process
          --port N         the HTTP port, 0 to 65535, 0 for any free port; default: 8080 without --config,
                           else 8081 for the first member in the file, 8082 for the second, ...
          --host ADDRESS   the address to listen on; default: 127.0.0.1
          --help           print this text

        Every setting of a node can be given as a system property, for example -Ddynamo.storage.engine=rocksdb.
        """;

    private static final int PORT_MAX = 65_535;

    /** Thrown when the command line is wrong. */
    static final class UsageException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UsageException(String message) {
            super(message);
        }
    }

    /**
     * Parses the command line, which may contain {@code --name value} or {@code --name=value}.
     *
     * @throws UsageException if an argument is wrong; the message names it
     */
    static Arguments parse(String... args) {
        Arguments read = new Arguments(Optional.empty(), Optional.empty(), "127.0.0.1");
        for (int i = 0; i < args.length; i++) {
            int equals = args[i].startsWith("--") ? args[i].indexOf('=') : -1;
            String name = equals < 0 ? args[i] : args[i].substring(0, equals);
            if (!name.equals("--config") && !name.equals("--port") && !name.equals("--host")) {
                throw new UsageException(
                        "unknown argument '" + args[i] + "'; allowed: --config, --port, --host, --help");
            }
            String value = equals < 0 ? next(args, i) : args[i].substring(equals + 1);
            i += equals < 0 ? 1 : 0;
            read = read.with(name, value);
        }
        return read;
    }

    private static String next(String[] args, int i) {
        if (i + 1 == args.length || args[i + 1].startsWith("--")) {
            throw new UsageException(args[i] + " needs a value");
        }
        return args[i + 1];
    }

    private Arguments with(String name, String value) {
        return switch (name) {
            case "--config" -> {
                refuseTwice(name, config);
                yield new Arguments(Optional.of(file(value)), port, host);
            }
            case "--port" -> {
                refuseTwice(name, port);
                yield new Arguments(config, Optional.of(port(value)), host);
            }
            default -> {
                if (value.isBlank()) {
                    throw new UsageException("--host needs a value");
                }
                yield new Arguments(config, port, value);
            }
        };
    }

    private static void refuseTwice(String name, Optional<?> before) {
        if (before.isPresent()) {
            throw new UsageException(name + " is given twice");
        }
    }

    private static Path file(String value) {
        try {
            Path file = Path.of(value);
            if (Files.isRegularFile(file)) {
                return file;
            }
        } catch (InvalidPathException e) {
            throw new UsageException("--config " + value + ": " + e.getMessage());
        }
        throw new UsageException("--config " + value + ": no such file");
    }

    private static int port(String value) {
        // At most nine digits, which always fit in an int.
        int port = value.matches("\\d{1,9}") ? Integer.parseInt(value) : -1;
        if (port < 0 || port > PORT_MAX) {
            throw new UsageException("--port " + value + "; allowed: 0 to " + PORT_MAX);
        }
        return port;
    }
}
