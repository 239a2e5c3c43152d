package io.dynamo.server;

import io.dynamo.api.DynamoException;
import java.io.UncheckedIOException;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ParseResult;

/** Runs the command {@code dynamo}. It ends with 0, with 1 after a failure, or with 2 if the command line is wrong. */
public final class Main {

    private Main() {}

    /** Runs one command; {@code --help} lists them. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new DynamoCommand())
                // A key may begin with @.
                .setExpandAtFiles(false)
                .setExecutionExceptionHandler(Main::report);
    }

    /** Prints only the message of a failure that a user can mend. Any other is a defect, and keeps its stack trace. */
    private static int report(Exception thrown, CommandLine command, ParseResult parsed) throws Exception {
        Throwable failure = thrown instanceof ExecutionException ? thrown.getCause() : thrown;
        if (failure instanceof DynamoException
                || failure instanceof IllegalArgumentException
                || failure instanceof IllegalStateException
                || failure instanceof SecurityException
                || failure instanceof UncheckedIOException) {
            command.getErr().println(failure.getMessage());
            return ExitCode.SOFTWARE;
        }
        throw thrown;
    }
}
