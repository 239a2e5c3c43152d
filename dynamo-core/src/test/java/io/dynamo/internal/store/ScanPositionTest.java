package io.dynamo.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dynamo.testsupport.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScanPositionTest {
    private static final ScanPosition POSITION = new ScanPosition(1, 4, 3, 2, new byte[] {'k'});

    @Test
    void pageToken_matchesItsGoldenBytes() {
        byte[] golden = Golden.check("page-token", POSITION.bytes());

        assertThat(ScanPosition.parse(golden, 256)).usingRecursiveComparison().isEqualTo(POSITION);
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, 2, -1})
    void pageToken_ofAnotherFormat_isRefused(byte format) {
        byte[] token = POSITION.bytes();
        token[0] = format;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ScanPosition.parse(token, 256))
                .withMessageContainingAll("is not valid", "the format 1");
    }
}
