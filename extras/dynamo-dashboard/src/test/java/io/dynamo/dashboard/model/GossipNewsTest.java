package io.dynamo.dashboard.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.NodeEvent.ClusterChanged;
import io.dynamo.dashboard.model.GossipNews.Told;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The nodes tell how a change of the cluster went round. */
class GossipNewsTest {

    private final GossipNews news = new GossipNews(new Journal(0));

    private void changed(String node, long step, String toldBy) {
        news.told(new ClusterChanged(node, Instant.ofEpochMilli(step), step, toldBy));
    }

    @Test
    void lastStep_isKept_withWhoToldIt() {
        changed("a", 1, "");
        changed("b", 1, "a");
        changed("b", 2, "");
        changed("c", 1, "a");
        changed("c", 2, "b");

        assertThat(news.informed()).containsExactly(new Told("B", "", 2), new Told("C", "B", 2));
        assertThat(news.isUninformed("A")).isTrue();
        assertThat(news.last(9)).filteredOn(GossipNews.Talk::changed).hasSize(3);
    }

    /** The dashboard may ask a node for the step that it knows before the node's own event is there. */
    @Test
    void nodeThatHasNotToldOfAStep_knowsItAllTheSame_untilItsEventSaysMore() {
        changed("a", 1, "");
        news.knows("F", 1, 5);
        assertThat(news.informed()).contains(new Told("F", "", 5));

        changed("f", 1, "a");
        news.knows("F", 1, 6);
        assertThat(news.informed()).contains(new Told("F", "A", 1));
    }

    /** The teller may run in another process, from which no events come. */
    @Test
    void nodeThatToldOthersOfAStep_knowsIt() {
        changed("a", 1, "b");

        assertThat(news.informed()).containsExactly(new Told("A", "B", 1), new Told("B", "", 1));
    }
}
