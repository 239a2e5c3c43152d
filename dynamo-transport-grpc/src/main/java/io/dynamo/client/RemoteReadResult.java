package io.dynamo.client;

import io.dynamo.api.ConflictException;
import io.dynamo.api.Context;
import io.dynamo.api.ReadResult;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Trace;
import io.dynamo.api.ValueException;
import io.dynamo.client.mapping.TraceMapper;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.client.proto.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Holds the decoded values of a read, and merges siblings on demand (Dynamo §4.4). */
final class RemoteReadResult<V> implements ReadResult<V> {

    private final StoreDefinition<V> definition;
    private final String key;
    private final GetResponse response;
    private final Context context;
    private final List<V> siblings;

    RemoteReadResult(StoreDefinition<V> definition, String key, GetResponse response) {
        this.definition = definition;
        this.key = key;
        this.response = response;
        this.context = Context.ofBytes(response.getContext().toByteArray());
        this.siblings = decoded();
    }

    private List<V> decoded() {
        List<V> decoded = new ArrayList<>(response.getValuesCount());
        for (Value value : response.getValuesList()) {
            try {
                decoded.add(Objects.requireNonNull(
                        definition.codec().decode(value.getData().toByteArray()), "a codec must not return null"));
            } catch (Exception | Error e) {
                // Also checked exceptions, which Kotlin does not declare: only this exception has a way out.
                throw failed("the codec", "cannot read the value of", e);
            }
        }
        return Collections.unmodifiableList(decoded);
    }

    private ValueException failed(String what, String how, Throwable cause) {
        return new ValueException(
                what + " of store " + definition.name() + " " + how + " key " + key,
                cause,
                context,
                response.getValuesList().stream()
                        .map(value -> value.getData().toByteArray())
                        .toList());
    }

    @Override
    public Optional<V> value() {
        if (siblings.isEmpty()) {
            return Optional.empty();
        }
        if (siblings.size() == 1) {
            return Optional.of(siblings.get(0));
        }
        if (definition.reconciler() == Reconciler.<V>siblings()) {
            throw new ConflictException(
                    definition.name() + "/" + key + " has " + siblings.size()
                            + " concurrent values: choose from siblings() and put the result",
                    siblings);
        }
        return Optional.of(
                definition.reconciler() == Reconciler.<V>lastWriteWins()
                        ? siblings.get(response.getLatest())
                        : merged());
    }

    private V merged() {
        V merged = siblings.get(0);
        for (V value : siblings.subList(1, siblings.size())) {
            try {
                merged = Objects.requireNonNull(
                        definition.reconciler().merge(merged, value), "a reconciler must not return null");
            } catch (Exception | Error e) {
                throw failed("the reconciler", "failed on", e);
            }
        }
        return merged;
    }

    @Override
    public List<V> siblings() {
        return siblings;
    }

    @Override
    public Context context() {
        return context;
    }

    @Override
    public boolean sessionExpired() {
        return response.getSessionExpired();
    }

    @Override
    public Trace trace() {
        return TraceMapper.fromProto(response.getTrace());
    }

    @Override
    public String toString() {
        return definition.name() + "/" + key + "=" + siblings;
    }
}
