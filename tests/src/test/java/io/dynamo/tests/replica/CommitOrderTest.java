package io.dynamo.tests.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.replica.RecordPolicy;
import io.dynamo.core.replica.Replica;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Truncation;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.Durability;
import io.dynamo.tests.scripted.TestEngine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A storage engine with a full queue refuses a batch at once, while earlier batches of the same key are pending. */
class CommitOrderTest {

    private static final StoredKey KEY = StoredKey.of("notes", "key".getBytes(StandardCharsets.UTF_8), 1);
    private static final RecordPolicy KEEPING = new RecordPolicy(Durability.SYNC, false, Truncation.OFF, false, 0);

    private final TestEngine engine = new TestEngine();
    private final Replica replica = TestReplica.on(engine);
    private final List<String> ended = new ArrayList<>();

    private static VersionSet written(int actor) {
        Dot dot = new Dot(new Actor(1, 2, actor), 1);
        return VersionSet.of(
                CausalContext.EMPTY.with(dot),
                List.of(new Version(dot, actor, 0, new WriteId(1, actor), new byte[] {(byte) actor})));
    }

    private void arrives(int actor) {
        replica.merge(
                KEY, written(actor), KEEPING, failure -> ended.add(actor + (failure == null ? " kept" : " refused")));
        replica.commitStaged();
    }

    /** 1 is written, 2 is pending, 3 is refused at once. */
    private void refusedWhileAnotherIsOnItsWay() {
        arrives(1);
        engine.holdsWrites = true;
        arrives(2);
        engine.failsWrites = true;
        arrives(3);
        engine.failsWrites = false;
    }

    @Test
    void refusedBatch_completesAfterAnEarlierPendingOne() {
        refusedWhileAnotherIsOnItsWay();
        assertThat(replica.peek(KEY)
                        .context()
                        .contains(written(2).versions().get(0).dot()))
                .isTrue();

        engine.releaseWrites();

        assertThat(ended).containsExactly("1 kept", "2 kept", "3 refused");
        assertThat(replica.peek(KEY)).isEqualTo(written(1).merge(written(2)));
    }

    @Test
    void writeAfterARefusedBatch_keepsTheEarlierPendingOne() {
        refusedWhileAnotherIsOnItsWay();
        arrives(4);

        engine.releaseWrites();

        CausalContext known = replica.peek(KEY).context();
        assertThat(List.of(1, 2, 4))
                .allMatch(
                        actor -> known.contains(written(actor).versions().get(0).dot()));
        assertThat(ended).containsExactly("1 kept", "2 kept", "3 refused", "4 kept");
    }
}
