package io.dynamo.core.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.core.codec.proto.Wire;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Any caller may ask to join, so its request must be harmless in a log line and in a queue. */
class JoinRequestCodecTest {

    private static final List<String> HARMLESS = List.of("d", "shop", "host", "zone", "name", "value");

    @Test
    void decode_anyTextLongOrWithALineBreak_isRefused() {
        assertThat(MessageCodec.decode(request(HARMLESS, 1)).from()).isEqualTo("d");
        for (String hostile : List.of("x\nERROR the disk has failed", "y".repeat(501))) {
            for (int field = 0; field < HARMLESS.size(); field++) {
                List<String> texts = new ArrayList<>(HARMLESS);
                texts.set(field, hostile);

                assertThatIllegalArgumentException()
                        .as(HARMLESS.get(field))
                        .isThrownBy(() -> MessageCodec.decode(request(texts, 1)))
                        .withMessageContaining("allowed: at most 500 visible characters");
            }
        }
    }

    @Test
    void decode_tooManySettings_isRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MessageCodec.decode(request(HARMLESS, 20_000)))
                .withMessageContaining("allowed: 262144");
    }

    private static byte[] request(List<String> texts, int settings) {
        Wire.Setting setting = Wire.Setting.newBuilder()
                .setName(texts.get(4))
                .setValue(texts.get(5))
                .build();
        return Wire.Envelope.newBuilder()
                .setFrom(texts.get(0))
                .setJoin(Wire.JoinRequest.newBuilder()
                        .setCluster(texts.get(1))
                        .setHost(texts.get(2))
                        .setZone(texts.get(3))
                        .addAllSettings(Collections.nCopies(settings, setting)))
                .build()
                .toByteArray();
    }
}
