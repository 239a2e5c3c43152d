package io.dynamo.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class StopReasonTest {

    @Test
    void heapTooFullToDescribeTheError_errorIsStillNamed() {
        OutOfMemoryError full = new OutOfMemoryError("Java heap space") {
            private static final long serialVersionUID = 1L;

            @Override
            public String toString() {
                throw this;
            }
        };
        StopReason reason = new StopReason("a");
        assertThatThrownBy(() -> reason.markBroken(full)).isSameAs(full);
        assertThat(reason.get()).startsWith(StopReason.BROKEN).contains("ran out of memory");
    }

    @Test
    void kind_isThatOfTheFirstReason_whateverItsText() {
        StopReason reason = new StopReason("a");
        assertThat(reason.kind()).isEqualTo(StopReason.Kind.NONE);
        reason.set(StopReason.Kind.REFUSED, StopReason.BROKEN);
        reason.markRemoved();
        reason.markBroken(new IllegalStateException());
        assertThat(reason.kind()).isEqualTo(StopReason.Kind.REFUSED);
    }

    @Test
    void reason_whichEveryClientSees_omitsTheMessageOfAnException() {
        StopReason reason = new StopReason("a");
        reason.markBroken(new IllegalStateException("wages/alice"));
        assertThat(reason.get()).contains("IllegalStateException").doesNotContain("alice");
    }
}
