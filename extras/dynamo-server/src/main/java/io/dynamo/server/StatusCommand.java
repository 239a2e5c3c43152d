package io.dynamo.server;

import io.dynamo.api.admin.ClusterStatus.Finding;
import io.dynamo.client.DynamoClient;
import io.dynamo.internal.StatusReport;
import io.dynamo.internal.StatusReport.Figures;
import io.dynamo.internal.StatusReport.Node;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import tools.jackson.databind.json.JsonMapper;

/** Prints what is wrong with a cluster, and a table of its members. */
@Command(
        name = "status",
        description = {
            "Says what is wrong and what to do, and shows every member.",
            "Exits with status 1 if there is a problem. Keys and disk are estimates."
        },
        footer = {"%nExamples:", "  dynamo status", "  dynamo status --json | jq .problems"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class StatusCommand implements Callable<Integer> {

    private static final List<String> COLUMNS =
            List.of("NODE", "STATE", "ADDRESS", "ZONE", "KEYS", "DISK", "HEAP", "VERSION");
    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");

    @ParentCommand
    private DynamoCommand dynamo;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean isJson;

    @Override
    public Integer call() throws ExecutionException, InterruptedException {
        StatusReport report;
        try (DynamoClient client = dynamo.connect()) {
            report = StatusReport.of(
                    client.admin().status().toCompletableFuture().get());
        }
        if (isJson) {
            dynamo.out().println(JsonMapper.shared().writeValueAsString(report));
        } else {
            print(report, dynamo.out());
        }
        return report.healthy() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static void print(StatusReport report, PrintWriter out) {
        if (report.healthy()) {
            out.println("OK       All members are up, and no partition lacks a copy.");
        }
        report.problems().forEach(problem -> print("PROBLEM", problem, out));
        report.notes().forEach(note -> print("NOTE", note, out));
        out.println();
        List<List<String>> rows = Stream.concat(
                        Stream.of(COLUMNS), report.nodes().stream().map(StatusCommand::row))
                .toList();
        String format = IntStream.range(0, COLUMNS.size())
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElseThrow())
                .mapToObj(width -> "%-" + width + "s")
                .collect(Collectors.joining("  "));
        rows.forEach(row ->
                out.println(String.format(Locale.ROOT, format, row.toArray()).stripTrailing()));
    }

    private static void print(String kind, Finding finding, PrintWriter out) {
        out.printf(Locale.ROOT, "%-8s %s%n         %s%n", kind, finding.what(), finding.advice());
    }

    private static List<String> row(Node node) {
        List<String> row = new ArrayList<>(List.of(node.id(), node.state(), node.address(), node.zone()));
        row.replaceAll(cell -> cell.isEmpty() ? "-" : cell);
        Figures figures = node.figures();
        row.addAll(
                figures == null
                        ? Collections.nCopies(COLUMNS.size() - row.size(), "?")
                        : List.of(
                                String.format(Locale.ROOT, "%,d", figures.keys()),
                                size(figures.storageBytes()),
                                size(figures.heapBytes()) + " of " + size(figures.heapBytesMax()),
                                figures.version()));
        return row;
    }

    private static String size(long bytes) {
        int unit = Math.min((Long.toString(bytes).length() - 1) / 3, UNITS.size() - 1);
        double number = bytes / Math.pow(1_000, unit);
        return String.format(Locale.ROOT, unit > 0 && number < 10 ? "%.1f %s" : "%.0f %s", number, UNITS.get(unit));
    }
}
