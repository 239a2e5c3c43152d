package io.dynamo.core.wire;

/** A message between two nodes. Its arrays never change once it is created. */
public sealed interface Message {

    /** A message about members. It has no request id, and the control lane handles it. */
    sealed interface Notice extends Message
            permits MembershipProtocol.Handshake,
                    MembershipProtocol.HandshakeResponse,
                    MembershipProtocol.GossipMessage,
                    MembershipProtocol.DirectoryTableMessage,
                    MembershipProtocol.ClusterStateMessage,
                    MembershipProtocol.Ballot,
                    MembershipProtocol.BallotResponse,
                    MembershipProtocol.JoinRequest,
                    MembershipProtocol.Greeting,
                    MembershipProtocol.SeedProbe {}

    /** A message that the lanes of its partitions serve. Its id and its timeout are in the {@link Envelope}. */
    sealed interface Request extends Message
            permits KeyRequest, PartitionRequest, ReplicaProtocol.BatchReplicaRequest {}

    /** A request about one key. */
    sealed interface KeyRequest extends Request
            permits ReplicaProtocol.GetReplicaRequest,
                    ReplicaProtocol.PollKeyRequest,
                    ReplicaProtocol.PollGroupRequest,
                    ReplicaProtocol.PutReplicaRequest,
                    ReplicaProtocol.CoordinatePutRequest,
                    MerkleProtocol.CompareRecordRequest {
        String store();

        byte[] key();
    }

    /** A request about a partition. */
    sealed interface PartitionRequest extends Request
            permits StoreRequest,
                    MembershipProtocol.ProbeRequest,
                    MerkleProtocol.CompareTreesRequest,
                    MerkleProtocol.CompareOwnersRequest,
                    AdminProtocol.AskRequest {
        int partition();
    }

    /** A request about one store in a partition. */
    sealed interface StoreRequest extends PartitionRequest
            permits ReplicaProtocol.ScanRequest,
                    MerkleProtocol.SubtreesRequest,
                    MerkleProtocol.LeafRequest,
                    TransferProtocol.RangeRequest,
                    PurgeProtocol.PurgeRequest {
        String store();
    }

    /** The response to a request. The id of that request is in the {@link Envelope}. */
    sealed interface Response extends Message
            permits ReplicaProtocol.GetReplicaResponse,
                    ReplicaProtocol.GroupChangesResponse,
                    ReplicaProtocol.PutReplicaResponse,
                    ReplicaProtocol.BatchReplicaResponse,
                    ReplicaProtocol.CoordinatePutResponse,
                    ReplicaProtocol.ScanResponse,
                    ReplicaProtocol.Rejection,
                    MembershipProtocol.ProbeResponse,
                    MerkleProtocol.CompareTreesResponse,
                    MerkleProtocol.SubtreesResponse,
                    MerkleProtocol.LeafResponse,
                    MerkleProtocol.CompareRecordResponse,
                    MerkleProtocol.CompareOwnersResponse,
                    TransferProtocol.RangeResponse,
                    AdminProtocol.AskResponse,
                    PurgeProtocol.PurgeResponse {}
}
