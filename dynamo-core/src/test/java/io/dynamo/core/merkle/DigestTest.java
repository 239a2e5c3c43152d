package io.dynamo.core.merkle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.CausalityEncoder;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.spi.internal.Hashes;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Digests depend on the causal state of a record only, and their format never changes. */
class DigestTest {

    private static final Dot FIRST = new Dot(new Actor(1, 2, 3), 1);
    private static final Dot SECOND = new Dot(new Actor(1, 2, 3), 2);

    private static VersionSet set(CausalContext context, Dot live, long timestamp) {
        return VersionSet.of(
                context, List.of(new Version(live, timestamp, 0, new WriteId(5, 6), "value".getBytes(UTF_8))));
    }

    @Test
    void digest_coversKeyContextAndLiveDots() {
        VersionSet one = set(CausalContext.EMPTY, FIRST, 7);
        Digest digest = Digest.of(new byte[] {1}, one);
        assertThat(Digest.of(new byte[] {1}, set(CausalContext.EMPTY, FIRST, 8)))
                .isEqualTo(digest);
        assertThat(Digest.of(new byte[] {2}, one)).isNotEqualTo(digest);
        // A replica that dropped a sibling has the same context; one with a larger context has the same values.
        VersionSet both = one.merge(set(CausalContext.EMPTY, SECOND, 7));
        assertThat(Digest.of(new byte[] {1}, set(both.context(), FIRST, 7)))
                .isNotEqualTo(digest)
                .isNotEqualTo(Digest.of(new byte[] {1}, both));
        assertThat(Digest.of(new byte[] {1}, VersionSet.EMPTY)).isEqualTo(Digest.NONE);
    }

    @Test
    void digest_matchesItsGoldenValue() {
        assertThat(HexFormat.of()
                        .formatHex(Digest.of(new byte[] {0, 1, 1, 's', 'k'}, set(CausalContext.EMPTY, FIRST, 7))
                                .bytes()))
                .isEqualTo("0bf9ddbaae0c37fe1352aba84dd36282");
    }

    @Test
    void hasher_thatIsReused_hashesShortAndLongContextsAlike() {
        RecordHasher hasher = new RecordHasher();
        byte[] key = {0, 1, 1, 's', 'k'};
        for (int actors : new int[] {1, 40, 0, 5, 6, 7, 2}) {
            List<Dot> vector = IntStream.range(0, actors)
                    .mapToObj(i -> new Dot(new Actor(7, 8, i), 3))
                    .toList();
            VersionSet set = set(CausalContext.of(vector, List.of()), FIRST, 7);
            MessageDigest sha = Hashes.sha256();
            sha.update(new byte[] {Digest.FORMAT, 0, 0, 0, (byte) key.length});
            sha.update(key);
            byte[] hash = sha.digest(new CausalityEncoder().encode(set).bytes());
            assertThat(hasher.digest(key, set).bytes()).isEqualTo(Arrays.copyOf(hash, Digest.BYTES));
        }
    }

    @Test
    void sum_removeUndoesAdd() {
        Digest one = new Digest(1, 2);
        Digest two = new Digest(-5, 9);
        assertThat(one.xor(two).xor(one)).isEqualTo(two);
        assertThat(Digest.parse(two.bytes())).isEqualTo(two);
        assertThatThrownBy(() -> Digest.parse(new byte[15])).isInstanceOf(IllegalArgumentException.class);
    }
}
