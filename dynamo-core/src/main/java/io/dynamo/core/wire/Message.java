package io.dynamo.core.wire;

/** A message between two nodes. The arrays in a message must not be modified after it is created. */
public sealed interface Message {

    /** A membership message. It has no request id, and is handled on the control lane. */
    sealed interface Notice extends Message
            permits MembershipProtocol.Heartbeat,
                    MembershipProtocol.HeartbeatResponse,
                    MembershipProtocol.GossipMessage,
                    MembershipProtocol.DirectoryTableMessage,
                    MembershipProtocol.ClusterStateMessage,
                    MembershipProtocol.Ballot,
                    MembershipProtocol.BallotResponse,
                    MembershipProtocol.JoinRequest,
                    MembershipProtocol.Greeting,
                    MembershipProtocol.SeedProbe {}

    /** A request, served on the lanes of its partitions. Its {@link Envelope} has the id and timeout. */
    sealed interface Request extends Message
            permits KeyRequest, PartitionRequest, ReplicaProtocol.BatchReplicaRequest {}

    /** A request about one key. */
    sealed interface KeyRequest extends Request
            permits ReplicaProtocol.GetReplicaRequest,
                    ReplicaProtocol.PollKeyRequest,
                    ReplicaProtocol.PollGroupRequest,
                    ReplicaProtocol.PutReplicaRequest,
                    ReplicaProtocol.CoordinateBatchRequest,
                    ReplicaProtocol.EndTurnRequest,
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
                    MerkleProtocol.ComparePrimariesRequest,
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
                    ReplicaProtocol.CoordinateBatchResponse,
                    ReplicaProtocol.CoordinatePutResponse,
                    ReplicaProtocol.ScanResponse,
                    ReplicaProtocol.CandidatesResponse,
                    ReplicaProtocol.Rejection,
                    MembershipProtocol.ProbeResponse,
                    MerkleProtocol.CompareTreesResponse,
                    MerkleProtocol.SubtreesResponse,
                    MerkleProtocol.LeafResponse,
                    MerkleProtocol.CompareRecordResponse,
                    MerkleProtocol.ComparePrimariesResponse,
                    TransferProtocol.RangeResponse,
                    AdminProtocol.AskResponse,
                    PurgeProtocol.PurgeResponse {}
}
