package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SliceTest {

    private static final byte[] ARRAY = {9, 1, 2, 3, 9};
    private static final Slice INNER = new Slice(ARRAY, 1, 3);

    @Test
    void slices_withTheSameBytes_areEqual() {
        Slice alone = Slice.of(new byte[] {1, 2, 3});

        assertThat(INNER).isEqualTo(alone).hasSameHashCodeAs(alone);
        assertThat(INNER.bytes()).isEqualTo(alone.bytes());
        assertThat(new Slice(ARRAY, 0, 3)).isNotEqualTo(alone);
        assertThat(new Slice(ARRAY, 1, 4)).isNotEqualTo(alone);
        assertThat(new Slice(ARRAY, 2, 0)).isEqualTo(Slice.of(new byte[0]));
    }

    @Test
    void bytes_ofAWholeArray_areNotCopied() {
        assertThat(Slice.of(ARRAY).bytes()).isSameAs(ARRAY);
    }

    @Test
    void decodedSet_doesNotCopyItsBytes() {
        VersionSet set = VersionSetCodec.decode(VersionSetCodec.encode(Generated.set(new SplittableRandom(5))));
        byte[] within = new byte[set.encoded().length + 7];
        System.arraycopy(set.encoded(), 0, within, 3, set.encoded().length);

        VersionSet read = VersionSetCodec.decode(new Slice(within, 3, set.encoded().length));

        assertThat(read).isEqualTo(set);
        assertThat(read.encoding().array()).isSameAs(within);
        assertThat(read.encodedBytes()).isEqualTo(set.encoded().length);
        assertThat(read.hasValue()).isTrue();
        for (Version version : read.versions()) {
            Slice value = version.content();
            assertThat(value == null || value.array() == within).isTrue();
        }
    }

    @Test
    void newSet_isEncodedIntoItsFirstArray() {
        VersionSet set = Generated.set(new SplittableRandom(5));
        byte[] bytes = VersionSetCodec.encode(set);

        byte[] first = set.encodedAfter(2);
        byte[] second = set.encodedAfter(1);

        assertThat(first).startsWith(0, 0).endsWith(bytes).hasSize(2 + bytes.length);
        assertThat(second).startsWith(0).endsWith(bytes).hasSize(1 + bytes.length);
        assertThat(set.encoding().array()).isSameAs(first);
        assertThat(set.encoded()).isEqualTo(bytes);
    }
}
