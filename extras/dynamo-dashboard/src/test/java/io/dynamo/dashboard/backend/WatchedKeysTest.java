package io.dynamo.dashboard.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchedKeysTest {

    private final WatchedKeys keys = new WatchedKeys();
    private final List<String> watched = new ArrayList<>();
    private final List<String> unwatched = new ArrayList<>();

    private void look(String key) {
        keys.add(key, watched::add, unwatched::add);
    }

    @Test
    void add_beyondTheLimit_evictsTheLeastRecentlyUsedKey() {
        look("first");
        look("second");
        for (int i = 2; i < WatchedKeys.KEYS_MAX; i++) {
            look("k" + i);
        }
        assertThat(unwatched).isEmpty();

        look("first");
        look("new");

        assertThat(watched).hasSize(WatchedKeys.KEYS_MAX + 1).doesNotHaveDuplicates();
        assertThat(unwatched).containsExactly("second");
        assertThat(keys.all()).hasSize(WatchedKeys.KEYS_MAX).contains("first", "new");
    }
}
