package io.dynamo.server;

import io.dynamo.api.Codec;
import io.dynamo.api.Option;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.document.Document;
import io.dynamo.client.DynamoClient;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.internal.claim.StoreClaims;
import io.dynamo.internal.store.StoreContent;
import io.dynamo.internal.store.Stores;
import io.dynamo.json.Json;
import io.dynamo.proto.ClusterStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Opens a store as bytes, for the commands that read and write its keys. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
abstract class DataCommand implements Callable<Integer> {

    @ParentCommand
    DynamoCommand dynamo;

    @Parameters(index = "0", paramLabel = "STORE", description = "The name of the store.")
    String name;

    @Spec
    private CommandSpec spec;

    final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    abstract void run(DynamoClient client, Store<byte[]> store) throws IOException;

    /** Refuses a wrong combination of arguments, before the command connects. */
    void checkArguments() {}

    /** Called if the store does not exist. Opening it would create it, so by default the command fails here. */
    void onMissingStore(List<String> existingStores) {
        throw new NoSuchElementException("store " + name + " does not exist; the cluster has "
                + (existingStores.isEmpty() ? "none" : String.join(", ", existingStores)));
    }

    @Override
    public final Integer call() throws IOException {
        checkArguments();
        Stores.checkName(name);
        try (DynamoClient client = dynamo.connect()) {
            Map<String, StoreMode> modes = new TreeMap<>();
            client.admin().stores().forEach(store -> modes.put(store.name(), store.mode()));
            // A store gets its mode when it is first opened, so one without a mode counts as not existing.
            modes.values().removeIf(StoreMode.UNDECIDED::equals);
            if (!modes.containsKey(name)) {
                onMissingStore(List.copyOf(modes.keySet()));
            }
            run(
                    client,
                    client.store(
                            name,
                            Codec.bytes(),
                            modes.get(name) == StoreMode.LWW ? Reconciler.lastWriteWins() : Reconciler.siblings()));
        }
        return ExitCode.OK;
    }

    final ReadResult<byte[]> getExisting(Store<byte[]> store, String key, Option... options) {
        ReadResult<byte[]> read = store.get(key, options);
        if (read.siblings().isEmpty()) {
            throw new NoSuchElementException(name + "/" + key + " not found");
        }
        return read;
    }

    static ClusterStatus status(DynamoClient client) {
        try {
            return client.admin().status().toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Says that a field has no index, and which ones have; empty if it has one. */
    final Optional<String> missingIndex(DynamoClient client, String field) {
        List<String> indexed = MembershipMapper.indexedFields(status(client), name);
        return indexed.contains(field)
                ? Optional.empty()
                : Optional.of(Escapes.key("store " + name + " has no index of " + field + "; it has "
                        + (indexed.isEmpty() ? "none" : String.join(", ", indexed))));
    }

    /** Returns what a store is for, judging by the value of the key if it has one. */
    final StoreContent content(DynamoClient client, Store<byte[]> store, ReadResult<byte[]> read) {
        if (read.siblings().isEmpty()) {
            return StoreContent.of(store, () -> StoreContent.declaredIn(status(client), name));
        }
        return isRecord(read) ? StoreContent.DOCUMENTS : StoreContent.PLAIN;
    }

    /** Refuses to change a claim, because calls of {@code Claims} fail on any other value. */
    final void refuseClaim(String key, ReadResult<byte[]> read) {
        if (read.siblings().stream().anyMatch(StoreClaims::isClaim)) {
            throw new IllegalArgumentException(
                    name + "/" + key + " is a claim: change it through Claims in Java, or erase it with delete");
        }
    }

    static boolean isRecord(ReadResult<byte[]> read) {
        return read.siblings().stream().allMatch(StoreContent::isDocument);
    }

    static Optional<String> recordAsJson(ReadResult<byte[]> read) {
        return document(read).map(Json::of).map(Escapes::json);
    }

    /** Returns the merged siblings; empty unless each is a {@link Document}, the CRDT of a Java record. */
    static Optional<Document> document(ReadResult<byte[]> read) {
        return StoreContent.mergedDocument(read.siblings());
    }

    /** Returns the owner and the expiry of a claim as JSON; empty unless each sibling is a claim. */
    static Optional<String> claimAsJson(ReadResult<byte[]> read) {
        return StoreClaims.asJson(read, JsonLines::quote);
    }

    /** Returns a record or a claim as one line of JSON; empty for plain values. */
    static Optional<String> asJson(ReadResult<byte[]> read) {
        return recordAsJson(read).or(() -> claimAsJson(read));
    }

    /** Returns a record or a claim as one line of JSON, or else a line for each sibling. */
    static List<String> displayLines(ReadResult<byte[]> read) {
        return asJson(read)
                .map(List::of)
                .orElseGet(() -> read.siblings().stream().map(Escapes::value).toList());
    }
}
