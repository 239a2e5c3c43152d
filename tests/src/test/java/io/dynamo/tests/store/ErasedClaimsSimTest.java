package io.dynamo.tests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dynamo.api.Claims;
import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.Option;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.ValueException;
import io.dynamo.backup.Backup;
import io.dynamo.backup.Restore;
import io.dynamo.testkit.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the manual says about the effects of deletes, puts and restores on claims. */
class ErasedClaimsSimTest {
    private static final DynamoConfig CONFIG =
            DynamoConfig.empty().with("cluster.partitions", 8).with("clock.skew-max", "1s");

    private final SimulatedCluster cluster = SimulatedCluster.start(1, 3, CONFIG);
    private final Dynamo dynamo = cluster.open("a");
    private final Claims claims = Claims.open(dynamo, "names");
    private final Store<byte[]> raw = dynamo.store("names", Codec.bytes(), Reconciler.siblings());

    @TempDir
    private Path directory;

    private Restore backUp() throws IOException {
        Path file = directory.resolve("backup.jsonl.gz");
        Backup.of(dynamo).writeTo(file);
        return Restore.from(file).store("names");
    }

    /** Takes a backup, and then releases one key, gives one to another owner, and claims a new one. */
    private Restore backUpAndChange() throws IOException {
        claims.claim("released", "one");
        claims.claim("moved", "one");
        Restore restore = backUp();
        claims.release("released", "one");
        claims.release("moved", "one");
        claims.claim("moved", "two");
        claims.claim("new", "two");
        return restore;
    }

    @Test
    void deleteAll_erasesTheClaimsAndReleasedRecordsOfItsPrefix() {
        claims.claim("{t}ann", "one");
        claims.claim("{t}bob", "one");
        claims.release("{t}bob", "one");
        claims.claim("{u}ann", "one");

        assertThat(raw.deleteAll("{t}")).isEqualTo(2);

        assertThat(claims.owner("{t}ann")).isEmpty();
        assertThat(raw.keys()).containsExactly("{u}ann");
        assertThat(claims.claim("{u}ann", "two")).isFalse();
        assertThat(claims.claim("{t}ann", "two")).isTrue();
        cluster.run(Duration.ofSeconds(20));
        assertThat(claims.owner("{t}ann")).as("after the purge").contains("two");
    }

    @Test
    void put_makesCallsThrow_untilTheKeyIsDeleted() {
        claims.claim("ann", "one");

        raw.put("ann", new byte[] {'x'});

        assertThatExceptionOfType(ValueException.class).isThrownBy(() -> claims.claim("ann", "two"));
        assertThatExceptionOfType(ValueException.class).isThrownBy(() -> claims.owner("ann"));
        assertThatExceptionOfType(ValueException.class).isThrownBy(() -> claims.release("ann", "one"));
        raw.delete("ann");
        assertThat(claims.claim("ann", "two")).isTrue();
    }

    @Test
    void defaultRestore_keepsLaterClaimsAndReleases() throws IOException {
        backUpAndChange().into(dynamo);

        assertThat(claims.owner("released")).isEmpty();
        assertThat(claims.owner("moved")).contains("two");
        assertThat(claims.owner("new")).contains("two");
    }

    @Test
    void defaultRestore_bringsBackTheClaimOfADeletedKey() throws IOException {
        Restore restore = backUpAndChange();
        raw.deleteAll("released");

        restore.into(dynamo);

        assertThat(claims.owner("released")).contains("one");
    }

    @Test
    void overwritingRestore_bringsBackEarlierOwners() throws IOException {
        backUpAndChange().overwrite().into(dynamo);

        assertThat(claims.owner("released")).contains("one");
        assertThat(claims.owner("moved")).contains("one");
        assertThat(claims.owner("new")).contains("two");
    }

    @Test
    void exactRestore_alsoErasesLaterClaims() throws IOException {
        backUpAndChange().exact().into(dynamo);

        assertThat(claims.owner("moved")).contains("one");
        assertThat(claims.claim("new", "three")).isTrue();
    }

    @Test
    void restoredClaim_endsAtItsOriginalTime() throws IOException {
        claims.claim("ann", "one", Option.expiresAfter(Duration.ofSeconds(10)));
        Restore restore = backUp();
        raw.deleteAll("ann");
        cluster.run(Duration.ofSeconds(6));

        restore.into(dynamo);

        assertThat(claims.claim("ann", "two")).isFalse();
        cluster.run(Duration.ofSeconds(7));
        assertThat(claims.claim("ann", "two")).isTrue();
    }
}
