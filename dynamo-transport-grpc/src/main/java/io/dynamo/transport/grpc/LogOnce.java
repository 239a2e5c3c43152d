package io.dynamo.transport.grpc;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs at most one problem of each peer per minute. Untrusted callers can cause such problems as often as they like,
 * and must not fill the disk.
 *
 * <p>Suppressed lines are logged at DEBUG. Thread-safe.
 */
final class LogOnce {

    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The maximum number of peers logged per minute. */
    private static final int PEERS_MAX = 256;

    private static final Logger LOG = LoggerFactory.getLogger("io.dynamo.transport.grpc");

    /** When the last line of each peer was logged. */
    private final Map<String, Long> logged = new LinkedHashMap<>();

    void log(Level level, String peer, String text) {
        // A switch, because SLF4J 1.7, which applications with Kafka may use, lacks Logger.atLevel.
        switch (tryAcquire(peer, System.nanoTime()) ? level : Level.DEBUG) {
            case ERROR -> LOG.error(text);
            case WARN -> LOG.warn(text);
            case INFO -> LOG.info(text);
            case DEBUG, TRACE -> LOG.debug(text);
        }
    }

    /** Lets the next problem of a peer be logged at once. Use it only for peers that this node connects to. */
    synchronized void reset(String peer) {
        logged.remove(peer);
    }

    private synchronized boolean tryAcquire(String peer, long now) {
        logged.values().removeIf(last -> now - last >= PAUSE_NANOS);
        return logged.size() < PEERS_MAX && logged.putIfAbsent(peer, now) == null;
    }
}
