package io.dynamo.server;

import io.dynamo.api.ConfigException;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Outcome;
import io.dynamo.internal.Library;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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
            GetCommand.class,
            WatchCommand.class,
            DeleteCommand.class,
            ScanCommand.class,
            StatusCommand.class,
            WaitReadyCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            MonitorBackupsCommand.class,
            PlanCommand.class);

    private Main() {}

    /** Runs one command; {@code --help} lists them. */
    public static void main(String[] args) {
        // Not System.out, which would hide a full disk.
        CommandLine dynamo = commandLine(System.in, new FileOutputStream(FileDescriptor.out), args);
        try {
            System.exit(dynamo.execute(decoded(args)));
        } catch (IOException e) {
            dynamo.getErr()
                    .println(
                            "an argument is not valid text in this locale: use UTF-8, or - to read a value from standard input");
            System.exit(ExitCode.USAGE);
        }
    }

    /** With {@code LANG=C} the JVM replaces all characters beyond ASCII. Linux still has their bytes. */
    private static String[] decoded(String[] args) throws IOException {
        if (Stream.of(args).noneMatch(argument -> argument.contains("\uFFFD"))) {
            return args;
        }
        String[] all = Files.readString(Path.of("/proc/self/cmdline")).split("\0", -1);
        return Arrays.copyOfRange(all, all.length - 1 - args.length, all.length - 1);
    }

    /** Text is written as UTF-8 in every locale, as keys and records are. */
    static CommandLine commandLine(InputStream input, OutputStream output, String... args) {
        CommandLine dynamo = withCommands(new CommandLine(new DynamoCommand(input, output)), args)
                .setOut(new PrintWriter(output, true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8))
                // A key may begin with @.
                .setExpandAtFiles(false)
                .setExecutionStrategy(Main::run)
                .setExecutionExceptionHandler(Main::report);
        dynamo.getCommandSpec().version("dynamo " + Library.VERSION);
        dynamo.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        help -> help.commandList(new TreeMap<>(help.subcommands())));
        return dynamo;
    }

    /** Adds the command that the arguments name, or else all. Reading the annotations of all would slow down every start. */
    private static CommandLine withCommands(CommandLine dynamo, String[] args) {
        String name = Stream.of(args)
                .filter(word -> !word.matches("--connect|-D|.*[=:].*"))
                .findFirst()
                .orElse("");
        for (Class<?> command : COMMANDS) {
            if (command.getAnnotation(Command.class).name().equals(name)) {
                return dynamo.addSubcommand(command);
            }
        }
        COMMANDS.forEach(dynamo::addSubcommand);
        dynamo.getCommandSpec().addMethodSubcommands();
        return dynamo;
    }

    /**
     * A key or value such as {@code -hello} is parsed as {@code -h}. The command would then only print help and exit
     * with 0.
     */
    private static int run(ParseResult parsed) {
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
        return new RunLast().execute(parsed);
    }

    /** Prints only the message of a failure that a user can fix. Any other is a bug, and keeps its stack trace. */
    private static int report(Exception thrown, CommandLine command, ParseResult parsed) throws Exception {
        Throwable failure = thrown instanceof ExecutionException ? thrown.getCause() : thrown;
        int exitCode;
        if (failure instanceof DynamoException known) {
            boolean isOfARequest = !(known instanceof ConfigException || command.getCommand() instanceof ServeCommand);
            exitCode = !isOfARequest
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
        // The reader of a pipe, such as head, has closed it.
        if (!"Broken pipe".equals(failure.getMessage())) {
            boolean isOnlyAName = failure instanceof FileSystemException file && file.getReason() == null;
            command.getErr().println(isOnlyAName ? failure : failure.getMessage());
        }
        return exitCode;
    }
}
