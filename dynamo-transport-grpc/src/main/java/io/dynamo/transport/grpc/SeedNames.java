package io.dynamo.transport.grpc;

import io.dynamo.spi.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Resolves the host names of seeds in the background, and caches their addresses. A name with several IP addresses
 * stands for several seeds. Thread-safe.
 */
final class SeedNames {

    /** Looks a name up; may block. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final Executor background;
    private final Resolver resolver;
    private final Map<Address, List<Address>> known = new ConcurrentHashMap<>();
    private final Set<Address> resolving = ConcurrentHashMap.newKeySet();

    SeedNames(Executor background, Resolver resolver) {
        this.background = background;
        this.resolver = resolver;
    }

    /** Returns the cached addresses, or else the seed itself, and starts a new lookup, which the JVM usually caches. */
    List<Address> resolve(Address seed) {
        if (resolving.add(seed)) {
            try {
                background.execute(() -> lookUp(seed));
            } catch (RejectedExecutionException | OutOfMemoryError closedOrNoThread) {
                resolving.remove(seed);
            }
        }
        return known.getOrDefault(seed, List.of(seed));
    }

    private void lookUp(Address seed) {
        try {
            InetAddress[] all = resolver.resolve(seed.host());
            // Keep one address family, because the IPv4 and IPv6 addresses of one machine are not two seeds.
            List<Address> nodes = Arrays.stream(all)
                    .filter(ip -> ip.getClass() == all[0].getClass())
                    .map(ip -> new Address(ip.getHostAddress(), seed.port()))
                    .distinct()
                    .toList();
            known.put(seed, nodes.size() > 1 ? nodes : List.of(seed));
        } catch (UnknownHostException e) {
            // The connection attempt will report this failure.
            known.remove(seed);
        } finally {
            resolving.remove(seed);
        }
    }
}
