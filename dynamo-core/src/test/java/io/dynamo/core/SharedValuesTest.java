package io.dynamo.core;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.WriteId;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.core.config.NodeSettings;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.core.config.StoreDefinition;
import io.dynamo.core.datadir.MetaStore;
import io.dynamo.core.datadir.StoreDefinitions;
import io.dynamo.core.link.SharedSettings;
import io.dynamo.core.merkle.Digest;
import io.dynamo.core.merkle.MerkleTree;
import io.dynamo.core.merkle.PartitionSummary;
import io.dynamo.core.merkle.TreeNodeId;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.core.runtime.FakeRuntime;
import io.dynamo.core.storage.MemoryStorageProvider;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Incarnation;
import io.dynamo.spi.Address;
import io.dynamo.spi.PluginConfig;
import io.dynamo.spi.StorageEngine;
import io.dynamo.testsupport.Golden;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pins the values that every node computes for itself, and that two nodes of different releases must compute alike. */
class SharedValuesTest {

    private static final long MILLIS = 1_700_000_000_123L;
    private static final long BITS = 0xfedc_ba98_7654_3210L;
    private static final NodeSettings SETTINGS =
            SettingsReader.read(DynamoConfig.empty()).require(List.of());

    @Test
    void retryDot() {
        Dot dot = Dot.ofRetry(new WriteId(MILLIS, BITS));

        Golden.check("retry-dot", hex(dot.actor()) + " " + dot.counter());
    }

    @Test
    void actorOfAMember() {
        Incarnation incarnation = Incarnation.of(MILLIS, Incarnation.tagOf("nöde-a"), BITS);

        Golden.check("actor", hex(incarnation.newActor()));
    }

    @Test
    void merkleTree() {
        MerkleTree tree = new MerkleTree(2);
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            tree.change(random.nextLong(), Digest.NONE, new Digest(random.nextLong(), random.nextLong()));
        }
        Digest summary = PartitionSummary.EMPTY.plus(tree).root();
        TreeNodeId inner = TreeNodeId.ROOT.child(3);

        Golden.check(
                "merkle-tree",
                Stream.concat(Stream.of(summary, tree.children(TreeNodeId.ROOT)[3]), Stream.of(tree.children(inner)))
                        .map(digest -> HexFormat.of().formatHex(digest.bytes()))
                        .collect(Collectors.joining("\n", "", "\n%016x %016x".formatted(inner.first(), inner.last()))));
    }

    @Test
    void digestOfAClusterStateDuringAJoin() {
        ClusterState state = ClusterState.first(List.of(member("a"), member("b"), member("c")), 16, 3)
                .withStores(Map.of("carts", 2))
                .join(member("d"));

        Golden.check("cluster-state-digest", Long.toHexString(state.digest()));
    }

    @Test
    void digestOfStoreDefinitions() {
        try (StorageEngine engine = new MemoryStorageProvider()
                .configure(new PluginConfig("storage.memory", Map.of()))
                .open()) {
            StoreDefinitions stores = new StoreDefinitions(SETTINGS, new FakeRuntime(), new MetaStore(engine));
            stores.learn(Map.of(
                    "carts", new StoreDefinition(StoreMode.SIBLINGS, 2),
                    "files", new StoreDefinition(StoreMode.LWW, StoreDefinition.DEFAULT_N, 7)));

            Golden.check("store-definitions-digest", Long.toHexString(stores.digest()));
        }
    }

    @Test
    void settingsThatHeartbeatsCompare() {
        Golden.check(
                "shared-settings",
                SharedSettings.of(SETTINGS).stream()
                        .map(setting -> setting.name() + " = " + setting.value())
                        .collect(Collectors.joining("\n")));
    }

    private static Member member(String id) {
        return new Member(id, new Address(id, 1), 1, "", Standing.JOINED);
    }

    private static String hex(Actor actor) {
        return "%016x %016x %x".formatted(actor.incarnationHigh(), actor.incarnationLow(), actor.number());
    }
}
