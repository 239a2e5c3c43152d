package io.dynamo.core.client;

import io.dynamo.api.Context;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Option;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.api.WriteResult;
import io.dynamo.core.admission.OperationLimit;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.NodeSettings.Mode;
import io.dynamo.core.coordinator.CoordinatedRead;
import io.dynamo.core.coordinator.CoordinatedWrite;
import io.dynamo.core.coordinator.KeyPage;
import io.dynamo.core.coordinator.ReadPlan;
import io.dynamo.core.coordinator.RetryOutcomes;
import io.dynamo.core.coordinator.WriteCommand;
import io.dynamo.core.coordinator.WriteCommand.Attempt;
import io.dynamo.core.coordinator.WritePlan;
import io.dynamo.core.node.NodeCore;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.WriteWindow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Translates between an application's keys, values, contexts and options and the requests of the coordinator. Thread:
 * any.
 */
public final class StoreClient<V> {

    private final NodeCore node;
    private final StoreDefinition<V> definition;
    private final RequestOptionResolver resolver;
    private final ContextTokens tokens;
    private final WriteIdGenerator ids;
    private final WriteWindow writes;
    private final SessionTokens sessionTokens;
    private final boolean isLastWriteOnly;

    public StoreClient(
            NodeCore node,
            StoreDefinition<V> definition,
            ContextTokens tokens,
            WriteIdGenerator ids,
            WriteWindow writes) {
        this.node = node;
        this.definition = definition;
        this.resolver = new RequestOptionResolver(node.settings(), node::routing, definition.name());
        this.tokens = tokens;
        this.ids = ids;
        this.writes = writes;
        this.sessionTokens =
                new SessionTokens(node.settings(), tokens, () -> node.runtime().wallMillis());
        this.isLastWriteOnly = node.settings().store(definition.name()).mode() == Mode.LWW;
    }

    /**
     * Admits an operation if the caller has enough stack, and the node is below its operation limit. {@link #leave} must
     * follow.
     *
     * @param repeated the id of the write that the application retries; null if there is none
     * @throws DynamoException if the limit is reached; nothing was begun
     */
    public void enter(String verb, String key, @Nullable WriteId repeated) {
        OperationLimit limit = node.limit();
        limit.stack().check();
        if (limit.enter()) {
            return;
        }
        String name = key.isEmpty() ? definition.name() : definition.name() + "/" + key;
        OverloadedException refusal =
                new OverloadedException(verb + " " + name + ": " + limit.refusal(), OperationLimit.RETRY_AFTER);
        throw repeated == null ? refusal : RetryOutcomes.asUnknown(name, repeated, refusal);
    }

    /** Sends an asynchronous write, unless too many others are in flight. A retry is sent anyway. */
    CompletableFuture<CoordinatedWrite> sendInWindow(Write write, WritePlan plan) {
        if (write.command().attempt() == Attempt.RETRY_ELSEWHERE) {
            return send(write, plan);
        }
        return writes.send(
                plan.timeoutNanos(),
                leftNanos -> send(write, plan.within(leftNanos)),
                () -> tooManyWrites("write", write.key()));
    }

    /** Begins an asynchronous update, unless too many others are in flight. */
    <T> CompletableFuture<T> updateInWindow(String key, Supplier<CompletableFuture<T>> update) {
        return writes.update(update, () -> tooManyWrites("update", key));
    }

    private OverloadedException tooManyWrites(String verb, String key) {
        return new OverloadedException(
                verb + " " + definition.name() + "/" + key + ": " + WriteWindow.REFUSAL, OperationLimit.RETRY_AFTER);
    }

    /** Ends an operation that {@link #enter} has admitted. */
    void leave() {
        node.limit().leave();
    }

    /** Counts an operation towards the limit until it is done, although its caller has given up. */
    void keepPlaceUntil(CompletionStage<?> done) {
        node.limit().keepUntil(done);
    }

    /** Throws if the key is not valid. */
    void check(String key) {
        var unused = bytes(key);
    }

    public StoreDefinition<V> definition() {
        return definition;
    }

    /** Returns the plan of a read of a key. */
    ReadPlan readPlan(String key, Option... options) {
        ReadPlan plan = resolver.read(options);
        Context session = RequestOptionResolver.session(options);
        return session.isNone() ? plan : plan.in(sessionTokens.of(session, definition.name(), bytes(key)));
    }

    /** Returns the plan of a key listing. */
    public ReadPlan keysPlan(Option... options) {
        if (!RequestOptionResolver.session(options).isNone()) {
            throw new IllegalArgumentException(
                    "option session applies to a single key, not to the key listing of store " + definition.name()
                            + ": remove the option");
        }
        return resolver.read(options);
    }

    WritePlan writePlan(Option... options) {
        return resolver.write(options);
    }

    CompletableFuture<CoordinatedRead> get(String key, ReadPlan plan) {
        return node.get(definition.name(), bytes(key), plan);
    }

    TypedReadResult<V> toRead(String key, CoordinatedRead result) {
        List<Version> alive = new ArrayList<>(1);
        VersionSet visible = isLastWriteOnly ? result.set().lastWriteOnly() : result.set();
        for (Version version : visible.asOf(node.runtime().wallMillis()).distinctWrites()) {
            if (!version.isTombstone()) {
                alive.add(version);
            }
        }
        Context context = tokens.context(
                definition.name(),
                bytes(key),
                result.set().context(),
                result.set().highestTimestamp());
        return new TypedReadResult<>(definition, key, alive, context, result);
    }

    /**
     * Holds a write that can be sent, and retried.
     *
     * @param key the key
     * @param keyBytes the key in UTF-8
     * @param command the write
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Write(String key, byte[] keyBytes, WriteCommand command) {
        /** Returns the retry of a write whose outcome is unknown: any coordinator may have minted it. */
        Write again() {
            return new Write(
                    key,
                    keyBytes,
                    new WriteCommand(
                            command.id(),
                            command.seen(),
                            command.blind(),
                            command.seenTimestamp(),
                            command.value(),
                            Attempt.RETRY_ELSEWHERE));
        }
    }

    Write write(String key, @Nullable V value, Context context, Option... options) {
        Option.Id given = RequestOptionResolver.name(options);
        if (given == null) {
            return write(key, value, context, ids.next(), Attempt.ANONYMOUS);
        }
        checkTimeOf(given);
        return write(key, value, context, given.id(), given.repeated() ? Attempt.RETRY_ELSEWHERE : Attempt.FIRST);
    }

    /**
     * Refuses a write id that is too old to be retried, or so far in the future that it would be remembered too long.
     */
    private void checkTimeOf(Option.Id given) {
        NodeSettings.Requests requests = node.settings().requests();
        long age = node.runtime().wallMillis() - given.id().epochMillis();
        long windowMillis = requests.idTtl().toMillis();
        long skewMillis = requests.clockSkewMax().toMillis();
        // The coordinator judges the age of a retry, as it may know the first attempt.
        boolean isTooOld = !given.repeated() && age > windowMillis;
        if (isTooOld || -age > skewMillis) {
            throw new WriteIdException("write id " + given.id() + " of a "
                    + (given.repeated() ? "repeated" : "new") + " write is " + age
                    + " ms old; allowed: up to write-id.retention = " + windowMillis
                    + " ms, and ahead by up to clock.skew-max = "
                    + skewMillis + " ms");
        }
    }

    /** Creates a write that {@code update} may retry. */
    Write repeatable(String key, @Nullable V value, Context context) {
        return write(key, value, context, ids.next(), Attempt.FIRST);
    }

    private Write write(String key, @Nullable V value, Context context, WriteId id, Attempt attempt) {
        byte[] keyBytes = bytes(key);
        byte[] encoded = value == null ? null : encode(key, value);
        if (context.isNone()) {
            return new Write(key, keyBytes, new WriteCommand(id, CausalContext.EMPTY, true, 0, encoded, attempt));
        }
        ContextTokens.Seen seen = tokens.open(context, definition.name(), keyBytes);
        return new Write(
                key, keyBytes, new WriteCommand(id, seen.causal(), false, seen.highestTimestamp(), encoded, attempt));
    }

    CompletableFuture<CoordinatedWrite> send(Write write, WritePlan plan) {
        return node.put(definition.name(), write.keyBytes(), write.command(), plan);
    }

    /** Remembers the id of a write whose caller has given up: an exception told it the id, so it may retry. */
    void rememberAbandoned(Write write, CompletableFuture<CoordinatedWrite> sent) {
        if (write.command().attempt() == Attempt.ANONYMOUS) {
            node.remember(definition.name(), write.keyBytes(), write.command().id(), sent);
        }
    }

    /**
     * Returns the receipt. Its context is the caller's plus the new dot, without other versions that the coordinator
     * knows.
     */
    WriteResult toResult(Write write, CoordinatedWrite result) {
        Context context = tokens.context(
                definition.name(),
                write.keyBytes(),
                write.command().seen().with(result.dot()),
                Math.max(write.command().seenTimestamp(), result.timestamp()));
        List<String> acknowledged = new ArrayList<>(3);
        List<String> hinted = new ArrayList<>(0);
        for (ReplicaAnswer answer : result.answers()) {
            if (answer.status() == ReplicaAnswer.Status.ACKNOWLEDGED
                    || answer.status() == ReplicaAnswer.Status.HINTED) {
                acknowledged.add(answer.node());
            }
            if (answer.status() == ReplicaAnswer.Status.HINTED) {
                hinted.add(answer.node());
            }
        }
        return new WriteResult(
                context, write.command().id(), result.coordinator(), acknowledged, hinted, result.trace());
    }

    public CompletableFuture<KeyPage> keys(int partition, byte[] after, ReadPlan plan) {
        return node.keys(definition.name(), partition, after, plan);
    }

    int partitions() {
        return node.partitions();
    }

    private byte[] encode(String key, V value) {
        byte[] bytes = Objects.requireNonNull(definition.codec().encode(value), "a codec must not return null");
        int max = node.settings().limits().valueBytesMax();
        if (bytes.length > max) {
            throw new IllegalArgumentException("the value of " + definition.name() + "/" + key + " has " + bytes.length
                    + " bytes; limits.value is " + max + " bytes");
        }
        return bytes;
    }

    private byte[] bytes(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        int max = node.settings().limits().keyBytesMax();
        if (bytes.length == 0 || bytes.length > max) {
            throw new IllegalArgumentException("a key of " + bytes.length + " bytes in store " + definition.name()
                    + "; 1 to " + max + " bytes (limits.key) are allowed");
        }
        // UTF-8 replaces half a surrogate pair by '?', so that two different keys would become one.
        for (int i = 0; i < key.length(); i++) {
            if (Character.isSurrogate(key.charAt(i))) {
                if (!new String(bytes, StandardCharsets.UTF_8).equals(key)) {
                    throw new IllegalArgumentException(
                            "a key of store " + definition.name() + " has half a surrogate pair at character " + i);
                }
                break;
            }
        }
        return bytes;
    }
}
