package io.dynamo.internal.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.Context;
import io.dynamo.testsupport.Golden;
import org.junit.jupiter.api.Test;

class OverwrittenContextTest {

    @Test
    void token_matchesItsGoldenBytes() {
        Context both = new OverwrittenContext(Context.ofBytes(new byte[] {1, 2}), Context.ofBytes(new byte[] {1, 3}));

        Context golden = Context.ofBytes(Golden.check("overwritten-context", both.toBytes()));

        assertThat(OverwrittenContext.unwrap(golden, true).toBytes()).containsExactly(1, 2);
        assertThat(OverwrittenContext.unwrap(golden, false).toBytes()).containsExactly(1, 3);
    }
}
