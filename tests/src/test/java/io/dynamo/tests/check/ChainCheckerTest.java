package io.dynamo.tests.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChainCheckerTest {
    private final ChainChecker chain = new ChainChecker("s/k");

    @Test
    void oneChain_passes_inAnyOrderOfAnswers() {
        chain.replaced(2, 1);
        chain.replaced(0, 2);

        assertThat(chain.check(1)).isEmpty();
    }

    @Test
    void twoUpdatesOfOneValue_areAViolation() {
        chain.replaced(0, 1);
        chain.replaced(0, 2);

        assertThat(chain.check(2)).containsExactly("CHAIN s/k: the updates 1 and 2 have both replaced 0");
    }

    @Test
    void updateOfAValueThatWasNeverAcknowledged_isAViolation() {
        chain.replaced(0, 1);
        chain.replaced(7, 2);

        assertThat(chain.check(1)).containsExactly("CHAIN s/k: of 2 updates, 1 lead to 1, and the key has 1");
    }

    @Test
    void lostLastUpdate_isAViolation() {
        chain.replaced(0, 1);
        chain.replaced(1, 2);

        assertThat(chain.check(1)).containsExactly("CHAIN s/k: of 2 updates, 2 lead to 2, and the key has 1");
    }

    @Test
    void starvedUpdate_isAViolation() {
        chain.failed(1, new IllegalStateException("no turn"));

        assertThat(chain.check(0)).singleElement().asString().contains("the update 1 has failed", "no turn");
    }
}
