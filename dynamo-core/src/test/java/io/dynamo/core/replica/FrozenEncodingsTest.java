package io.dynamo.core.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dynamo.api.WriteId;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.document.Document;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.ring.ClusterState;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Lifetime;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.VersionSetCodec;
import io.dynamo.testsupport.Frozen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Decodes the bytes that releases have stored. The golden files show what this build writes instead. */
class FrozenEncodingsTest {
    private static final String RELEASE = "0.1.0";
    private static final String SECOND_RELEASE = "36eb4ef6";
    private static final long MILLIS = 1_700_000_000_000L;
    private static final StoredKey KEY = StoredKey.of("carts", "cart-1".getBytes(UTF_8), 16);
    private static final Actor A = new Actor(0x0102030405060708L, 0x1112131415161718L, 1);
    private static final Actor B = new Actor(-2, 3, 300);
    private static final WriteId ID = new WriteId(MILLIS, 0x2122232425262728L);

    @Test
    void record_isRead() {
        StoredRecord record = RecordCodec.decode(KEY, frozen("record"));

        assertRecord(record);
        assertThat(record.hint().isNone()).isTrue();
    }

    @Test
    void hint_isRead() {
        StoredRecord record = HintCodec.decode(KEY, frozen("hint"));

        assertRecord(record);
        assertThat(record.hint().targets()).containsExactly("b", "node-c");
        assertThat(record.hint().sinceMillis()).isEqualTo(MILLIS + 123);
    }

    private static void assertRecord(StoredRecord record) {
        Dot dot = new Dot(new Actor(1, 2, 3), 5);
        assertThat(record.own()).isEqualTo(dot.actor());
        assertThat(record.set().context()).isEqualTo(CausalContext.EMPTY.with(dot));
        assertVersions(record.set(), new Fields(dot, 77, 0, new WriteId(MILLIS, 42), "010203"));
    }

    @Test
    void versionSet_ofNoneOrOneValue_isRead() {
        assertThat(set("empty")).isEqualTo(VersionSet.EMPTY);
        assertVersions(set("one-value"), new Fields(new Dot(A, 1), MILLIS << 16, 0, ID, "76"));
    }

    @Test
    void versionSet_withSiblingsAndGaps_isRead() {
        VersionSet set = set("siblings-and-gaps");

        assertThat(set.context())
                .isEqualTo(CausalContext.of(List.of(new Dot(A, 3)), List.of(new Dot(A, 5), new Dot(B, 2))));
        assertVersions(
                set,
                new Fields(new Dot(A, 2), 7, 1_800_000_000_000L, ID, ""),
                new Fields(new Dot(A, 5), 8, 0, ID, Fields.TOMBSTONE),
                new Fields(new Dot(B, 2), 9, 0, ID, "76616c7565"));
    }

    @Test
    void versionSet_withTombstoneMetadata_isRead() {
        VersionSet set = set("tombstone-metadata");

        assertVersions(set, new Fields(new Dot(A, 1), 7, 0, ID, Fields.TOMBSTONE));
        assertThat(set.tombstoneMetadataSeenBy(set.context())).containsExactly(new byte[] {'r'});
    }

    @Test
    void versionSet_withTheLargestNumbers_isRead() {
        Dot dot = new Dot(new Actor(-1, -1, -1), Long.MAX_VALUE - 1);
        WriteId id = new WriteId(Long.MAX_VALUE, -1);

        assertVersions(set("largest-numbers"), new Fields(dot, Long.MAX_VALUE, Long.MAX_VALUE, id, Fields.TOMBSTONE));
    }

    @Test
    void versionSet_withALifetimeAndAPrecedence_isRead() {
        VersionSet set = VersionSetCodec.decode(Frozen.bytes(SECOND_RELEASE, "version-set-lifetimes"));
        Lifetime kept =
                new Lifetime(MILLIS - 9, true, -MILLIS, true, new Lifetime.End(MILLIS - 300, MILLIS - 500), false);

        assertVersions(
                set,
                new Fields(new Dot(A, 1), MILLIS << 16, MILLIS + 7, ID, "76"),
                new Fields(new Dot(B, 1), 900, 0, ID, Fields.TOMBSTONE));
        assertThat(set.versions())
                .extracting(Version::lifetime, Version::precedence)
                .containsExactlyInAnyOrder(tuple(kept, MILLIS << 16), tuple(Lifetime.UNKNOWN, 7L));
    }

    /** A node stores and sends old versions again whenever it merges them with new ones. */
    @ParameterizedTest
    @ValueSource(strings = {"empty", "one-value", "siblings-and-gaps", "tombstone-metadata", "largest-numbers"})
    void versionSet_encodedAgain_keepsItsVersions(String name) {
        VersionSet old = set(name);

        VersionSet again = VersionSetCodec.decode(
                VersionSet.of(old.context(), old.versions()).encoded());

        assertThat(again.context()).isEqualTo(old.context());
        assertThat(again.versions()).isEqualTo(old.versions());
    }

    @Test
    void clusterState_duringAJoinAfterALeave_isRead() {
        ClusterState state = ClusterStateCodec.decode(frozen("cluster-state"));

        assertThat(state.number()).isEqualTo(4);
        assertThat(state.phase()).isEqualTo(ClusterState.Phase.COPYING);
        assertThat(state.currentIds()).containsExactly("a", "c", "d");
        assertThat(state.firstN()).isEqualTo(3);
        assertThat(state.placement().partitions()).isEqualTo(16);
        assertThat(state.placement().members()).hasSize(2);
        assertThat(state.latestPlacement().members()).hasSize(3);
        assertThat(state.latestPlacement().replicas()).isEqualTo(Map.of("carts", 2));
        ClusterState.Member joining = state.member("d");
        assertThat(joining.address().host()).isEqualTo("host");
        assertThat(joining.address().port()).isEqualTo(7101);
        assertThat(joining.weight()).isEqualTo(2);
        assertThat(joining.zone()).isEqualTo("z");
        assertThat(joining.directory()).isEqualTo(77);
    }

    @Test
    void document_ofConcurrentWriters_isReadAndMergesWithALaterChange() {
        Document old = Document.CODEC.decode(frozen("document"));
        Document changed = old.remove("/badges").add("/coins", 7).stamp(new WriteId(MILLIS + 9, 9));

        Document merged = Document.RECONCILER.merge(old, Document.CODEC.decode(Document.CODEC.encode(changed)));

        assertThat(old.children("")).containsExactly("badges", "coins", "name");
        assertThat(old.get("/name")).contains("Alice");
        assertThat(old.get("/badges/founder")).contains("true");
        assertThat(old.sum("/coins")).isEqualTo(303);
        assertThat(merged.children("")).containsExactly("coins", "name");
        assertThat(merged.sum("/coins")).isEqualTo(310);
    }

    @Test
    void document_withARemovedCounter_deductsItFromAConcurrentAddition() {
        Document removed = Document.CODEC.decode(frozen("removed-counter"));
        Document concurrent = Document.EMPTY
                .add("/münzen", 5)
                .stamp(new WriteId(MILLIS + 1, 1))
                .add("/münzen", 2)
                .stamp(new WriteId(MILLIS + 3, 3));

        assertThat(removed.sum("/münzen")).isZero();
        assertThat(Document.RECONCILER.merge(removed, concurrent).sum("/münzen"))
                .isEqualTo(2);
    }

    @Test
    void cart_isRead() {
        assertThat(AddWinsCart.CODEC.decode(frozen("cart")).items()).isEqualTo(Map.of("book", 2, "pen", 5));
    }

    @Test
    void writeId_withItsKey_isRead() throws IOException {
        String[] line = Files.readString(Path.of("src/test/resources/frozen", RELEASE, "write-id.txt"))
                .strip()
                .split(" =?", -1);

        WriteIdEntry entry = WriteIdEntry.decode(HexFormat.of().parseHex(line[2]));

        assertThat(WriteIdEntry.key(5, new WriteId(MILLIS, 42), "carts"))
                .asHexString()
                .isEqualToIgnoringCase(line[1]);
        assertThat(entry.dot()).isEqualTo(new Dot(new Actor(1, 2, 3), 5));
        assertThat(entry.keyHash()).containsExactly('k');
    }

    /** This build reads these encodings because it still writes them. If one changes, decode its frozen file above. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "actor.txt",
                "high-water-mark.hex",
                "linked-address.hex",
                "member-table.hex",
                "meta-keys.txt",
                "metadata.txt",
                "purge.txt",
                "record-keys.txt",
                "retry-dot.txt",
                "vote.hex"
            })
    void otherStoredEncoding_isStillWritten(String name) throws IOException {
        // The identity contains the number of the directory format. The frozen directories show that it is read.
        String identity = "META " + HexFormat.of().formatHex("identity".getBytes(UTF_8));
        List<String> frozen = new ArrayList<>();
        for (Path release : Frozen.folders()) {
            // A release has a copy only if the encoding is new, or has changed.
            if (Files.exists(release.resolve(name))) {
                frozen.addAll(Files.readAllLines(release.resolve(name)));
            }
        }
        // The keys of purged tombstones are dropped with the upgrade, as IdentityTest shows.
        String purged = "META " + HexFormat.of().formatHex(MetaKey.PURGED_KEYS.bytes());
        frozen.removeIf(line -> line.startsWith(identity) || line.startsWith(purged));

        assertThat(Files.readAllLines(Path.of("src/test/resources/golden", name)))
                .as("%s has changed, so its old form needs a reader and a test; see docs/internals/formats.md", name)
                .containsAll(frozen);
        assertThat(frozen).isNotEmpty();
    }

    /** The fields that a version of every release has, with the value in hexadecimal digits. */
    private record Fields(Dot dot, long timestamp, long expiresAtMillis, WriteId writeId, String value) {
        static final String TOMBSTONE = "tombstone";

        static Fields of(Version version) {
            String value = version.isTombstone() ? TOMBSTONE : HexFormat.of().formatHex(version.value());
            return new Fields(version.dot(), version.timestamp(), version.expiresAtMillis(), version.writeId(), value);
        }
    }

    private static void assertVersions(VersionSet set, Fields... expected) {
        assertThat(set.versions()).map(Fields::of).containsExactlyInAnyOrder(expected);
    }

    private static VersionSet set(String name) {
        return VersionSetCodec.decode(frozen("version-set-" + name));
    }

    private static byte[] frozen(String name) {
        return Frozen.bytes(RELEASE, name);
    }
}
