package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.AsyncStore;
import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.api.inspect.EventSubscription;
import io.dynamo.api.inspect.Inspectable;
import io.dynamo.core.admin.StagingInspector;
import io.dynamo.tests.repository.PatientNodes;
import io.dynamo.testsupport.NullArguments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NullArgumentsOfANodeTest {

    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(int.class, 1),
            Map.entry(String.class, "k"),
            Map.entry(Object.class, "value"),
            Map.entry(Collection.class, List.of()),
            Map.entry(Stream.class, Stream.empty()),
            Map.entry(Context.class, Context.none()),
            Map.entry(Duration.class, Duration.ZERO),
            Map.entry(Codec.class, Codec.utf8()),
            Map.entry(Reconciler.class, Reconciler.siblings()),
            Map.entry(UnaryOperator.class, UnaryOperator.identity()),
            Map.entry(StoreQuorum.class, new StoreQuorum("notes", 1, 1, 1)),
            Map.entry(BiConsumer.class, (BiConsumer<Object, Object>) (key, read) -> {}),
            Map.entry(Consumer.class, (Consumer<Object>) ignored -> {}));

    @Test
    void allMethods_refuseNull_withTheParametersName() {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            DynamoNode node = cluster.nodes().get(0);
            Store<String> store = node.store("notes", Codec.utf8(), Reconciler.siblings());
            List<String> wrong = new ArrayList<>();
            wrong.addAll(NullArguments.notRefused(LocalCluster.class, cluster, SAMPLES));
            wrong.addAll(NullArguments.notRefused(DynamoNode.class, node, SAMPLES));
            wrong.addAll(NullArguments.notRefused(StagingInspector.class, StagingInspector.of(node), SAMPLES));
            wrong.addAll(NullArguments.notRefused(Inspectable.class, Inspectable.of(node), SAMPLES));
            wrong.addAll(NullArguments.notRefused(Store.class, store, SAMPLES));
            wrong.addAll(NullArguments.notRefused(AsyncStore.class, store.async(), SAMPLES));
            try (EventSubscription events = EventSubscription.open(node, event -> {})) {
                wrong.addAll(NullArguments.notRefused(EventSubscription.class, events, SAMPLES));
            }
            assertThat(wrong).isEmpty();
        }
    }

    @Test
    @SuppressWarnings("NullAway") // null is the case under test
    void putOfNull_deletesNothing() {
        try (LocalCluster cluster = PatientNodes.local(1)) {
            Store<String> store = cluster.nodes().get(0).store("notes", Codec.utf8(), Reconciler.siblings());
            Context seen = store.put("k", "v", Context.none()).context();

            assertThatThrownBy(() -> store.put("k", null, seen)).hasMessage("value");
            assertThatThrownBy(() -> store.async().put("k", null, seen)).hasMessage("value");
            assertThatThrownBy(() -> store.get("k", (Option) null)).hasMessage("options");

            assertThat(store.get("k").value()).contains("v");
        }
    }
}
