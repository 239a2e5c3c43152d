package io.dynamo.core.change;

import io.dynamo.api.DynamoConfig;
import io.dynamo.core.config.SettingsReader;
import io.dynamo.testsupport.Golden;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeFormatTest {

    @Test
    void vote_matchesItsGoldenBytes() {
        Golden.check("vote", new Paxos.Vote(1, 3, 2, new byte[] {9}).bytes());
    }

    @Test
    void joinProof_matchesItsGoldenBytes() {
        DynamoConfig config = DynamoConfig.empty().with("storage.engine", "memory");

        Golden.check(
                "join-proof",
                JoinProof.compute(SettingsReader.read(config).require(List.of()).cluster(), "a"));
    }
}
