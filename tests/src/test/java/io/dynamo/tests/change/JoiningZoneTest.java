package io.dynamo.tests.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.testkit.internal.VirtualHosts;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A forgotten or misspelt {@code node.zone} must not create a zone (ADR 0058). */
class JoiningZoneTest {
    private final VirtualHosts hosts = new VirtualHosts(1);
    private final Deployment nodes = new Deployment(hosts, "live", false).seeds(1, 2);

    @ParameterizedTest
    @CsvSource({"'', eu, node a has no zone", "eu, '', node b has no zone", "eu, EU, only in case"})
    void seeds_withAMistakenZone_doNotBootstrap(String ofA, String ofB, String reason) {
        start("a", ofA);
        start("b", ofB);

        assertThatThrownBy(() -> nodes.node("a")).hasMessageContaining(reason);
        assertThatThrownBy(() -> DynamoNode.local(2, DynamoConfig.empty(), id -> id.equals("a") ? ofA : ofB)
                        .close())
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"'', node d has no zone", "EU, only in case"})
    void newNode_withAMistakenZone_isRefusedUntilItIsCorrected(String zone, String reason) {
        startThree("eu", "us", "eu");

        start("d", zone);
        assertThatThrownBy(() -> nodes.node("d")).hasMessageContainingAll(reason, "node.zone");
        assertThatThrownBy(() -> hosts.await(admin().plan(MembershipChange.join("d", 1, zone))))
                .hasMessageContaining(reason);

        nodes.kill("d");
        start("d", "us");
        assertThat(zonesWhenReady()).containsExactly("eu", "us", "eu", "us");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "EU"})
    void returningMemberAndItsReplacement_withAMistakenZone_keepTheMembersZone(String zone) {
        startThree("eu", "us", "eu");

        nodes.stop("c");
        start("c", zone);
        assertThat(zonesWhenReady()).containsExactly("eu", "us", "eu");

        nodes.stop("c");
        nodes.engines.remove("c");
        start("c", zone);
        assertThat(zonesWhenReady()).containsExactly("eu", "us", "eu");

        var replaced = admin().change(MembershipChange.replace("c", "d"));
        hosts.runUntil(() -> nodes.members("a").contains("d"));
        start("d", zone);
        hosts.await(replaced);
        nodes.kill("c");
        assertThat(zonesWhenReady()).containsExactly("eu", "us", "eu");
    }

    @Test
    void unnamedZone_besideANamedOne_isJoinedOnlyOnPurpose() {
        startThree("", "", "us");

        start("d", "");
        assertThatThrownBy(() -> nodes.node("d")).hasMessageContainingAll("node d has no zone", "'unnamed'");

        nodes.kill("d");
        start("d", "unnamed");
        assertThat(zonesWhenReady()).containsExactly("", "", "us", "");
    }

    private void startThree(String ofA, String ofB, String ofC) {
        start("a", ofA);
        start("b", ofB);
        start("c", ofC);
        nodes.awaitReady();
    }

    private void start(String id, String zone) {
        var unused = nodes.start(id, 1 + id.charAt(0) - 'a', "node.zone", zone);
    }

    private ClusterAdmin admin() {
        return nodes.node("a").admin();
    }

    private List<String> zonesWhenReady() {
        nodes.awaitReady();
        return admin().members().members().stream()
                .map(ClusterAdmin.Member::zone)
                .toList();
    }
}
