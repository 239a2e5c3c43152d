package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.spi.KeySpace;
import io.dynamo.testkit.internal.VirtualHosts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Context tokens are signed with a random key of the cluster, and have nothing to do with its secret. */
class TokenKeyTest {

    private final VirtualHosts hosts = new VirtualHosts(1);
    private final Deployment cluster = new Deployment(hosts, "live", false).seeds(1, 2);

    @Test
    void token_isValidOnAllNodes_whileTheSecretChanges() {
        Context token = startAndWrite();

        for (String id : List.of("b", "a")) {
            cluster.stop(id);
            cluster.start(id, cluster.ports.get(id), "cluster.secret", "new");
            cluster.awaitReady();
            hosts.await(cluster.notes(id).put("k", "by " + id, token));
        }

        assertThat(hosts.await(cluster.notes("a").get("k")).siblings()).containsExactlyInAnyOrder("by a", "by b");
    }

    @Test
    void token_confirmsNoGuessOfTheSecret_andNeedsMoreThanTheClustersId() {
        Context token = startAndWrite();
        ClusterState state =
                ClusterStateCodec.decode(cluster.engines.get("a").get(KeySpace.META, MetaKey.CLUSTER_STATE.bytes()));
        Consumer<String> verify = key -> new ContextTokens(state.fullName("dynamo"), key)
                .verify(token, "notes", "k".getBytes(StandardCharsets.UTF_8));

        verify.accept(state.clusterIdentity().tokenKey());

        assertThat(state.clusterIdentity().tokenKey())
                .hasSize(32)
                .doesNotContain(state.clusterIdentity().toString());
        assertThatThrownBy(() -> verify.accept("old")).isInstanceOf(InvalidContextException.class);
        assertThatThrownBy(() -> verify.accept("")).isInstanceOf(InvalidContextException.class);
    }

    private Context startAndWrite() {
        cluster.start("a", 1, "cluster.secret", "old");
        cluster.start("b", 2, "cluster.secret", "old");
        cluster.awaitReady();
        return Context.fromToken(hosts.await(cluster.notes("a").put("k", "first", Context.none()))
                .context()
                .toToken());
    }
}
