package io.dynamo.tests.scripted;

import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Envelope;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Carries encoded frames between nodes on {@link TestTime}; a test can drop, delay and inspect them. */
public final class TestNetwork {

    private static final long DELAY_NANOS = 100_000;

    /** A message in flight. */
    public record Sent(String from, String to, Envelope envelope) {
        public Message message() {
            return envelope.message();
        }

        public boolean is(Class<? extends Message> type) {
            return type.isInstance(message());
        }

        public boolean isBetween(String a, String b) {
            return from.equals(a) && to.equals(b) || from.equals(b) && to.equals(a);
        }

        /** Returns whether a node without data needs this message to start. */
        public boolean isOfJoin() {
            return is(JoinRequest.class) || is(ClusterStateMessage.class);
        }

        public boolean touches(String node) {
            return from.equals(node) || to.equals(node);
        }
    }

    private final TestTime time;
    private final Map<Integer, Endpoint> listening = new TreeMap<>();
    private final List<Sent> sent = new ArrayList<>();
    private final Map<Dot, Version> minted = new TreeMap<>();
    private final List<String> reusedDots = new ArrayList<>();
    private Predicate<Sent> lost = message -> false;
    private Predicate<Sent> refused = message -> false;
    private Predicate<Sent> held = message -> false;
    private final List<Runnable> deliveries = new ArrayList<>();
    private ToLongFunction<Sent> delay = message -> DELAY_NANOS;
    public int frameBytesMax = 64 << 20;

    /** Whether the transports claim to have TLS. */
    public boolean isAuthenticated;

    private record Endpoint(String id, Transport.Receiver receiver) {}

    public TestNetwork(TestTime time) {
        this.time = time;
    }

    /** From now on these messages are lost. */
    public void lose(Predicate<Sent> which) {
        lost = which;
    }

    /** From now on the transport refuses these messages. */
    public void refuse(Predicate<Sent> which) {
        refused = which;
    }

    /** From now on these messages wait for {@link #deliverHeld}. */
    public void hold(Predicate<Sent> which) {
        held = which;
    }

    /** Returns a task that delivers copies of the currently held messages each time it runs. */
    public Runnable copies() {
        List<Runnable> copies = List.copyOf(deliveries);
        return () -> copies.forEach(Runnable::run);
    }

    /** Delivers the held messages inside this call, and stops holding. */
    public void deliverHeld(int times) {
        held = message -> false;
        for (int i = 0; i < times; i++) {
            deliveries.forEach(Runnable::run);
        }
        deliveries.clear();
    }

    public void heal() {
        lost = message -> false;
        refused = message -> false;
        delay = message -> DELAY_NANOS;
    }

    /** From now on these messages take longer. */
    public void slow(Predicate<Sent> which, long delayNanos) {
        delay = message -> which.test(message) ? delayNanos : DELAY_NANOS;
    }

    public List<Sent> sent(Class<? extends Message> type) {
        return sent.stream().filter(message -> message.is(type)).toList();
    }

    /** Clears the log of sent messages. */
    public void forget() {
        sent.clear();
    }

    /** Returns the dots that identified two different writes; there must be none. */
    List<String> reusedDots() {
        return reusedDots;
    }

    public Transport transport(String id, int port) {
        return new Transport() {
            private boolean isClosed;

            @Override
            public Address start(Receiver receiver) {
                listening.put(port, new Endpoint(id, receiver));
                return new Address("test", port);
            }

            @Override
            public boolean send(Address to, Frame frame) {
                return !isClosed && carry(to.port(), frame);
            }

            @Override
            public boolean isAuthenticated() {
                return isAuthenticated;
            }

            @Override
            public int maxFrameBytes() {
                return frameBytesMax;
            }

            @Override
            public void close() {
                isClosed = true;
                listening.remove(port);
            }
        };
    }

    /** Delivers a sent message again, to the node that now listens at its address. */
    public void repeat(Sent message) {
        deliver(message.to(), new MessageFrame(message.envelope()).bytes());
    }

    /** Delivers any bytes to a node. */
    public void deliver(String to, byte[] bytes) {
        for (Endpoint target : List.copyOf(listening.values())) {
            if (target.id().equals(to)) {
                time.after(DELAY_NANOS, () -> target.receiver().receive(Frame.of(bytes)));
            }
        }
    }

    private boolean carry(int port, Frame frame) {
        Endpoint target = listening.get(port);
        if (target == null) {
            return false;
        }
        Envelope envelope = MessageFrame.open(frame);
        Sent message = new Sent(envelope.from(), target.id(), envelope);
        byte[] bytes = frame.bytes();
        if (bytes.length > frameBytesMax || refused.test(message)) {
            return false;
        }
        sent.add(message);
        watchDots(message.message());
        if (!lost.test(message)) {
            Runnable delivery = () -> {
                if (listening.get(port) == target) {
                    target.receiver().receive(Frame.of(bytes));
                }
            };
            if (held.test(message)) {
                deliveries.add(delivery);
            } else {
                time.after(delay.applyAsLong(message), delivery);
            }
        }
        return true;
    }

    private void watchDots(Message message) {
        if (message instanceof PutReplicaRequest put) {
            watchDots(put.set());
        } else if (message instanceof GetReplicaResponse get) {
            watchDots(get.set());
        }
    }

    /** A retry that has read the key again derives its lifetime from that read. */
    private static boolean differInLifetimeAsRetries(Version one, Version other) {
        return one.isRetry()
                && one.timestamp() == other.timestamp()
                && one.expiresAtMillis() == other.expiresAtMillis()
                && Objects.equals(one.content(), other.content())
                && !one.lifetime().equals(other.lifetime());
    }

    void watchDots(VersionSet set) {
        for (Version version : set.versions()) {
            Version before = minted.putIfAbsent(version.dot(), version);
            boolean isExpired = before != null
                    && version.isExpiryTombstone()
                    && before.asTombstone().equals(version);
            if (before != null
                    && !before.equals(version)
                    && !isExpired
                    && !differInLifetimeAsRetries(before, version)) {
                reusedDots.add(version.dot() + " named " + before.writeId() + " and " + version.writeId());
            }
        }
    }
}
