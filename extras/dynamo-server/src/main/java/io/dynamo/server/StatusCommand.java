package io.dynamo.server;

import io.dynamo.client.DynamoClient;
import io.dynamo.internal.admin.PlainValues;
import io.dynamo.proto.ClusterStatus;
import io.dynamo.proto.Finding;
import io.dynamo.proto.MembershipMember;
import io.dynamo.proto.NodeStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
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
            "Reports problems and how to fix them, and shows the members by zone.",
            "Exits with status 1 if there is a problem. Entries are an estimate of keys, recent overwrites and deletes."
        },
        footer = {"%nExamples:", "  dynamo status", "  dynamo status --json | jq .problems"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class StatusCommand implements Callable<Integer> {

    private static final List<String> COLUMNS =
            List.of("NODE", "STATE", "ADDRESS", "ZONE", "ENTRIES", "DISK", "HEAP", "VERSION");
    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");

    @ParentCommand
    private DynamoCommand dynamo;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean isJson;

    @Override
    public Integer call() throws ExecutionException, InterruptedException, IOException {
        ClusterStatus status;
        try (DynamoClient client = dynamo.connect()) {
            status = client.admin().status().toCompletableFuture().get();
        }
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        if (isJson) {
            out.println(JsonMapper.shared().writeValueAsString(PlainValues.of(status)));
        } else {
            print(status, out);
        }
        dynamo.output.write(text.toString().getBytes(StandardCharsets.UTF_8));
        return status.getHealthy() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    static void print(ClusterStatus status, PrintWriter out) {
        if (status.getHealthy()) {
            out.println("OK       All members are up, and no partition lacks a copy.");
        }
        status.getProblemsList().forEach(problem -> print("PROBLEM", problem, out));
        status.getNotesList().forEach(note -> print("NOTE", note, out));
        out.println();
        List<List<String>> rows = Stream.concat(
                        Stream.of(COLUMNS),
                        status.getMembership().getMembersList().stream()
                                .sorted(Comparator.comparing(MembershipMember::getZone))
                                .map(member -> row(status, member)))
                .toList();
        // The format pads each column to the width of its longest cell.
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
        out.printf(Locale.ROOT, "%-8s %s%n         %s%n", kind, finding.getDescription(), finding.getAdvice());
    }

    private static List<String> row(ClusterStatus status, MembershipMember member) {
        String id = member.getId();
        List<String> row =
                new ArrayList<>(List.of(id, status.getStatesOrThrow(id), member.getAddress(), member.getZone()));
        row.replaceAll(cell -> cell.isEmpty() ? "-" : cell);
        NodeStatus node = status.getNodesList().stream()
                .filter(candidate -> candidate.getId().equals(id))
                .findFirst()
                .orElse(null); // the member has not reported its status
        row.addAll(
                node == null
                        ? Collections.nCopies(COLUMNS.size() - row.size(), "?")
                        : List.of(
                                String.format(Locale.ROOT, "%,d", node.getEntries()),
                                formatBytes(node.getStorageBytes()),
                                formatBytes(node.getHeapBytes()) + " of " + formatBytes(node.getHeapBytesMax()),
                                node.getVersion()));
        return row;
    }

    private static String formatBytes(long bytes) {
        // Every three decimal digits select the next larger unit.
        int unit = Math.min((Long.toString(bytes).length() - 1) / 3, UNITS.size() - 1);
        double number = bytes / Math.pow(1_000, unit);
        return String.format(Locale.ROOT, unit > 0 && number < 10 ? "%.1f %s" : "%.0f %s", number, UNITS.get(unit));
    }
}
