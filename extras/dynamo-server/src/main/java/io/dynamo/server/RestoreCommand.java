package io.dynamo.server;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dynamo.api.admin.StoreMode;
import io.dynamo.backup.Restore;
import io.dynamo.client.DynamoClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Runs a {@link Restore}, and prints the number of keys for each outcome. */
@Command(
        name = "restore",
        description = {
            "Verifies a backup, and restores the keys that are missing from the cluster.",
            "Keys deleted after the backup reappear. If interrupted, run it again.",
            "Lists the keys that it could not restore, and then exits with 1."
        },
        footer = {
            "%nExamples:",
            "  dynamo restore shop.jsonl.gz",
            "  dynamo restore shop.jsonl.gz --store carts --key alice --overwrite",
            "  dynamo restore shop.jsonl.gz --store carts --exact --dry-run",
            "  dynamo restore shop.jsonl.gz --all-stores --prefix '{alice}' --exact",
            "  dynamo restore shop.jsonl.gz --store carts --into carts-monday"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class RestoreCommand implements Callable<Integer> {

    @ParentCommand
    private DynamoCommand dynamo;

    @Parameters(paramLabel = "FILE", description = "The backup; - for standard input.")
    private Path file;

    @Option(names = "--store", paramLabel = "STORE", description = "Restores only this store.")
    private @Nullable String store;

    @Option(names = "--all-stores", description = "Lets --overwrite or --exact change every store of the file.")
    private boolean isAllStores;

    @Option(names = "--key", paramLabel = "KEY", description = "Restores only this key of the store.")
    private @Nullable String key;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Changes only the keys with this prefix.")
    private @Nullable String prefix;

    @Option(names = "--into", paramLabel = "STORE", description = "Writes the store under this name.")
    private @Nullable String into;

    @Option(names = "--overwrite", description = "Also replaces keys whose current value differs from the backup.")
    private boolean mayOverwrite;

    @Option(
            names = "--exact",
            description = "Like --overwrite, but also deletes keys that are not in the backup, which must be complete.")
    private boolean isExact;

    @Option(names = "--dry-run", description = "Only checks the file, and counts what would change.")
    private boolean isDryRun;

    @Option(names = "--no-verify", description = "Accepts lines without header, trailer and checksum.")
    private boolean skipsVerification;

    @Option(names = "--full-speed", description = "Runs at full speed, even if that slows other requests.")
    private boolean isFullSpeed;

    @Override
    public Integer call() throws IOException {
        boolean isStandardInput = file.toString().equals("-");
        // A directory or a missing file is passed on too, so that the restore reports the error.
        if (!isStandardInput && (Files.isRegularFile(file) || Files.isDirectory(file) || !Files.exists(file))) {
            return restore(Restore.from(file));
        }
        // The input is a pipe. Copy it to a file, because a restore reads it twice: to verify it and to apply it.
        // On Unix, such a file has no name once it is open, so not even a kill leaves it behind.
        try (FileChannel copy =
                FileChannel.open(Files.createTempFile("dynamo-input", ""), READ, WRITE, DELETE_ON_CLOSE)) {
            try (InputStream in = isStandardInput ? dynamo.input : Files.newInputStream(file)) {
                in.transferTo(Channels.newOutputStream(copy));
            }
            return restore(Restore.from(copy, isStandardInput ? Path.of("standard input") : file));
        }
    }

    private int restore(Restore restore) throws IOException {
        Optional.ofNullable(store).ifPresent(restore::store);
        Optional.ofNullable(key).ifPresent(restore::key);
        Optional.ofNullable(prefix).ifPresent(restore::prefix);
        Optional.ofNullable(into).ifPresent(restore::as);
        applyIf(isAllStores, restore::allStores);
        applyIf(mayOverwrite, restore::overwrite);
        applyIf(isExact, restore::exact);
        applyIf(skipsVerification, restore::withoutVerification);
        applyIf(isFullSpeed, restore::fullSpeed);
        PrintWriter err = dynamo.err();
        Restore.Summary summary;
        List<String> clusterStores;
        try (DynamoClient client = dynamo.connect();
                ProgressBar bar = new ProgressBar(err)) {
            restore.onProgress(bar).onProblem(bar::println);
            clusterStores = isExact && isAllStores ? storeNames(client) : List.of();
            summary = isDryRun ? restore.dryRun(client) : restore.into(client);
        }
        for (Restore.Effect effect : Restore.Effect.values()) {
            dynamo.out()
                    .printf(
                            Locale.ROOT,
                            "%-8s %d%n",
                            effect.name().toLowerCase(Locale.ROOT),
                            summary.keys().getOrDefault(effect, 0L));
        }
        err.println((isDryRun ? "A dry run: nothing was changed. " : "")
                + BackupCommand.describeCompleteness(summary.completeBefore()));
        restore.savedPrefix().map(BackupCommand::describePrefix).ifPresent(err::println);
        if (!clusterStores.isEmpty()) {
            reportStoresNotIn(restore.savedStores(), clusterStores);
        }
        if (summary.keys().containsKey(Restore.Effect.KEPT)) {
            err.println("Keys whose value differs from the backup were kept; --overwrite replaces them.");
        }
        return summary.problems().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static List<String> storeNames(DynamoClient client) {
        return client.admin().stores().stream()
                .filter(view -> view.mode() != StoreMode.UNDECIDED) // never opened, so it has no keys
                .map(view -> view.name())
                .sorted()
                .toList();
    }

    private void reportStoresNotIn(Set<String> saved, List<String> clusterStores) {
        List<String> others =
                clusterStores.stream().filter(name -> !saved.contains(name)).toList();
        if (!others.isEmpty()) {
            dynamo.err().println("Stores that are not in the backup were left unchanged: " + String.join(", ", others));
        }
    }

    private static void applyIf(boolean isGiven, Runnable option) {
        if (isGiven) {
            option.run();
        }
    }
}
