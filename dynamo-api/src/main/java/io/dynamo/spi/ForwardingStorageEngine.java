package io.dynamo.spi;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards every call to another storage engine. To wrap an engine, extend this class and override the methods that
 * you want to change. A wrapper that implements {@link StorageEngine} directly inherits its default methods, and so
 * hides the wrapped engine's own, such as {@link #isFull} and {@link #onDamage}.
 */
public abstract class ForwardingStorageEngine implements StorageEngine {

    /** Creates the wrapper. */
    protected ForwardingStorageEngine() {}

    /** {@return the wrapped engine} Called for every forwarded call, on any thread. */
    protected abstract StorageEngine delegate();

    @Override
    public byte @Nullable [] get(KeySpace space, byte[] key) {
        return delegate().get(space, key);
    }

    @Override
    public Scan scan(KeySpace space, byte[] from, byte @Nullable [] to) {
        return delegate().scan(space, from, to);
    }

    @Override
    public void write(WriteBatch batch, Durability durability, Consumer<@Nullable StorageException> completion) {
        delegate().write(batch, durability, completion);
    }

    @Override
    public double writeQueueFill() {
        return delegate().writeQueueFill();
    }

    @Override
    public boolean isInMemory() {
        return delegate().isInMemory();
    }

    @Override
    public boolean isFull() {
        return delegate().isFull();
    }

    @Override
    public String fullReason() {
        return delegate().fullReason();
    }

    @Override
    public long remainingTombstoneCapacity() {
        return delegate().remainingTombstoneCapacity();
    }

    @Override
    public long remainingWriteIdCapacity() {
        return delegate().remainingWriteIdCapacity();
    }

    @Override
    public long freeBytes() {
        return delegate().freeBytes();
    }

    @Override
    public long durableSequence() {
        return delegate().durableSequence();
    }

    @Override
    public Optional<String> detectedRollback() {
        return delegate().detectedRollback();
    }

    @Override
    public void acknowledgeRollback() {
        delegate().acknowledgeRollback();
    }

    @Override
    public void onDamage(Consumer<StorageException> listener) {
        delegate().onDamage(listener);
    }

    @Override
    public void rebuild(Consumer<Sink> content, Consumer<@Nullable StorageException> completion) {
        delegate().rebuild(content, completion);
    }

    @Override
    public void eraseDeleted(Consumer<@Nullable StorageException> completion) {
        delegate().eraseDeleted(completion);
    }

    @Override
    public Map<String, Long> statistics() {
        return delegate().statistics();
    }

    @Override
    public void close() {
        delegate().close();
    }
}
