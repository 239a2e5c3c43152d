package io.dynamo.core.wire;

import io.dynamo.core.wire.MembershipProtocol.Ballot;
import io.dynamo.core.wire.MembershipProtocol.BallotResponse;
import io.dynamo.core.wire.MembershipProtocol.ClusterStateMessage;
import io.dynamo.core.wire.MembershipProtocol.DirectoryTableMessage;
import io.dynamo.core.wire.MembershipProtocol.GossipMessage;
import io.dynamo.core.wire.MembershipProtocol.Handshake;
import io.dynamo.core.wire.MembershipProtocol.HandshakeResponse;
import io.dynamo.core.wire.MembershipProtocol.JoinRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeRequest;
import io.dynamo.core.wire.MembershipProtocol.ProbeResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareRecordResponse;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesRequest;
import io.dynamo.core.wire.MerkleProtocol.CompareTreesResponse;
import io.dynamo.core.wire.MerkleProtocol.LeafRequest;
import io.dynamo.core.wire.MerkleProtocol.LeafResponse;
import io.dynamo.core.wire.MerkleProtocol.SubtreesRequest;
import io.dynamo.core.wire.MerkleProtocol.SubtreesResponse;
import io.dynamo.core.wire.PurgeProtocol.PurgeRequest;
import io.dynamo.core.wire.PurgeProtocol.PurgeResponse;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutRequest;
import io.dynamo.core.wire.ReplicaProtocol.CoordinatePutResponse;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.GetReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysRequest;
import io.dynamo.core.wire.ReplicaProtocol.ListKeysResponse;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import io.dynamo.core.wire.ReplicaProtocol.Rejection;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import io.dynamo.core.wire.TransferProtocol.SizeRequest;
import io.dynamo.core.wire.TransferProtocol.SizeResponse;

/**
 * A message between two nodes. Its arrays never change once it is created.
 *
 * <p>A request and its response carry the same request id, chosen by the sender of the request.
 */
public sealed interface Message
        permits Handshake,
                HandshakeResponse,
                GossipMessage,
                DirectoryTableMessage,
                ClusterStateMessage,
                Ballot,
                BallotResponse,
                JoinRequest,
                Message.Request,
                Message.Response {

    /** A message that expects a response. */
    sealed interface Request extends Message
            permits GetReplicaRequest,
                    PutReplicaRequest,
                    CoordinatePutRequest,
                    ListKeysRequest,
                    ProbeRequest,
                    CompareTreesRequest,
                    SubtreesRequest,
                    LeafRequest,
                    CompareRecordRequest,
                    RangeRequest,
                    SizeRequest,
                    PurgeRequest {
        /**
         * Returns the request id, unique for its sender.
         *
         * @return 0 if no response is expected
         */
        long request();

        /**
         * Returns how long the sender waits, counted from sending.
         *
         * @return microseconds
         */
        long timeoutMicros();
    }

    /** The response to a request. */
    sealed interface Response extends Message
            permits GetReplicaResponse,
                    PutReplicaResponse,
                    CoordinatePutResponse,
                    ListKeysResponse,
                    ProbeResponse,
                    CompareTreesResponse,
                    SubtreesResponse,
                    LeafResponse,
                    CompareRecordResponse,
                    RangeResponse,
                    SizeResponse,
                    PurgeResponse,
                    Rejection {
        /**
         * Returns the id of the request.
         *
         * @return the request id
         */
        long request();
    }
}
