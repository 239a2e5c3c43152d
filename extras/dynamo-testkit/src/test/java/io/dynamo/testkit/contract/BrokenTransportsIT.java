package io.dynamo.testkit.contract;

import io.dynamo.spi.Address;
import io.dynamo.spi.Frame;
import io.dynamo.spi.Transport;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * {@link TransportContract} fails a transport that breaks one promise. Otherwise it passes the same transport, which
 * loses, duplicates and reorders frames, as it may.
 */
class BrokenTransportsIT {
    private static final int FRAME_BYTES_MAX = 1 << 20;
    private static final String FOUND_BY_TIMEOUT = "(BLOCKS|NEVER)_.*";

    /** A broken promise, with the start of the name of a test that detects it. */
    enum Fault {
        FLIPS_BITS("frames_ofMixedSizes"),
        SPLITS_FRAMES("frames_ofMixedSizes"),
        REUSES_ARRAYS("send_byManyThreads"),
        BROADCASTS("frame_sentToOneNode"),
        IGNORES_CLUSTER("send_toAnotherCluster"),
        DELIVERS_INLINE("send_evenToItself"),
        THROWS_IF_UNREACHABLE("send_toAnAddressWithoutNode"),
        UNBOUNDED_QUEUE("send_toAStalledReceiver"),
        ACCEPTS_OVERSIZED_FRAMES("send_ofAFrameOverTheLimit"),
        SENDS_AFTER_CLOSE("send_beforeStartOrAfterClose"),
        RETURNS_PORT_ZERO("start_withPortZero"),
        KEEPS_PORT("start_withPortZero"),
        ERROR_OMITS_ADDRESS("start_onATakenAddress"),
        SECOND_CLOSE_THROWS("close_twice"),
        BLOCKS_IF_FULL("send_toAStalledReceiver"),
        BLOCKS_IF_UNREACHABLE("send_toAnAddressWithoutNode"),
        NEVER_RECONNECTS("peer_thatRestarts"),
        NEVER_SENDS_EMPTY_FRAMES("frame_ofAnySize"),
        NEVER_SENDS_TO_ITSELF("send_evenToItself");

        final String test;

        Fault(String test) {
            this.test = test;
        }
    }

    private final Map<Address, Endpoint> listening = new ConcurrentHashMap<>();
    private final AtomicInteger ports = new AtomicInteger();
    private final Random random = new Random(1);
    private @Nullable Fault fault;

    @Nested
    @Tag("deep")
    class Contract extends TransportContract {
        @Override
        protected Transport open(String cluster, String node, int port) {
            return new Endpoint(cluster, port == 0 ? ports.incrementAndGet() : port);
        }
    }

    @AfterEach
    void stopThreads() {
        listening.values().forEach(endpoint -> endpoint.thread.interrupt());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = FOUND_BY_TIMEOUT)
    @Tag("deep")
    void brokenTransport_fails(Fault injected) {
        fault = injected;
        ContractRuns.assertFails(new Contract(), injected.test);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = FOUND_BY_TIMEOUT)
    @Tag("nightly")
    void hangingTransport_fails(Fault injected) {
        brokenTransport_fails(injected);
    }

    private final class Endpoint implements Transport {
        private final BlockingDeque<byte[]> queue =
                new LinkedBlockingDeque<>(fault == Fault.UNBOUNDED_QUEUE ? Integer.MAX_VALUE : 10_000);
        private final Map<Address, Endpoint> firstPeers = new ConcurrentHashMap<>();
        private final Map<Integer, byte[]> arraysBySize = new ConcurrentHashMap<>();
        private final Thread thread = new Thread(this::deliverUntilClosed);
        private final String cluster;
        private final Address address;
        private volatile Receiver receiver = frame -> {};
        private volatile boolean isOpen;

        Endpoint(String cluster, int port) {
            this.cluster = cluster;
            this.address = new Address("here", port);
        }

        @Override
        public Address start(Receiver newReceiver) {
            if (listening.putIfAbsent(address, this) != null) {
                throw new IllegalStateException(fault == Fault.ERROR_OMITS_ADDRESS ? "in use" : address + " is in use");
            }
            receiver = newReceiver;
            isOpen = true;
            thread.start();
            return fault == Fault.RETURNS_PORT_ZERO ? new Address("here", 0) : address;
        }

        @Override
        public boolean send(Address to, Frame frame) {
            if ((!isOpen && fault != Fault.SENDS_AFTER_CLOSE)
                    || (frame.size() > FRAME_BYTES_MAX && fault != Fault.ACCEPTS_OVERSIZED_FRAMES)
                    || (frame.size() == 0 && fault == Fault.NEVER_SENDS_EMPTY_FRAMES)
                    || (to.equals(address) && fault == Fault.NEVER_SENDS_TO_ITSELF)) {
                return false;
            }
            Endpoint peer = fault == Fault.NEVER_RECONNECTS
                    ? firstPeers.computeIfAbsent(to, listening::get)
                    : listening.get(to);
            if (peer == null || (!peer.cluster.equals(cluster) && fault != Fault.IGNORES_CLUSTER)) {
                if (fault == Fault.THROWS_IF_UNREACHABLE) {
                    throw new IllegalStateException("connection refused");
                }
                return refuse(Fault.BLOCKS_IF_UNREACHABLE);
            }
            if (fault == Fault.DELIVERS_INLINE) {
                peer.receiver.receive(frame);
                return true;
            }
            if (fault == Fault.BROADCASTS) {
                listening.values().forEach(other -> other.enqueue(frame.bytes()));
            }
            return peer.enqueue(frame.bytes()) || refuse(Fault.BLOCKS_IF_FULL);
        }

        private boolean refuse(Fault blocking) {
            if (fault == blocking) {
                LockSupport.parkNanos(100_000_000);
            }
            return false;
        }

        private boolean enqueue(byte[] bytes) {
            return switch (random.nextInt(100)) {
                case 0 -> true; // lost
                case 1 -> queue.offerFirst(bytes) && queue.offerLast(bytes);
                default -> queue.offerLast(bytes);
            };
        }

        private void deliverUntilClosed() {
            try {
                while (isOpen) {
                    deliver(queue.take().clone());
                }
            } catch (InterruptedException closed) {
                queue.clear();
            }
        }

        private void deliver(byte[] bytes) {
            byte[] delivered = bytes;
            if (fault == Fault.FLIPS_BITS && random.nextInt(50) == 0) {
                bytes[bytes.length - 1] ^= 1;
            } else if (fault == Fault.SPLITS_FRAMES && random.nextInt(50) == 0) {
                receiver.receive(Frame.of(Arrays.copyOf(bytes, bytes.length / 2)));
                delivered = Arrays.copyOfRange(bytes, bytes.length / 2, bytes.length);
            } else if (fault == Fault.REUSES_ARRAYS) {
                delivered = arraysBySize.computeIfAbsent(bytes.length, byte[]::new);
                System.arraycopy(bytes, 0, delivered, 0, bytes.length);
            }
            receiver.receive(Frame.of(delivered));
        }

        @Override
        public int maxFrameBytes() {
            return FRAME_BYTES_MAX;
        }

        @Override
        public void close() {
            if (!isOpen && fault == Fault.SECOND_CLOSE_THROWS) {
                throw new IllegalStateException("already closed");
            }
            isOpen = false;
            thread.interrupt();
            if (fault != Fault.KEEPS_PORT) {
                listening.remove(address, this);
            }
        }
    }
}
