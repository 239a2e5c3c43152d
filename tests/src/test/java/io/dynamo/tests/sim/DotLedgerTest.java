package io.dynamo.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.WriteId;
import io.dynamo.core.versioning.Actor;
import io.dynamo.core.versioning.CausalContext;
import io.dynamo.core.versioning.Dot;
import io.dynamo.core.versioning.Version;
import io.dynamo.core.versioning.VersionSet;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that an incarnation executes a write only once, unless it has handed off the first version. */
class DotLedgerTest {

    private static final WriteId WRITE = new WriteId(1_600_000_000_000L, 7);

    private final DotLedger ledger = new DotLedger(new CoordinationChecker(node -> false));

    private static VersionSet minted(int actor) {
        Dot dot = new Dot(new Actor(1, 2, actor), 1);
        Version version = new Version(dot, 1, 0, WRITE, TestValues.of("k", 7).getBytes(StandardCharsets.UTF_8));
        return VersionSet.of(CausalContext.EMPTY.with(dot), List.of(version));
    }

    @Test
    void writeMintedTwiceByOneIncarnation_isFound() {
        ledger.enter("d", "things/k", minted(1));
        ledger.enter("d", "things/k", minted(2));
        assertThat(ledger.violations).singleElement().asString().startsWith("I3");
    }

    @Test
    void secondMint_isAllowedOnlyForAFallbackAfterHandoff() {
        ledger.enter("d", "things/k", minted(1));
        ledger.handedOff("d", "things/k", minted(1));
        ledger.enter("d", "things/k", minted(2));
        assertThat(ledger.violations).isEmpty();
        ledger.enter("d", "things/k", minted(3));
        assertThat(ledger.violations).as("it holds the second").hasSize(1);
    }
}
