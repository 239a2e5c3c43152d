package io.dynamo.core.coordinator;

import io.dynamo.core.peer.Peer;
import io.dynamo.core.peer.TransferWindow;
import io.dynamo.core.wire.Message;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaRequest;
import io.dynamo.core.wire.ReplicaProtocol.PutReplicaResponse;
import java.util.ArrayList;
import java.util.List;

/** A member that a test controls; it records the messages sent to it. */
public final class FakePeer implements Peer {

    public final List<Message.Request> received = new ArrayList<>();
    /** The id of the last request, for a reply. */
    public long lastId;

    boolean isSuspected;
    int asked;
    int replies;
    int suspicions;
    boolean isLinked = true;
    /** The link seems to work, but the transport refuses messages: the node has just died. */
    public boolean isGone;

    int dataGeneration;
    public double backgroundShare = 1;
    private final TransferWindow transfers = new TransferWindow();
    private final String id;
    private final boolean isSelf;

    public FakePeer(String id, boolean isSelf) {
        this.id = id;
        this.isSelf = isSelf;
    }

    /** The last request. */
    Message.Request last() {
        return received.get(received.size() - 1);
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public boolean isSelf() {
        return isSelf;
    }

    @Override
    public boolean isSuspected() {
        return isSuspected;
    }

    @Override
    public boolean isLinked() {
        return isLinked;
    }

    @Override
    public boolean send(long id, long timeoutMicros, Message.Request request) {
        if (isLinked && !isGone) {
            received.add(request);
            lastId = id;
        }
        return isLinked && !isGone;
    }

    @Override
    public void reply(long id, Message.Response response) {}

    @Override
    public long overdueNanos() {
        return 0;
    }

    @Override
    public void recordResponseTime(long elapsedNanos) {}

    @Override
    public long distanceNanos() {
        return 0;
    }

    @Override
    public long longestTripNanos() {
        return 0;
    }

    @Override
    public TransferWindow transfers() {
        return transfers;
    }

    @Override
    public void recordRequest(long nowNanos) {
        asked++;
    }

    @Override
    public void recordReply() {
        replies++;
    }

    @Override
    public void requestProbe() {
        suspicions++;
    }

    @Override
    public int dataGeneration() {
        return dataGeneration;
    }

    @Override
    public double backgroundShare() {
        return backgroundShare;
    }

    @Override
    public String problem() {
        return isLinked ? "" : "unlinked by the test";
    }

    @Override
    public String toString() {
        return id;
    }

    /** Returns the answer to the last write that it has received. */
    PutReplicaResponse acknowledgement() {
        return new PutReplicaResponse(
                last() instanceof PutReplicaRequest put && !put.hintFor().isEmpty());
    }
}
