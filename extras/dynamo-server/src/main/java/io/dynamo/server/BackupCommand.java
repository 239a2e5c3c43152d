package io.dynamo.server;

import io.dynamo.backup.Backup;
import io.dynamo.client.DynamoClient;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Writes a {@link Backup} to standard output or to a file. */
@Command(
        name = "backup",
        description = {
            "Writes all stores of the running cluster to one gzipped JSON Lines file.",
            "The file contains every write acknowledged before the time that is reported."
        },
        footer = {
            "%nExamples:",
            "  dynamo backup --output shop.jsonl.gz",
            "  dynamo backup --store carts --output carts.jsonl.gz",
            "  dynamo backup --prefix '{alice}' --output alice.jsonl.gz"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class BackupCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec;

    @ParentCommand
    private DynamoCommand dynamo;

    @Option(
            names = "--output",
            paramLabel = "FILE",
            description = "The file to write. An existing file is replaced only when the backup is complete.")
    private @Nullable Path output;

    @Option(names = "--store", paramLabel = "STORE", description = "Saves only this store; may be repeated.")
    private List<String> stores = new ArrayList<>();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Saves only the keys with this prefix.")
    private @Nullable String prefix;

    @Option(names = "--degraded", description = "Continues without members that are down; may miss recent writes.")
    private boolean mayDegrade;

    @Option(names = "--full-speed", description = "Runs at full speed, even if that slows other requests.")
    private boolean isFullSpeed;

    @Override
    public Integer call() throws IOException {
        if (output == null && dynamo.writesToTerminal()) {
            throw new ParameterException(spec.commandLine(), "Cannot write a backup to a terminal: add --output FILE");
        }
        PrintWriter err = dynamo.err();
        if (output == null && dynamo.output instanceof FileOutputStream) {
            restrictRedirectedOutput();
        }
        Backup.Summary saved;
        try (DynamoClient client = dynamo.connect();
                ProgressBar bar = new ProgressBar(err)) {
            Backup backup = Backup.of(client).onProgress(bar);
            stores.forEach(backup::store);
            Optional.ofNullable(prefix).ifPresent(backup::prefix);
            if (mayDegrade) {
                backup.degraded();
            }
            if (isFullSpeed) {
                backup.fullSpeed();
            }

            saved = output == null ? backup.writeTo(dynamo.output) : backup.writeTo(output);
        }
        err.printf(
                Locale.ROOT,
                "Saved %s of %s. %s%n",
                ProgressBar.keysText(saved.keys()),
                saved.stores(),
                describeCompleteness(saved.completeBefore()));
        Optional.ofNullable(prefix).map(BackupCommand::describePrefix).ifPresent(err::println);
        saved.keptFile()
                .ifPresent(kept ->
                        err.println("The previous backup may have keys that the cluster has lost, so it was kept as "
                                + kept + ". Restore it, or delete it."));
        return ExitCode.OK;
    }

    /** Closes the file of {@code backup > FILE} to other users. The shell has created it with its own umask. */
    private void restrictRedirectedOutput() {
        Path redirected = Path.of("/dev/stdout");
        try {
            if (Files.isRegularFile(redirected)) {
                Files.setPosixFilePermissions(redirected, PosixFilePermissions.fromString("rw-------"));
            }
        } catch (IOException e) { // the file has another owner, or its file system has no permissions
            dynamo.err()
                    .println("Other users may be able to read this backup, unlike with --output: " + e.getMessage());
        }
    }

    static String describePrefix(String prefix) {
        return "The file covers only the keys with the prefix " + Escapes.key(prefix) + ".";
    }

    /** Describes a backup, given the time before which it has all acknowledged writes; empty if there is none. */
    static String describeCompleteness(Optional<Instant> completeBefore) {
        return completeBefore
                .map(time -> "The file has every write that was acknowledged before " + time + ".")
                .orElse("The file is degraded or hand-made: it may lack acknowledged writes.");
    }
}
