package io.dynamo.client;

import io.dynamo.api.ClusterAdmin;
import io.dynamo.api.ClusterChange;
import io.dynamo.api.Outcome;
import io.dynamo.api.QuorumException;
import io.dynamo.api.StorageFailedException;
import io.dynamo.client.mapping.MembershipMapper;
import io.dynamo.client.proto.AdminGrpc;
import io.dynamo.client.proto.ChangeRequest;
import io.dynamo.client.proto.MembersRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Changes a remote cluster through any of its nodes. Thread: any. */
final class RemoteAdmin implements ClusterAdmin {

    /** A change takes as long as its data. If the node fails, another one is asked, and waits for the same change. */
    private static final Duration CHANGE_LIMIT = Duration.ofDays(7);

    /** The node asks the owners of all partitions that would move. */
    private static final Duration PLAN_LIMIT = Duration.ofSeconds(30);

    private final Connection connection;

    RemoteAdmin(Connection connection) {
        this.connection = connection;
    }

    @Override
    public Membership members() {
        FailoverCall.Operation<MembersRequest, io.dynamo.client.proto.Membership> operation =
                new FailoverCall.Operation<>(
                        "members",
                        AdminGrpc.getMembersMethod(),
                        again -> MembersRequest.getDefaultInstance(),
                        null,
                        connection.timeout(),
                        true);
        return MembershipMapper.membership(RemoteStore.await(
                "members",
                connection.askAny(operation, io.dynamo.client.proto.Membership::getRing),
                Outcome.NOT_APPLIED,
                null));
    }

    @Override
    public CompletionStage<Membership> plan(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        return asEmbedded(ask(change, true, PLAN_LIMIT));
    }

    @Override
    public CompletionStage<Membership> change(ClusterChange change) {
        Objects.requireNonNull(change, "change");
        return asEmbedded(ask(change, false, CHANGE_LIMIT));
    }

    private CompletionStage<Membership> asEmbedded(CompletionStage<Membership> answer) {
        return answer.handleAsync(
                (done, failure) -> {
                    if (failure == null) {
                        return done;
                    }
                    throw new CompletionException(asEmbedded(RemoteAsyncStore.unwrap(failure)));
                },
                connection.callbacks());
    }

    /** Returns the failure that an embedded node reports for a change whose end it does not know. */
    private static Throwable asEmbedded(Throwable failure) {
        if (failure instanceof QuorumException silence) {
            List<String> answers = silence.replicas().stream()
                    .map(answer -> answer.node() + ": " + answer.detail())
                    .toList();
            return new IllegalStateException(
                    "no node has confirmed the end; the change may go on: see members(); " + answers, failure);
        }
        return failure instanceof StorageFailedException
                ? new IllegalStateException(failure.getMessage(), failure.getCause())
                : failure;
    }

    private CompletionStage<Membership> ask(ClusterChange change, boolean isPlan, Duration limit) {
        ChangeRequest request = MembershipMapper.message(change, isPlan);
        FailoverCall.Operation<ChangeRequest, io.dynamo.client.proto.Membership> operation =
                new FailoverCall.Operation<>(
                        "change of the cluster",
                        AdminGrpc.getChangeMethod(),
                        again -> request,
                        null,
                        limit,
                        // Not hedged: a change may take long.
                        false);
        return connection
                .askAny(operation, io.dynamo.client.proto.Membership::getRing)
                .thenApply(MembershipMapper::membership);
    }
}
