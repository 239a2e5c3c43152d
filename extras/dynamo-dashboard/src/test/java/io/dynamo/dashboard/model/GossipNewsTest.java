package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.inspect.NodeEvent.ClusterChanged;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.model.GossipNews.Informed;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class GossipNewsTest {

    private final GossipNews news = new GossipNews(new Journal(0), NodeIds.PAPER);

    private void changed(String node, long step, String learnedFrom) {
        news.add(new ClusterChanged(node, Instant.ofEpochMilli(step), step, learnedFrom));
    }

    @Test
    void lastStep_isKept_withItsSource() {
        changed("a", 1, "");
        changed("b", 1, "a");
        changed("b", 2, "");
        changed("c", 1, "a");
        changed("c", 2, "b");

        assertThat(news.informed()).containsExactly(new Informed("B", "", 2), new Informed("C", "B", 2));
        assertThat(news.isUninformed("A")).isTrue();
        assertThat(news.recentTalks(9)).filteredOn(GossipNews.Talk::changed).hasSize(3);
    }

    /** The dashboard may poll a node's step before the node's event arrives. */
    @Test
    void polledStep_counts_untilTheEventNamesItsSource() {
        changed("a", 1, "");
        news.recordKnownStep("F", 1, 5);
        assertThat(news.informed()).contains(new Informed("F", "", 5));

        changed("f", 1, "a");
        news.recordKnownStep("F", 1, 6);
        assertThat(news.informed()).contains(new Informed("F", "A", 1));
    }

    /** The source may run in another process, which sends no events. */
    @Test
    void sourceOfAStep_countsAsInformed() {
        changed("a", 1, "b");

        assertThat(news.informed()).containsExactly(new Informed("A", "B", 1), new Informed("B", "", 1));
    }
}
