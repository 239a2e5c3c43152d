package io.dynamo.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.client.ScriptedNode.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a client's health check fails over. The first node is in the client's zone, so it is asked first. */
class ClientHealthIT {

    private final List<ScriptedNode> nodes = new ArrayList<>();

    private DynamoClient connect(String timeout, Answer... answers) throws IOException {
        while (nodes.size() < answers.length) {
            nodes.add(new ScriptedNode());
        }
        nodes.get(0).zone("near");
        for (int i = 0; i < answers.length; i++) {
            nodes.get(i).ring(nodes);
            nodes.get(i).answer(answers[i]);
        }
        return DynamoClient.connect(
                Clusters.clientConfig("127.0.0.1:" + nodes.get(0).port())
                        .with("client.zone", "near")
                        .with("client.timeout", timeout));
    }

    @AfterEach
    void close() {
        nodes.forEach(ScriptedNode::close);
    }

    @Test
    void oneServingNode_amongFailingAndHangingOnes_isFound() throws IOException {
        try (DynamoClient client = connect("30s", Answer.NOT_APPLIED, Answer.CLOSED, Answer.SILENCE, Answer.WELL)) {
            assertThat(client.health()).matches(health -> health.live() && health.serving() && health.recovered());
        }
    }

    @Test
    @Tag("deep")
    void noServingNode_whileOthersHang_isReportedWithinOneTimeout() throws IOException {
        try (DynamoClient client =
                connect("2s", Answer.NOT_APPLIED, Answer.SILENCE, Answer.SILENCE, Answer.NOT_APPLIED)) {
            assertThat(CompletableFuture.supplyAsync(client::health, task -> new Thread(task).start()))
                    .succeedsWithin(Duration.ofSeconds(3))
                    .matches(health -> health.live() && !health.serving() && !health.recovered());
        }
    }
}
