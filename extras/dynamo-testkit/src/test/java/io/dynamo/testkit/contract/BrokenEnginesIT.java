package io.dynamo.testkit.contract;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.StorageException;
import io.dynamo.spi.WriteBatch;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link StorageEngineContract} fails an engine that breaks one promise, and passes the same engine otherwise. */
class BrokenEnginesIT {

    /** A broken promise, with the start of the name of a test that detects it. */
    enum Fault {
        SCAN_ENDS_AFTER_100("scan_ofManyKeys"),
        SNAPSHOT_AT_FIRST_READ("scan_ofManyKeys"),
        KEYS_CUT_AT_255_BYTES("largeKeysAndValues"),
        VALUES_CUT_AT_1_MIB("largeKeysAndValues"),
        SEQUENCE_RESTARTS("reopen"),
        SEQUENCE_WRAPS_TO_ZERO("syncedCount"),
        FALSE_ROLLBACK("reopen"),
        DENIES_BEING_IN_MEMORY("reopen"),
        REBUILD_KEEPS_OLD_DATA("rebuild"),
        SIGNED_ORDER("scan_order"),
        ONE_KEY_SPACE("spaces"),
        EMPTY_VALUE_DELETES("emptyKeysAndValues"),
        RANGE_INCLUDES_END("scan_bounds"),
        REVERSED_RANGE_THROWS("deleteRange_emptyOrReversed"),
        OVERWRITES_ARRAYS("valueArrays"),
        BATCH_NOT_ATOMIC("batch_underConcurrentScans"),
        COMPLETES_EARLY("write_completion_isCalled"),
        COMPLETES_TWICE("write_completion_isCalled"),
        FAILED_READ_IS_MISSING("calls_afterClose"),
        SECOND_CLOSE_THROWS("close_twice"),
        CALLBACK_HOLDS_WRITE_LOCK("write_completion_mayScan");

        final String test;

        Fault(String test) {
            this.test = test;
        }
    }

    private final Map<Path, Disk> disks = new TreeMap<>();
    private @Nullable Fault fault;

    @Nested
    @Tag("deep")
    class Contract extends StorageEngineContract {
        @Override
        protected StorageEngine open(Path directory) {
            Disk disk = disks.computeIfAbsent(directory, any -> new Disk());
            return new Engine(fault == Fault.DENIES_BEING_IN_MEMORY ? new Disk() : disk);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CALLBACK_HOLDS_WRITE_LOCK")
    void brokenEngine_fails(Fault injected, @TempDir Path directory) {
        fault = injected;
        Contract contract = new Contract();
        contract.temporary = directory;
        ContractRuns.assertFails(contract, injected.test);
    }

    @Test
    @Tag("nightly")
    void deadlockedEngine_fails(@TempDir Path directory) {
        brokenEngine_fails(Fault.CALLBACK_HOLDS_WRITE_LOCK, directory);
    }

    private static final class Disk {
        final Map<KeySpace, TreeMap<byte[], byte[]>> spaces = new EnumMap<>(KeySpace.class);
        long sequence;
    }

    private final class Engine implements StorageEngine {
        private final Comparator<byte[]> order =
                fault == Fault.SIGNED_ORDER ? Arrays::compare : Arrays::compareUnsigned;
        private final Semaphore writeLock = new Semaphore(1);
        private final Disk disk;
        private final long sequenceAtOpen;
        private volatile boolean isClosed;

        Engine(Disk disk) {
            this.disk = disk;
            sequenceAtOpen = disk.sequence;
        }

        @Override
        public synchronized byte @Nullable [] get(KeySpace space, byte[] key) {
            if (isClosed && fault == Fault.FAILED_READ_IS_MISSING) {
                return null;
            }
            return map(space).get(cut(key, Fault.KEYS_CUT_AT_255_BYTES, 255));
        }

        @Override
        public void write(WriteBatch batch, Durability durability, Consumer<@Nullable StorageException> completion) {
            if (fault == Fault.COMPLETES_EARLY) {
                completion.accept(null);
                apply(batch);
            } else if (fault == Fault.BATCH_NOT_ATOMIC) {
                for (WriteBatch.Change change : batch.changes()) {
                    apply(change);
                    LockSupport.parkNanos(1_000_000); // the time that the disk takes
                }
                completion.accept(null);
            } else if (fault == Fault.CALLBACK_HOLDS_WRITE_LOCK) {
                writeLock.acquireUninterruptibly();
                apply(batch);
                Runnable complete = () -> {
                    completion.accept(null);
                    writeLock.release();
                };
                new Thread(complete).start();
            } else {
                apply(batch);
                completion.accept(null);
            }
            if (fault == Fault.COMPLETES_TWICE) {
                completion.accept(null);
            }
        }

        private synchronized void apply(WriteBatch batch) {
            checkOpen();
            batch.changes().forEach(this::apply);
            disk.sequence++;
        }

        private synchronized void apply(WriteBatch.Change change) {
            byte[] key = cut(change.key(), Fault.KEYS_CUT_AT_255_BYTES, 255);
            byte[] value = change.value();
            if (change.end() != null) {
                range(change.space(), key, change.end()).clear();
            } else if (value == null || (value.length == 0 && fault == Fault.EMPTY_VALUE_DELETES)) {
                map(change.space()).remove(key);
            } else {
                byte[] old = map(change.space()).put(key, cut(value, Fault.VALUES_CUT_AT_1_MIB, 1 << 20));
                if (old != null && fault == Fault.OVERWRITES_ARRAYS) {
                    Arrays.fill(old, (byte) 0);
                }
            }
        }

        @Override
        public Scan scan(KeySpace space, byte[] from, byte @Nullable [] to) {
            checkOpen();
            return new Scan() {
                private @Nullable Iterator<Map.Entry<byte[], byte[]>> entries =
                        fault == Fault.SNAPSHOT_AT_FIRST_READ ? null : snapshot(space, from, to);

                private Iterator<Map.Entry<byte[], byte[]>> entries() {
                    checkOpen();
                    entries = entries == null ? snapshot(space, from, to) : entries;
                    return entries;
                }

                @Override
                public boolean hasNext() {
                    return entries().hasNext();
                }

                @Override
                public Map.Entry<byte[], byte[]> next() {
                    return entries().next();
                }

                @Override
                public void close() {}
            };
        }

        private synchronized Iterator<Map.Entry<byte[], byte[]>> snapshot(
                KeySpace space, byte[] from, byte @Nullable [] to) {
            var copy = new TreeMap<>(range(space, from, to));
            long limit = fault == Fault.SCAN_ENDS_AFTER_100 ? 100 : Long.MAX_VALUE;
            return copy.entrySet().stream().limit(limit).iterator();
        }

        @Override
        public synchronized long durableSequence() {
            long sequence = disk.sequence - (fault == Fault.SEQUENCE_RESTARTS ? sequenceAtOpen : 0);
            return fault == Fault.SEQUENCE_WRAPS_TO_ZERO ? sequence % 8 : sequence;
        }

        @Override
        public Optional<String> detectedRollback() {
            return fault == Fault.FALSE_ROLLBACK && sequenceAtOpen > 0 ? Optional.of("lost") : Optional.empty();
        }

        @Override
        public synchronized void rebuild(Consumer<Sink> content, Consumer<@Nullable StorageException> completion) {
            if (fault != Fault.REBUILD_KEEPS_OLD_DATA) {
                disk.spaces.clear();
            }
            content.accept((space, key, value) -> map(space).put(key, value));
            completion.accept(null);
        }

        @Override
        public synchronized void close() {
            if (fault == Fault.SECOND_CLOSE_THROWS) {
                checkOpen();
            }
            isClosed = true;
            writeLock.release(); // ends a deadlocked callback
        }

        private TreeMap<byte[], byte[]> map(KeySpace space) {
            checkOpen();
            return disk.spaces.computeIfAbsent(
                    fault == Fault.ONE_KEY_SPACE ? KeySpace.META : space, any -> new TreeMap<>(order));
        }

        private SortedMap<byte[], byte[]> range(KeySpace space, byte[] from, byte @Nullable [] to) {
            if (to == null) {
                return map(space).tailMap(from);
            }
            byte[] end = order.compare(from, to) < 0 || fault == Fault.REVERSED_RANGE_THROWS ? to : from;
            return map(space).subMap(from, true, end, fault == Fault.RANGE_INCLUDES_END);
        }

        private void checkOpen() {
            if (isClosed) {
                throw new StorageException("closed", null);
            }
        }

        private byte[] cut(byte[] bytes, Fault when, int max) {
            return fault == when && bytes.length > max ? Arrays.copyOf(bytes, max) : bytes;
        }
    }
}
