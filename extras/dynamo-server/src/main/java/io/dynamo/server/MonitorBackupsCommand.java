package io.dynamo.server;

import io.dynamo.backup.Backup;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.File;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Exports the state of a backup directory as metrics. A backup job ends too soon for Prometheus to scrape it. */
@Command(
        name = "monitor-backups",
        description = {
            "Serves metrics about a directory of backups, until it is stopped.",
            "Reports the time of the newest *.jsonl.gz, and whether a file named 'failed' exists.",
            "Ignores backups of a prefix."
        },
        footer = {"%nExamples:", "  dynamo monitor-backups /backups --http-port 7180"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class MonitorBackupsCommand implements Callable<Integer> {

    @Parameters(paramLabel = "DIRECTORY", description = "The directory to which the backup job writes.")
    private File directory;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            required = true,
            description = "The port on which to serve /metrics.")
    private int httpPort;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            defaultValue = "127.0.0.1",
            description = "The address to listen on; 0.0.0.0 for all. Default: ${DEFAULT-VALUE}.")
    private String address;

    @Override
    public Integer call() throws InterruptedException {
        try (MonitoringServer server = new MonitoringServer(address, httpPort)) {
            server.export(meters(directory, System.currentTimeMillis()));
            new CountDownLatch(1).await(); // blocks until the process is stopped
        }
        return ExitCode.OK;
    }

    /** Returns the gauges. Until a backup exists, they report the start time, so a new installation raises no alert. */
    static MeterBinder meters(File directory, long startMillis) {
        return registry -> {
            Gauge.builder("dynamo.backup.timestamp.seconds", () -> newestMillis(directory, startMillis) / 1_000)
                    .description("when the newest backup was completed")
                    .tag("directory", directory.getPath())
                    .register(registry);
            Gauge.builder("dynamo.backup.failed", () -> new File(directory, "failed").exists() ? 1 : 0)
                    .description("1 if the last attempt to take a backup failed")
                    .tag("directory", directory.getPath())
                    .register(registry);
        };
    }

    private static long newestMillis(File directory, long defaultMillis) {
        File[] backups = directory.listFiles((parent, name) -> name.endsWith(".jsonl.gz"));
        // An unreadable directory reports time 0, so that the alert for overdue backups fires.
        return backups == null
                ? 0
                : Stream.of(backups)
                        .filter(file -> !hasPrefix(file))
                        .mapToLong(File::lastModified)
                        .max()
                        .orElse(defaultMillis);
    }

    /** A monitor that runs as another user cannot read the backups, and must judge them by their names. */
    private static boolean hasPrefix(File backup) {
        try {
            return Backup.prefixOf(backup.toPath()).isPresent();
        } catch (IOException e) {
            return false;
        }
    }
}
