package io.dynamo.client.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.InvalidContextException;
import io.dynamo.api.LimitExceededException;
import io.dynamo.api.Outcome;
import io.dynamo.api.OverloadedException;
import io.dynamo.api.QuorumException;
import io.dynamo.api.ReplicaAnswer;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.StorageFailedException;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.WriteId;
import io.dynamo.api.WriteIdException;
import io.dynamo.client.proto.Failure;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ErrorMapperTest {

    private static final WriteId ID = new WriteId(5, -6);

    private static RuntimeException across(RuntimeException thrown) {
        StatusRuntimeException status = ErrorMapper.ofRead(thrown);
        Failure said = ErrorMapper.failureOf(status);
        assertThat(said).isNotNull();
        return ErrorMapper.toException(said, status, ID);
    }

    @Test
    void quorumFailure_keepsAllItsDetails() {
        ReplicaAnswer answer = new ReplicaAnswer("b", ReplicaAnswer.Status.NO_ANSWER, Duration.ofMillis(7), "slow");
        QuorumException sent = new QuorumException("put carts/alice", Outcome.UNKNOWN, 2, 1, List.of(answer), ID);
        QuorumException came = (QuorumException) across(sent);
        assertThat(came).hasMessage(sent.getMessage());
        assertThat(came.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(came.replicas()).containsExactly(answer);
        assertThat(came.writeId()).contains(ID);
        assertThat(ErrorMapper.ofRead(sent).getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void otherFailures_keepTheirType() {
        assertThat(across(new IllegalArgumentException("w = 9"))).isExactlyInstanceOf(IllegalArgumentException.class);
        assertThat(across(new WriteIdException("too old", Outcome.NOT_APPLIED, ID)))
                .isInstanceOf(WriteIdException.class);
        assertThat(across(new InvalidContextException("foreign"))).isInstanceOf(InvalidContextException.class);
        assertThat(across(new LimitExceededException("too many")))
                .isInstanceOf(LimitExceededException.class)
                .hasMessage("too many");
        assertThat(across(new OverloadedException("full", Duration.ofMillis(50))))
                .isInstanceOfSatisfying(
                        OverloadedException.class,
                        e -> assertThat(e.retryAfter()).isEqualTo(Duration.ofMillis(50)));
        assertThat(across(new StorageFailedException("disk", null))).isInstanceOf(StorageFailedException.class);
        assertThat(across(new UnavailableException("closed"))).isInstanceOf(UnavailableException.class);
    }

    @Test
    void internalError_isNeverNotApplied() {
        StatusRuntimeException status = ErrorMapper.ofRead(new NullPointerException("a defect"));
        assertThat(status.getStatus().getCode()).isEqualTo(Status.Code.INTERNAL);
        assertThat(ErrorMapper.outcome(ErrorMapper.failureOf(status))).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void failedWrite_reportsItsId_andARetryIsNeverNotApplied() {
        RuntimeException refusal = new UnavailableException("closed");
        Failure first = ErrorMapper.failureOf(ErrorMapper.ofWrite(refusal, new RequestOptions.Id(ID, false), false));
        assertThat(ErrorMapper.outcome(first)).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(first.getWriteId()).isEqualTo(ApiMapper.writeId(ID));
        Failure again = ErrorMapper.failureOf(ErrorMapper.ofWrite(refusal, new RequestOptions.Id(ID, true), false));
        assertThat(ErrorMapper.outcome(again)).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void anyFailure_fitsTheTrailerLimit() {
        ReplicaAnswer answer =
                new ReplicaAnswer("a-node", ReplicaAnswer.Status.FAILED, Duration.ofMillis(7), "x".repeat(500));
        StatusRuntimeException status = ErrorMapper.ofRead(new QuorumException(
                "put " + "k".repeat(2_000),
                Outcome.UNKNOWN,
                26,
                0,
                Collections.nCopies(50, answer),
                new WriteId(1, 2)));
        Metadata trailers = status.getTrailers();
        assertThat(trailers).isNotNull();
        int bytes = status.getStatus().getDescription().length();
        for (String name : trailers.keys()) {
            byte[] value = trailers.get(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER));
            bytes += name.length() + value.length * 4 / 3 + 32;
        }
        assertThat(bytes).isLessThan(8_000);
        assertThat(ErrorMapper.failureOf(status).hasWriteId()).isTrue();
    }
}
