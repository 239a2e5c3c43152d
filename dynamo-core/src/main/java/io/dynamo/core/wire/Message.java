package io.dynamo.core.wire;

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
                Chunk,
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
