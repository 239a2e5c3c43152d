package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Codec;
import io.dynamo.api.Context;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.testkit.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Runs the procedure of docs/regions.md that gives read-your-writes to a user who moves between regions. */
class RegionSessionTest {
    record Profile(String name) {}

    private final SimulatedCluster cluster = SimulatedCluster.start(
            1,
            Map.of("eu", 3, "us", 3),
            DynamoConfig.empty()
                    .with("cluster.partitions", 16)
                    .with("quorum.n", 6)
                    .with("quorum.r", 2)
                    .with("quorum.w", 2));
    private final Dynamo eu = cluster.open(cluster.ids("eu").get(0));
    private final Dynamo us = cluster.open(cluster.ids("us").get(0));

    @Test
    void read_inAnotherRegion_seesEachKindOfWrite_onlyWithItsContext() {
        Store<String> euNotes = eu.store("notes", Codec.utf8(), Reconciler.siblings());
        Store<String> usNotes = us.store("notes", Codec.utf8(), Reconciler.siblings());
        Records<Profile> euProfiles = Records.open(eu, "profiles", new Profile(""));
        Records<Profile> usProfiles = Records.open(us, "profiles", new Profile(""));
        Counters euLikes = Counters.open(eu, "likes");
        Counters usLikes = Counters.open(us, "likes");
        cluster.distance("eu", "us", Duration.ofMillis(200));
        cluster.run(Duration.ofSeconds(20));
        for (int i = 0; i < 10; i++) {
            String key = "user-" + i;
            Function<Option, Optional<String>> note =
                    session -> usNotes.get(key, session).value();
            check(euNotes.put(key, "put").context(), note, Optional.of("put"));
            euNotes.update(key, old -> Optional.of("updated"));
            check(euNotes.get(key).context(), note, Optional.of("updated"));
            check(euNotes.delete(key).context(), note, Optional.empty());
            euProfiles.update(key, old -> new Profile("Ada"));
            check(
                    documentContext("profiles", key),
                    session -> usProfiles.get(key, session),
                    Optional.of(new Profile("Ada")));
            euLikes.add(key, 1);
            check(documentContext("likes", key), session -> usLikes.get(key, session), 1L);
        }
    }

    private Context documentContext(String store, String key) {
        return eu.store(store, Document.CODEC, Document.RECONCILER).get(key).context();
    }

    private <T> void check(Context context, Function<Option, T> read, T written) {
        assertThat(read.apply(Option.session(Context.none())))
                .as("without the context")
                .isNotEqualTo(written);
        assertThat(read.apply(Option.session(context))).isEqualTo(written);
        cluster.run(Duration.ofMillis(300));
    }
}
