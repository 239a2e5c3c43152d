package io.dynamo.core.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dynamo.core.versioning.Slice;
import org.junit.jupiter.api.Test;

class ZeroCopyBytesTest {

    @Test
    void bytesField_isCopiedOnlyIfFragmented() {
        byte[] message = {9, 1, 2, 3, 9};
        Slice whole = ZeroCopyBytes.of(Fields.wrap(new Slice(message, 1, 3)));
        ByteString pieces = Fields.wrap(new byte[200]).concat(Fields.wrap(new byte[300]));

        assertThat(whole.array()).isSameAs(message);
        assertThat(whole.bytes()).containsExactly(1, 2, 3);
        assertThat(ZeroCopyBytes.of(pieces).length()).isEqualTo(500);
        assertThat(ZeroCopyBytes.of(ByteString.EMPTY).length()).isZero();
    }
}
