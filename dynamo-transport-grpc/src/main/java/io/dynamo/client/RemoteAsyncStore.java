package io.dynamo.client;

import com.google.protobuf.ByteString;
import io.dynamo.api.AsyncStore;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReadResult;
import io.dynamo.api.WriteResult;
import io.dynamo.client.FailoverCall.Operation;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.DeleteRequest;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.KeyValueGrpc;
import io.dynamo.client.proto.KeysRequest;
import io.dynamo.client.proto.KeysResponse;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.client.proto.WriteName;
import io.dynamo.client.proto.WriteOptions;
import io.dynamo.client.proto.WriteResponse;
import io.grpc.MethodDescriptor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads and writes a store of a remote cluster without blocking. The application's code runs on callback threads. */
final class RemoteAsyncStore<V> implements AsyncStore<V> {

    /** How often an update is started again, and how often one of its writes is retried. */
    private static final int TRIES_MAX = 3;

    private final Connection connection;
    private final StoreDefinition<V> definition;
    private final UpdateQueue updateQueue;
    private final Executor callbacks;

    RemoteAsyncStore(Connection connection, StoreDefinition<V> definition) {
        this.connection = connection;
        this.definition = definition;
        this.updateQueue = new UpdateQueue(connection::newActor);
        this.callbacks = connection.callbacks();
    }

    StoreDefinition<V> definition() {
        return definition;
    }

    @Override
    public CompletionStage<ReadResult<V>> get(String key, Option... options) {
        Objects.requireNonNull(key, "key");
        OptionMapper.refuseNull(options);
        check(key);
        return onCallbackThread(result(key, options));
    }

    private CompletableFuture<ReadResult<V>> result(String key, Option... options) {
        GetRequest request = GetRequest.newBuilder()
                .setCluster(connection.ring().cluster())
                .setStore(definition.name())
                .setKey(key)
                .setOptions(OptionMapper.read(options))
                .build();
        Operation<GetRequest, GetResponse> operation = new Operation<>(
                "get " + place(key), KeyValueGrpc.getGetMethod(), repeated -> request, null, timeout(options), true);
        return connection
                .ask(operation, key, false, GetResponse::getRing)
                .thenApplyAsync(response -> new RemoteReadResult<>(definition, key, response), callbacks);
    }

    @Override
    public CompletionStage<WriteResult> put(String key, V value, Context context, Option... options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(context, "context");
        OptionMapper.refuseNull(options);
        check(key);
        return onCallbackThread(write(named(options), key, encoded(value), context, options));
    }

    @Override
    public CompletionStage<WriteResult> delete(String key, Context context, Option... options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(context, "context");
        OptionMapper.refuseNull(options);
        check(key);
        return onCallbackThread(write(named(options), key, null, context, options));
    }

    private ByteString encoded(V value) {
        return ByteString.copyFrom(
                Objects.requireNonNull(definition.codec().encode(value), "a codec must not return null"));
    }

    /** Returns the id of a write: the last one among the options, or a new one. */
    Option.Id named(Option... options) {
        Option.Id name = null;
        for (Option option : options) {
            name = option instanceof Option.Id given ? given : name;
        }
        return name == null ? new Option.Id(connection.newWriteId(), false) : name;
    }

    private CompletableFuture<WriteResult> write(
            Option.Id name, String key, @Nullable ByteString value, Context context, Option... options) {
        WriteOptions chosen = OptionMapper.write(options);
        CompletableFuture<WriteResponse> written;
        if (value == null) {
            DeleteRequest delete = DeleteRequest.newBuilder()
                    .setCluster(connection.ring().cluster())
                    .setStore(definition.name())
                    .setKey(key)
                    .setSeen(ApiMapper.seen(context))
                    .setOptions(chosen)
                    .build();
            written = send(
                    "delete",
                    KeyValueGrpc.getDeleteMethod(),
                    name,
                    key,
                    timeout(options),
                    wireName -> delete.toBuilder().setName(wireName).build());
        } else {
            PutRequest put = PutRequest.newBuilder()
                    .setCluster(connection.ring().cluster())
                    .setStore(definition.name())
                    .setKey(key)
                    .setValue(value)
                    .setSeen(ApiMapper.seen(context))
                    .setOptions(chosen)
                    .build();
            written = send(
                    "put",
                    KeyValueGrpc.getPutMethod(),
                    name,
                    key,
                    timeout(options),
                    wireName -> put.toBuilder().setName(wireName).build());
        }
        return written.thenApply(ApiMapper::result);
    }

    private <T> CompletableFuture<WriteResponse> send(
            String verb,
            MethodDescriptor<T, WriteResponse> method,
            Option.Id name,
            String key,
            Duration timeout,
            Function<WriteName, T> named) {
        Operation<T, WriteResponse> operation = new Operation<>(
                verb + " " + place(key),
                method,
                repeated -> named.apply(ApiMapper.name(name.id(), repeated)),
                name.id(),
                timeout,
                true);
        return connection.ask(operation, key, name.repeated(), WriteResponse::getRing);
    }

    @Override
    public CompletionStage<Optional<V>> update(String key, UnaryOperator<Optional<V>> change, Option... options) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(change, "change");
        OptionMapper.refuseNull(options);
        check(key);
        UpdateQueue.Turn turn;
        try {
            turn = updateQueue.take(key);
        } catch (OverloadedException e) {
            return CompletableFuture.failedStage(e);
        }
        Update<V> update = new Update<>(
                key, change, turn, System.nanoTime() + timeout(options).toNanos(), options);
        // Usually nobody waits before it. Then too many updates are refused on the caller's thread, which they slow
        // down.
        Executor executor = turn.ready().isDone() ? Runnable::run : callbacks;
        return onCallbackThread(awaitTurn(turn, key, timeout(options))
                .thenComposeAsync(
                        ignored -> connection
                                .update(place(key), () -> turn(TRIES_MAX, update))
                                .whenComplete((done, failure) -> {
                                    if (failure != null && outcome(failure) == Outcome.NOT_APPLIED) {
                                        turn.notApplied();
                                    }
                                    turn.end();
                                }),
                        executor));
    }

    /** Waits until previous updates of the key have ended. Fails if that takes longer than the limit. */
    private CompletableFuture<Void> awaitTurn(UpdateQueue.Turn turn, String key, Duration limit) {
        CompletableFuture<Void> mine = new CompletableFuture<>();
        CompletableFuture<Void> previous = turn.ready();
        if (!previous.isDone()) {
            var unused = connection.after(limit).thenRun(() -> {
                if (mine.completeExceptionally(UpdateQueue.late(key))) {
                    turn.leave();
                }
            });
        }
        var unused = previous.thenRun(() -> mine.complete(null));
        return mine;
    }

    /**
     * An update in progress.
     *
     * @param deadlineNanos the time at which the whole update must have ended
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Update<V>(
            String key,
            UnaryOperator<Optional<V>> change,
            UpdateQueue.Turn turn,
            long deadlineNanos,
            Option... options) {

        /** Returns the options of the next request, whose timeout is the remaining time. */
        Option[] rest() {
            Option[] rest = Arrays.copyOf(options, options.length + 1);
            rest[options.length] = Option.timeoutAtMost(Duration.ofNanos(Math.max(1, leftNanos())));
            return rest;
        }

        long leftNanos() {
            return deadlineNanos - System.nanoTime();
        }
    }

    /** Reads, changes and writes. Starts again from the read only if nothing was applied. */
    private CompletableFuture<Optional<V>> turn(int tries, Update<V> update) {
        return result(update.key(), update.rest())
                .thenComposeAsync(
                        readResult -> {
                            Optional<V> changed = update.turn().apply(update.change(), readResult.value());
                            ByteString value = changed.map(this::encoded).orElse(null);
                            Option.Id name = new Option.Id(connection.newWriteId(), false);
                            return untilKnown(TRIES_MAX, name, value, readResult.context(), update)
                                    .thenApply(result -> changed);
                        },
                        callbacks)
                .exceptionallyComposeAsync(
                        failure -> {
                            if (tries <= 1 || update.leftNanos() <= 0 || !isWorthRestarting(unwrap(failure))) {
                                return CompletableFuture.failedFuture(unwrap(failure));
                            }
                            update.turn().notApplied();
                            return turn(tries - 1, update);
                        },
                        callbacks);
    }

    /** Writes, and retries the same write while its outcome is unknown. */
    private CompletableFuture<WriteResult> untilKnown(
            int tries, Option.Id name, @Nullable ByteString value, Context context, Update<V> update) {
        return write(name, update.key(), value, context, update.rest())
                .exceptionallyComposeAsync(
                        failure -> tries > 1 && update.leftNanos() > 0 && outcome(failure) == Outcome.UNKNOWN
                                ? untilKnown(tries - 1, new Option.Id(name.id(), true), value, context, update)
                                : CompletableFuture.failedFuture(unwrap(failure)),
                        callbacks);
    }

    private static boolean isWorthRestarting(Throwable failure) {
        return outcome(failure) == Outcome.NOT_APPLIED
                && (failure instanceof QuorumException || failure instanceof OverloadedException);
    }

    private static @Nullable Outcome outcome(Throwable failure) {
        return unwrap(failure) instanceof DynamoException known ? known.outcome() : null;
    }

    @Override
    public CompletionStage<List<String>> keys(Option... options) {
        OptionMapper.refuseNull(options);
        return onCallbackThread(keysFrom(ByteString.EMPTY, new ArrayList<>(), options));
    }

    private CompletableFuture<List<String>> keysFrom(ByteString page, List<String> all, Option... options) {
        return page(page, options)
                .thenComposeAsync(
                        response -> {
                            all.addAll(response.getKeysList());
                            return response.getNextPage().isEmpty()
                                    ? CompletableFuture.completedFuture(all)
                                    : keysFrom(response.getNextPage(), all, options);
                        },
                        callbacks);
    }

    CompletableFuture<KeysResponse> page(ByteString page, Option... options) {
        KeysRequest request = KeysRequest.newBuilder()
                .setCluster(connection.ring().cluster())
                .setStore(definition.name())
                .setPage(page)
                .setOptions(OptionMapper.read(options))
                .build();
        return connection.askAny(
                new Operation<>(
                        "keys of " + definition.name(),
                        KeyValueGrpc.getKeysMethod(),
                        repeated -> request,
                        null,
                        timeout(options),
                        // Not hedged: a page of a sparse store may take long.
                        false),
                KeysResponse::getRing);
    }

    Duration timeout(Option... options) {
        return OptionMapper.timeout(connection.timeout(), options);
    }

    private String place(String key) {
        return definition.name() + "/" + key;
    }

    /** Checks the key, and the caller's stack, before anything is begun. */
    private void check(String key) {
        connection.checkStack();
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        // Invalid Unicode would be encoded as '?', so that different keys could become the same.
        if (bytes.length == 0 || !new String(bytes, StandardCharsets.UTF_8).equals(key)) {
            throw new IllegalArgumentException("a key of store " + definition.name() + " is "
                    + (bytes.length == 0 ? "empty" : "not valid Unicode text")
                    + "; allowed: text of at least 1 byte as UTF-8");
        }
    }

    /**
     * Completes on a callback thread, with the exception that the blocking call would throw. If the operation was refused at
     * once, the stage has failed already.
     */
    private <T> CompletionStage<T> onCallbackThread(CompletableFuture<T> inner) {
        CompletableFuture<T> result = new CompletableFuture<>();
        // Nobody can have added a callback yet.
        Executor executor = inner.isCompletedExceptionally() ? Runnable::run : callbacks;
        var unused = inner.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(unwrap(failure));
                    }
                },
                executor);
        return result;
    }

    static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
    }
}
