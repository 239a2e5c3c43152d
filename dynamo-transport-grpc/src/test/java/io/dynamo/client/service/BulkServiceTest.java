package io.dynamo.client.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.client.proto.BulkRequest;
import io.dynamo.client.proto.BulkResponse;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class BulkServiceTest {
    /** In the admission's queue, its weight would displace the calls of others. This service has no admission to reach. */
    @Test
    void batch_ofTooManyKeys_isRefusedBeforeTheAdmission() {
        List<String> errors = new ArrayList<>();
        var batch = BulkRequest.newBuilder()
                .addAllEntries(Collections.nCopies(129, BulkRequest.Entry.getDefaultInstance()));

        new BulkService(null).serve(batch.build(), new StreamObserver<>() {
            @Override
            public void onNext(BulkResponse response) {}

            @Override
            public void onError(Throwable thrown) {
                errors.add(thrown.getMessage());
            }

            @Override
            public void onCompleted() {}
        });

        assertThat(errors).containsExactly("INVALID_ARGUMENT: a batch of 129 entries; allowed: up to 128");
    }
}
