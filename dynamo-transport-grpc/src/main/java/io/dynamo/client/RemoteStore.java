package io.dynamo.client;

import com.google.protobuf.ByteString;
import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteResult;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.KeysResponse;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Reads and writes a store of a remote cluster, blocking until {@link RemoteAsyncStore} has completed. */
final class RemoteStore<V> implements Store<V> {

    private final RemoteAsyncStore<V> async;

    RemoteStore(Connection connection, StoreDefinition<V> definition) {
        this.async = new RemoteAsyncStore<>(connection, definition);
    }

    StoreDefinition<V> definition() {
        return async.definition();
    }

    @Override
    public ReadResult<V> get(String key, Option... options) {
        Objects.requireNonNull(key, "key");
        OptionMapper.refuseNull(options);
        return await("get " + key, async.get(key, options), Outcome.NOT_APPLIED, null);
    }

    @Override
    public WriteResult put(String key, V value, Context context, Option... options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(context, "context");
        OptionMapper.refuseNull(options);
        Named named = named(options);
        return await("put " + key, async.put(key, value, context, named.options()), Outcome.UNKNOWN, named.id());
    }

    @Override
    public WriteResult delete(String key, Context context, Option... options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(context, "context");
        OptionMapper.refuseNull(options);
        Named named = named(options);
        return await("delete " + key, async.delete(key, context, named.options()), Outcome.UNKNOWN, named.id());
    }

    @Override
    public Optional<V> update(String key, UnaryOperator<Optional<V>> change, Option... options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(change, "change");
        OptionMapper.refuseNull(options);
        return await("update " + key, async.update(key, change, options), Outcome.UNKNOWN, null);
    }

    @Override
    public Stream<String> keys(Option... options) {
        OptionMapper.refuseNull(options);
        Iterator<String> keys = new Keys(options);
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(keys, Spliterator.DISTINCT | Spliterator.NONNULL), false);
    }

    @Override
    public AsyncStore<V> async() {
        return async;
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Named(WriteId id, Option... options) {}

    /** Chooses the id of a write beforehand, so that an interrupted caller gets it and can retry the write. */
    private Named named(Option... options) {
        Option.Id name = async.named(options);
        Option[] more = Arrays.copyOf(options, options.length + 1);
        more[options.length] = name;
        return new Named(name.id(), more);
    }

    /** Waits without a time limit, because every request has a deadline of its own. */
    static <T> T await(String operation, CompletionStage<T> stage, Outcome interruptedOutcome, @Nullable WriteId id) {
        try {
            return stage.toCompletableFuture().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            QuorumException interrupted =
                    new QuorumException(operation + ": interrupted", interruptedOutcome, 1, 0, List.of(), id);
            interrupted.addSuppressed(e);
            throw interrupted;
        } catch (ExecutionException e) {
            Throwable cause = RemoteAsyncStore.unwrap(e.getCause() == null ? e : e.getCause());
            if (cause instanceof RuntimeException failure) {
                // Adds the caller's stack trace, which the exception of another thread lacks.
                failure.addSuppressed(new CallSite(operation));
                throw failure;
            }
            if (cause instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException(operation + " failed", cause);
        }
    }

    /** Carries the stack trace of a blocking call. */
    private static final class CallSite extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CallSite(String operation) {
            super("called here: " + operation);
        }
    }

    /** Iterates over the keys of the store, fetching each page when it is needed. */
    private final class Keys implements Iterator<String> {
        private final Option[] options;
        private Iterator<String> page = List.<String>of().iterator();
        private @Nullable ByteString next = ByteString.EMPTY;

        Keys(Option... options) {
            this.options = options;
        }

        @Override
        public boolean hasNext() {
            while (!page.hasNext() && next != null) {
                KeysResponse response = await("keys", async.page(next, options), Outcome.NOT_APPLIED, null);
                page = response.getKeysList().iterator();
                next = response.getNextPage().isEmpty() ? null : response.getNextPage();
            }
            return page.hasNext();
        }

        @Override
        public String next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return page.next();
        }
    }
}
