package io.dynamo.core.codec;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.codec.proto.Wire.Envelope.MessageCase;
import io.dynamo.core.wire.AdminProtocol.AskRequest;
import io.dynamo.core.wire.AdminProtocol.AskResponse;
import java.util.List;

/** Encodes admin requests and responses. They already are protobuf messages, so it only puts them in envelopes. */
final class AdminCodec {

    static final List<Row> ROWS = List.of(
            Row.of(
                    MessageCase.ADMIN,
                    AskRequest.class,
                    (out, ask) -> out.setAdmin(ask.request()),
                    Wire.Envelope::getAdmin,
                    AskRequest::new),
            Row.of(
                    MessageCase.ADMIN_RESPONSE,
                    AskResponse.class,
                    (out, answer) -> out.setAdminResponse(answer.response()),
                    Wire.Envelope::getAdminResponse,
                    AskResponse::new));

    private AdminCodec() {}
}
