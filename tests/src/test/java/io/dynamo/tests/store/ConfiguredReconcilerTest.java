package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Reconciler;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.cart.UnionCart;
import io.dynamo.api.document.Document;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.client.DynamoClient;
import io.dynamo.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfiguredReconcilerTest {
    private static final DynamoConfig PATIENT = DynamoConfig.empty().with("request.timeout", "10s");
    private static final DynamoConfig CARTS = PATIENT.with("stores.s.reconciler", "add-wins-cart");
    private static final Map<String, Consumer<Dynamo>> CODE = Map.of(
            "siblings", dynamo -> dynamo.store("s", Codec.utf8(), Reconciler.siblings()),
            "lww", dynamo -> dynamo.store("s", Codec.utf8(), Reconciler.lastWriteWins()),
            "add-wins-cart", dynamo -> dynamo.store("s", AddWinsCart.CODEC, AddWinsCart.RECONCILER),
            "union-cart", dynamo -> dynamo.store("s", UnionCart.CODEC, UnionCart.RECONCILER),
            "record merge", dynamo -> dynamo.store("s", Document.CODEC, Document.RECONCILER),
            "ConfiguredReconcilerTest", dynamo -> dynamo.store("s", Codec.bytes(), (a, b) -> a));

    @ParameterizedTest
    @ValueSource(strings = {"siblings", "lww", "add-wins-cart", "union-cart"})
    void everyOtherReconciler_isRefusedByNodeAndClient_andLeavesTheStoreUsable(String configured) {
        int port = FreePorts.inARow(1);
        DynamoConfig config = PATIENT.with("storage.engine", "memory").with("transport.grpc.port", port);
        try (DynamoNode node = DynamoNode.open(config.with("stores.s.reconciler", configured));
                Dynamo client = DynamoClient.connect(DynamoConfig.empty().with("client.seeds", "127.0.0.1:" + port))) {
            String setting = "stores.s.reconciler = " + configured;
            // lww comes first, because it could define the mode of the new store.
            for (String code : List.of(
                    "lww", "siblings", "add-wins-cart", "union-cart", "record merge", "ConfiguredReconcilerTest")) {
                if (!code.equals(configured)) {
                    assertThatIllegalArgumentException()
                            .isThrownBy(() -> CODE.get(code).accept(client))
                            .withMessageContaining(setting);
                    assertThatIllegalArgumentException()
                            .isThrownBy(() -> CODE.get(code).accept(node))
                            .withMessageContainingAll(setting, code);
                }
            }
            CODE.get(configured).accept(node);
            CODE.get(configured).accept(client);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"siblings", "add-wins-cart", "union-cart"})
    void setting_thatContradictsTheMode_locksNoClientOut(String other, @TempDir Path directory) {
        Map.of("lww", other, other, "lww").forEach((used, configured) -> {
            int port = FreePorts.inARow(1);
            DynamoConfig config = PATIENT.with("storage.rocksdb.path", directory.resolve(used))
                    .with("transport.type", "grpc")
                    .with("transport.grpc.port", port);
            try (DynamoNode node = DynamoNode.open(config)) {
                CODE.get(used).accept(node);
            }
            try (DynamoNode node = DynamoNode.open(config.with("stores.s.reconciler", configured));
                    Dynamo client = DynamoClient.connect("127.0.0.1:" + port)) {
                CODE.get(used).accept(client);
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> CODE.get(configured).accept(client));
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> CODE.get(used).accept(node))
                        .withMessageContaining("remove the setting");
            }
        });
    }

    @Test
    void cartMerge_ofOtherValues_isRefusedBeforeTheFirstConflict() {
        try (DynamoNode node = DynamoNode.open(CARTS)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.store("s", UnionCart.CODEC))
                    .withMessageContainingAll("stores.s.reconciler = add-wins-cart", "AddWinsCart.CODEC");
        }
    }

    @Test
    void setting_thatContradictsAnExistingLwwStore_isRefused_butToolsReadIt(@TempDir Path directory) {
        DynamoConfig config = PATIENT.with("storage.rocksdb.path", directory);
        try (DynamoNode node = DynamoNode.open(config.with("stores.s.reconciler", "lww"))) {
            node.store("s", Codec.utf8()).put("k", "v");
        }
        try (DynamoNode node = DynamoNode.open(config.with("stores.s.reconciler", "siblings"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.store("s", Codec.utf8()))
                    .withMessageContainingAll("stores.s.reconciler = siblings", "lww");
            assertThat(node.store("s", Codec.bytes(), Reconciler.lastWriteWins())
                            .get("k")
                            .value())
                    .isPresent();
        }
    }

    @Test
    void backup_ofAConfiguredStore_isRestored(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("backup");
        try (DynamoNode from = DynamoNode.open(CARTS);
                DynamoNode to = DynamoNode.open(CARTS)) {
            from.store("s", AddWinsCart.CODEC).update("k", old -> Optional.of(AddWinsCart.EMPTY.add("pen", 1)));
            Backup.of(from).writeTo(file);
            Restore.from(file).into(to);

            assertThat(to.store("s", AddWinsCart.CODEC)
                            .get("k")
                            .value()
                            .orElseThrow()
                            .items())
                    .containsOnlyKeys("pen");
        }
    }
}
