package io.dynamo.spi.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.api.document.Document;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** What an expired document leaves in its tombstone. */
class ExpiredDocumentTest {
    private static final WriteId WRITE = new WriteId(1_000_000, 7);
    private static final byte[] VALUE = Document.CODEC.encode(Document.EMPTY
            .set("/secret", "\"secret\"")
            .add("/secrets", 100)
            .stamp(WRITE, /* lowWatermarkMillis= */ 0, /* previous= */ null)
            .document());

    private final byte[] metadata = ExpiredDocument.encode(VALUE, WRITE).orElseThrow();

    @Test
    void encoding_isStable_andHasNoNamesOrValues() {
        assertThat(HexFormat.of().formatHex(metadata))
                .isEqualTo(
                        "78d00c050004fdbd0ffffffffff80280897a0242f000000000070280897a00020242f00000000007be8147c350f3f97f02c80100");
        assertThat(new String(metadata, ISO_8859_1)).doesNotContain("secret");
    }

    @Test
    void metadata_isNotTakenForThatOfADelete() {
        assertThat(Document.isEncoded(metadata)).isFalse();
        assertThat(ExpiredDocument.decode(metadata)).map(Document::exists).contains(false);
        assertThat(ExpiredDocument.decode(VALUE)).isEmpty();
    }

    @Test
    void valueThatOnlyBeginsLikeADocument_leavesNothing() {
        assertThat(ExpiredDocument.encode(new byte[] {VALUE[0], VALUE[1], VALUE[2], -1}, WRITE))
                .isEmpty();
    }
}
