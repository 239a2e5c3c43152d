package io.dynamo.server;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.internal.Library;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/** Runs the command {@code dynamo}, and turns its failures into messages and exit codes. */
public final class Main {

    private static final int NOT_FOUND = 3;
    private static final int NOT_APPLIED = 4;
    private static final int OUTCOME_UNKNOWN = 5;

    private static final List<Class<?>> COMMANDS = List.of(
            ServeCommand.class,
            DashboardCommand.class,
            PutCommand.class,
            PatchCommand.class,
            IncrementCommand.class,
            GetCommand.class,
            WatchCommand.class,
            DeleteCommand.class,
            ScanCommand.class,
            FindCommand.class,
            DropIndexCommand.class,
            StatusCommand.class,
            TopCommand.class,
            WaitReadyCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            PurgeCommand.class,
            MonitorBackupsCommand.class,
            PlanCommand.class);

    private Main() {}

    /** Runs one command; {@code --help} lists them. */
    public static void main(String[] args) {
        // The other commands avoid System.out because it swallows write errors, such as a full disk.
        OutputStream output =
                commandName(args).equals("serve") ? QueuedOutput.install() : new FileOutputStream(FileDescriptor.out);
        System.exit(commandLine(System.in, output, args).execute(args));
    }

    /** Builds the command line parser. Its output is UTF-8 in every locale, like keys and records. */
    static CommandLine commandLine(InputStream input, OutputStream output, String... args) {
        CommandLine dynamo = withCommands(new CommandLine(new DynamoCommand(input, output)), args)
                .setOut(new PrintWriter(unchecked(output), true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8))
                // A key may begin with @, which picocli would otherwise treat as the name of an argument file.
                .setExpandAtFiles(false)
                .setExecutionStrategy(Main::checkHelpAndRun)
                .setExecutionExceptionHandler(Main::reportFailure);
        dynamo.getCommandSpec().version("dynamo " + Library.VERSION);
        dynamo.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        help -> help.commandList(new TreeMap<>(help.subcommands())));
        return dynamo;
    }

    /** Makes write errors unchecked, because a {@link PrintWriter} swallows checked ones. */
    private static OutputStream unchecked(OutputStream output) {
        return new FilterOutputStream(output) {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                try {
                    out.write(bytes, offset, length);
                } catch (IOException e) {
                    throw new UncheckedIOException(e.getMessage(), e);
                }
            }
        };
    }

    /**
     * Registers only the subcommand that the arguments name, because reading the annotations of all would slow down
     * startup. If the arguments name none of {@link #COMMANDS}, it registers all subcommands.
     */
    private static CommandLine withCommands(CommandLine dynamo, String[] args) {
        String name = commandName(args);
        for (Class<?> command : COMMANDS) {
            if (command.getAnnotation(Command.class).name().equals(name)) {
                return dynamo.addSubcommand(command);
            }
        }
        COMMANDS.forEach(dynamo::addSubcommand);
        dynamo.getCommandSpec().addMethodSubcommands();
        return dynamo;
    }

    private static String commandName(String[] args) {
        // Skips the options that may precede the subcommand, and their values (HOST:PORT or NAME=VALUE).
        return Stream.of(args)
                .filter(word -> !word.matches("--connect|-D|.*[=:].*"))
                .findFirst()
                .orElse("");
    }

    /**
     * Runs the command, but refuses a help option that comes with arguments. A key or value such as {@code -hello} is
     * parsed as {@code -h}, so the command would otherwise print help and exit with 0 without doing its work.
     */
    private static int checkHelpAndRun(ParseResult parsed) {
        boolean isHelp = false;
        for (ParseResult part = parsed; part != null; part = part.subcommand()) {
            isHelp |= part.isUsageHelpRequested() || part.isVersionHelpRequested();
            if (isHelp
                    && !(part.matchedPositionals().isEmpty() && part.unmatched().isEmpty())) {
                throw new ParameterException(
                        part.commandSpec().commandLine(),
                        "-h, --help and --version take no arguments: put -- before a key or value that begins with -");
            }
        }
        List<CommandLine> commands = parsed.asCommandLineList();
        CommandLine last = commands.get(commands.size() - 1);
        // The JVM puts U+FFFD in place of the bytes that it cannot decode, which would change a key or value.
        if (parsed.originalArgs().stream().anyMatch(argument -> argument.contains("\uFFFD"))) {
            throw new ParameterException(
                    last,
                    "an argument is not valid text in this locale: use UTF-8 (LC_ALL=C.UTF-8),"
                            + " or - to read a value from standard input");
        }
        commands.get(0).<DynamoCommand>getCommand().applyCommonOptions(last);
        try {
            return new RunLast().execute(parsed);
        } catch (UncheckedIOException e) { // picocli wraps only the failures of commands
            throw new CommandLine.ExecutionException(last, "cannot print the help", e);
        }
    }

    /** Prints an expected failure and returns its exit code. Any other is a bug, and is rethrown for a stack trace. */
    private static int reportFailure(Exception thrown, CommandLine command, ParseResult parsed) throws Exception {
        Throwable failure = thrown instanceof ExecutionException ? thrown.getCause() : thrown;
        int exitCode;
        if (failure instanceof DynamoException known) {
            boolean isRequestFailure =
                    !(known instanceof ConfigException || command.getCommand() instanceof ServeCommand);
            exitCode = !isRequestFailure
                    ? ExitCode.SOFTWARE
                    : known.outcome() == Outcome.UNKNOWN ? OUTCOME_UNKNOWN : NOT_APPLIED;
        } else if (failure instanceof SecurityException) {
            exitCode = NOT_APPLIED;
        } else if (failure instanceof NoSuchElementException) {
            exitCode = NOT_FOUND;
        } else if (failure instanceof IllegalArgumentException
                || failure instanceof IllegalStateException
                || failure instanceof IOException
                || failure instanceof UncheckedIOException) {
            exitCode = ExitCode.SOFTWARE;
        } else {
            throw thrown;
        }
        // A broken pipe is not worth a message: it means that a reader such as head has read enough.
        if (!"Broken pipe".equals(failure.getMessage())) {
            // Without a reason, the message is only a file name, so print the exception's class too.
            boolean isBareFileName = failure instanceof FileSystemException file && file.getReason() == null;
            String message = String.valueOf(isBareFileName ? failure : failure.getMessage());
            // A line break may be part of a key, unless the message is about settings or the cluster.
            Object failed = command.getCommand();
            boolean mayQuoteKey = !(failure instanceof ConfigException)
                    && (failed instanceof DataCommand
                            || failed instanceof BackupCommand
                            || failed instanceof RestoreCommand);
            command.getErr().println(mayQuoteKey ? Escapes.line(message) : Escapes.lines(message));
        }
        return exitCode;
    }
}
