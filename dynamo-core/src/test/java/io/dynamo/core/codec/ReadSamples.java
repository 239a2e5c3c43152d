package io.dynamo.core.codec;

import static io.dynamo.core.codec.MessageCodecTest.DOT;
import static io.dynamo.core.codec.MessageCodecTest.ID;
import static io.dynamo.core.codec.MessageCodecTest.KEY;
import static io.dynamo.core.codec.MessageCodecTest.SEEN;
import static io.dynamo.core.codec.MessageCodecTest.SET;
import static java.util.Optional.empty;

import io.dynamo.core.merkle.Digest;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.CandidatesResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.GroupChangesResponse;
import io.dynamo.core.wire.ReplicaProtocol.PollGroupRequest;
import io.dynamo.core.wire.ReplicaProtocol.PollKeyRequest;
import io.dynamo.core.wire.ReplicaProtocol.ScanRequest;
import io.dynamo.spi.internal.FieldQuery;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** Lists the variants of reads and long polls for {@link MessageCodecTest}. */
final class ReadSamples {
    private ReadSamples() {}

    static List<Message> ofKeys() {
        return List.of(
                new GetReplicaRequest("carts", KEY, Optional.of(ID), empty(), false, false),
                new GetReplicaResponse(SET, Optional.of(DOT), false, false),
                new PollKeyRequest("carts", KEY, SEEN),
                new GetReplicaRequest("carts", KEY, empty(), Optional.of(new Digest(1, 2)), false, false),
                new GetReplicaResponse(VersionSet.EMPTY, empty(), true, false));
    }

    static List<Message> ofGroups() {
        return List.of(
                new PollGroupRequest("carts", KEY, 4),
                new GroupChangesResponse(5, true, List.of()),
                new GroupChangesResponse(6, false, List.of(new GroupChangesResponse.Change("{a}1", SEEN, 77))));
    }

    static List<Message> ofAClaim() {
        return List.of(
                new GetReplicaRequest("names", KEY, empty(), empty(), /* isForMajority= */ true, false),
                new GetReplicaResponse(SET, empty(), /* isKnown= */ false, /* isInDoubt= */ true));
    }

    static List<Message> ofALookUp() {
        Optional<FieldQuery> query = Optional.of(new FieldQuery("email", "\"ada\"", true));
        return List.of(
                new ScanRequest("users", 7, new byte[0], new byte[] {'k'}, ScanRequest.Detail.KEYS, 1, 16, query),
                new CandidatesResponse(List.of(new byte[] {0, 7, 'k'}), true, BitSet.valueOf(new byte[] {2})));
    }
}
