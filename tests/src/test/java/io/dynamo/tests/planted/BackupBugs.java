package io.dynamo.tests.planted;

import java.util.List;

/** Lists the planted bugs in backup and restore. Each shows only under faults. */
final class BackupBugs {
    private BackupBugs() {}

    private static PlantedBug named(String name) {
        return PlantedBug.named(name)
                .failsTest("BackupSimTest", "restoreUnderFaults_bringsBackExactlyWhatWasAcknowledgedBeforeTheBackup");
    }

    static final List<PlantedBug> ALL = List.of(named("a restore retries a write under a new id")
            .in("KeyRestore", "failure.outcome() == Outcome.UNKNOWN", "false"));
}
