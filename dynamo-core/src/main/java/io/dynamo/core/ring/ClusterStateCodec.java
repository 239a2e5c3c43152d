package io.dynamo.core.ring;

import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.core.ring.ClusterState.Member;
import io.dynamo.core.ring.ClusterState.Phase;
import io.dynamo.core.ring.ClusterState.Standing;
import io.dynamo.spi.Address;
import io.dynamo.spi.internal.Hashes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link ClusterState} for disk and messages. The parts are: a header, the members, the current and the next
 * placement, the generation of each dropped store (the number of the state that dropped it), and a checksum.
 */
public final class ClusterStateCodec {

    private static final byte FORMAT = 8;
    // The index in these lists is the number on disk: append, never reorder.
    private static final List<Phase> PHASES = List.of(Phase.STABLE, Phase.COPYING, Phase.SWITCHING);
    private static final List<Standing> STANDINGS = List.of(Standing.JOINED, Standing.LEAVING, Standing.REMOVED);
    private static final int CHECKSUM_BYTES = Long.BYTES;
    private static final int MEMBERS_MAX = 1_000;
    private static final int QUORUMS_MAX = 10_000;
    private static final int PARTITIONS_MAX = 1 << 20;

    private ClusterStateCodec() {}

    /** Refuses a change whose state could not be decoded. */
    static void checkFits(int members, int quorums) {
        if (members > MEMBERS_MAX) {
            throw new IllegalArgumentException("the cluster would have " + members + " node ids; allowed: "
                    + MEMBERS_MAX + ", including those of removed members: reuse the id of a removed member");
        }
        if (quorums >= QUORUMS_MAX) {
            throw new IllegalArgumentException(
                    quorums + " stores would have their own N, R and W; allowed: " + (QUORUMS_MAX - 1));
        }
    }

    public static byte[] encode(ClusterState state) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeByte(FORMAT);
            out.writeLong(state.id());
            out.writeUTF(state.clusterIdentity().tokenKey());
            out.writeInt(state.firstN());
            out.writeLong(state.number());
            out.writeByte(PHASES.indexOf(state.phase()));
            out.writeShort(state.members().size());
            for (Member member : state.members()) {
                out.writeUTF(member.id());
                out.writeUTF(member.address().host());
                out.writeInt(member.address().port());
                out.writeInt(member.weight());
                out.writeUTF(member.zone());
                out.writeByte(STANDINGS.indexOf(member.standing()));
                out.writeInt(member.directory());
            }
            out.writeInt(state.placement().partitions());
            writePlacement(out, state, state.placement());
            writePlacement(out, state, state.next());
            // The generations have no count: they extend up to the checksum.
            for (Map.Entry<String, Long> store : state.placement().generations().entrySet()) {
                out.writeUTF(store.getKey());
                out.writeLong(store.getValue());
            }
            out.writeLong(Hashes.crc32c(bytes.toByteArray(), 0, bytes.size()));
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
    }

    private static void writePlacement(DataOutputStream out, ClusterState state, @Nullable Placement placement)
            throws IOException {
        out.writeBoolean(placement != null);
        if (placement != null) {
            List<String> ids = state.members().stream().map(Member::id).toList();
            int[] indexes = placement.members().stream()
                    .mapToInt(one -> ids.indexOf(one.id()))
                    .toArray();
            for (int partition = 0; partition < placement.partitions(); partition++) {
                out.writeShort(indexes[placement.owner(partition)]);
            }
            out.writeInt(placement.replicas().size());
            for (Map.Entry<String, Integer> store : placement.replicas().entrySet()) {
                out.writeUTF(store.getKey());
                out.writeInt(store.getValue());
            }
            out.writeInt(placement.quorums().size());
            for (StoreQuorum quorum : placement.quorums()) {
                out.writeUTF(quorum.store());
                out.writeInt(quorum.n());
                out.writeInt(quorum.r());
                out.writeInt(quorum.w());
            }
        }
    }

    /** Decodes a state, or throws {@link IllegalArgumentException} if the bytes are malformed. */
    public static ClusterState decode(byte[] bytes) {
        try {
            int end = bytes.length - CHECKSUM_BYTES;
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            byte format = end < 1 ? 0 : in.readByte();
            if (format != FORMAT) {
                throw new IllegalArgumentException("format " + format + "; allowed: " + FORMAT);
            }
            if (new DataInputStream(new ByteArrayInputStream(bytes, end, CHECKSUM_BYTES)).readLong()
                    != Hashes.crc32c(bytes, 0, end)) {
                throw new IllegalArgumentException("wrong checksum");
            }
            ClusterIdentity identity = new ClusterIdentity(in.readLong(), in.readUTF());
            int n = checkRange(in.readInt(), Integer.MAX_VALUE);
            long number = in.readLong();
            Phase phase = PHASES.get(in.readByte());
            List<Member> members = new ArrayList<>();
            for (int left = checkRange(in.readUnsignedShort(), MEMBERS_MAX); left > 0; left--) {
                members.add(new Member(
                        in.readUTF(),
                        new Address(in.readUTF(), in.readInt()),
                        in.readInt(),
                        in.readUTF(),
                        STANDINGS.get(in.readByte()),
                        in.readInt()));
            }
            int partitions = checkRange(in.readInt(), Math.min(PARTITIONS_MAX, in.available() / Short.BYTES));
            Placement placement = readPlacement(in, members, partitions);
            if (placement == null) {
                throw new IllegalArgumentException("no owners");
            }
            Placement next = readPlacement(in, members, partitions);
            SortedMap<String, Long> generations = new TreeMap<>();
            while (in.available() > CHECKSUM_BYTES) {
                String store = in.readUTF();
                checkRange(store.getBytes(StandardCharsets.UTF_8).length, StoredKey.STORE_BYTES_MAX);
                generations.put(store, in.readLong());
            }
            Placement target = next == null ? null : next.withGenerations(generations);
            return new ClusterState(
                    identity, n, number, phase, members, placement.withGenerations(generations), target);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("corrupt cluster state: " + e.getMessage(), e);
        }
    }

    private static int checkRange(int value, int most) {
        if (value < 1 || value > most) {
            throw new IllegalArgumentException(value + "; allowed: 1 to " + most);
        }
        return value;
    }

    /** Reads a placement; null if the state has none at this place. */
    private static @Nullable Placement readPlacement(DataInputStream in, List<Member> members, int partitions)
            throws IOException {
        if (!in.readBoolean()) {
            return null;
        }
        int[] indexes = new int[partitions];
        for (int partition = 0; partition < partitions; partition++) {
            indexes[partition] = in.readUnsignedShort();
        }
        // The stored indexes refer to all members, but a placement lists only those that own partitions: renumber them.
        int[] owning = Arrays.stream(indexes).sorted().distinct().toArray();
        List<RingMember> onRing = Arrays.stream(owning)
                .mapToObj(index -> members.get(index).toRingMember())
                .toList();
        Arrays.setAll(indexes, partition -> Arrays.binarySearch(owning, indexes[partition]));
        // Both counts may be 0, so they are shifted by 1 for the range check.
        Map<String, Integer> replicas = new TreeMap<>();
        for (int left = checkRange(in.readInt() + 1, QUORUMS_MAX); left > 1; left--) {
            // The StoreQuorum only serves to validate the name and N; its R and W are placeholders.
            StoreQuorum checked = new StoreQuorum(in.readUTF(), in.readInt(), 1, 1);
            replicas.put(checked.store(), checked.n());
        }
        List<StoreQuorum> quorums = new ArrayList<>();
        for (int left = checkRange(in.readInt() + 1, QUORUMS_MAX); left > 1; left--) {
            quorums.add(new StoreQuorum(in.readUTF(), in.readInt(), in.readInt(), in.readInt()));
        }
        return Placement.withOwners(onRing, indexes).withReplicas(replicas).withQuorums(quorums);
    }
}
