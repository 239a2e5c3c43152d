package io.dynamo.server;

import io.dynamo.api.Codec;
import io.dynamo.api.DynamoException;
import io.dynamo.api.Entry;
import io.dynamo.api.Reconciler;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.backup.Progress;
import io.dynamo.client.DynamoClient;
import io.dynamo.internal.store.Stores;
import io.dynamo.internal.top.BusiestKeys;
import io.dynamo.internal.top.KeyCounts;
import io.dynamo.internal.top.KeyCounts.Count;
import io.dynamo.server.LargestKeys.Size;
import io.dynamo.spi.internal.ConfigUnits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Shows the busiest keys of the cluster, or the largest ones and those with the most siblings. */
@Command(
        name = "top",
        description = {
            "Shows the busiest keys of the next seconds, or the largest keys.",
            "Exits with status 1 if a member or a store is missing from the result."
        },
        footer = {"%nExamples:", "  dynamo top", "  dynamo top carts --duration 1m", "  dynamo top --size carts"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class TopCommand implements Callable<Integer> {

    private static final String DURATION_DEFAULT = "5s";
    private static final int LIMIT_MAX = 1_000;

    @Spec
    private CommandSpec spec;

    @ParentCommand
    private DynamoCommand dynamo;

    @Parameters(paramLabel = "STORE", description = "The stores. Default: all that you may read.")
    private List<String> stores = new ArrayList<>();

    @Option(
            names = "--size",
            description = "Scans the stores for the largest keys, and for those with the most siblings.")
    private boolean isBySize;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "How long to count, up to 5m. Default: " + DURATION_DEFAULT + ".")
    private @Nullable String duration;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "10",
            description = "The number of keys to show. Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Override
    public Integer call() throws ExecutionException, InterruptedException {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new ParameterException(spec.commandLine(), "--limit " + limit + "; allowed: 1 to " + LIMIT_MAX);
        }
        if (isBySize && duration != null) {
            throw new ParameterException(spec.commandLine(), "--size does not use --duration: it scans all keys");
        }
        String time = Objects.requireNonNullElse(duration, DURATION_DEFAULT);
        Duration window = ConfigUnits.duration(time);
        if (window == null
                || window.compareTo(BusiestKeys.DURATION_MIN) < 0
                || window.compareTo(BusiestKeys.DURATION_MAX) > 0) {
            throw new ParameterException(spec.commandLine(), "--duration " + time + "; allowed: 100ms to 5m");
        }
        stores.forEach(Stores::checkName);
        try (DynamoClient client = dynamo.connect()) {
            Map<String, StoreMode> modes = selectedStores(client);
            boolean isComplete = isBySize ? showLargest(client, modes) : showBusiest(client, window, time);
            return isComplete ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    /** Returns the modes of the given stores, or of all. A store without a mode has never been opened. */
    private Map<String, StoreMode> selectedStores(DynamoClient client) {
        Map<String, StoreMode> modes = new TreeMap<>();
        client.admin().stores().forEach(store -> modes.put(store.name(), store.mode()));
        modes.values().removeIf(StoreMode.UNDECIDED::equals);
        for (String store : stores) {
            if (!modes.containsKey(store)) {
                throw new NoSuchElementException("store " + store + " does not exist; the cluster has "
                        + (modes.isEmpty() ? "none" : String.join(", ", modes.keySet())));
            }
        }
        modes.keySet().removeIf(store -> !stores.isEmpty() && !stores.contains(store));
        return modes;
    }

    private boolean showBusiest(DynamoClient client, Duration window, String time)
            throws ExecutionException, InterruptedException {
        dynamo.err().println("counting for " + time);
        BusiestKeys.Result result =
                ((BusiestKeys) client.admin()).countCalls(stores, window).get();
        if (!result.counted().isEmpty()) {
            printCounts(result.counts(), String.join(", ", result.counted().keySet()), time);
        }
        if (stores.isEmpty()) {
            // Each member has its own access settings, so they may differ.
            result.counted().entrySet().stream()
                    .filter(member -> !member.getValue().isEmpty())
                    .collect(Collectors.groupingBy(
                            member -> String.join(", ", member.getValue()),
                            TreeMap::new,
                            Collectors.mapping(Map.Entry::getKey, Collectors.joining(", "))))
                    .forEach((readable, members) ->
                            warn("only the stores that you may read were counted on " + members + ": " + readable));
        }
        result.missing().forEach((member, reason) -> warn("incomplete: member " + member + " is missing: " + reason));
        if (result.counted().isEmpty()) {
            throw new UnavailableException("no member has counted its calls");
        }
        return result.missing().isEmpty();
    }

    private void printCounts(KeyCounts counts, String members, String time) {
        List<Count> shown = counts.keys().stream().limit(limit).toList();
        if (!shown.isEmpty()) {
            print("%6s %11s %11s  %s", "SHARE", "READS", "WRITES", "STORE/KEY");
        }
        for (Count count : shown) {
            KeyCounts.Key key = count.key();
            String name = name(key.store(), key.text()) + (key.isShortened() ? "\\..." : "");
            print("%5.1f%% %11d %11d  %s", 100.0 * count.calls() / counts.total(), count.reads(), count.writes(), name);
        }
        print("%,d reads and writes in %s on %s", counts.total(), time, members);
        if (counts.missedMax() > 0) {
            print("There were too many keys to count all: a key may have had up to %,d more.", counts.missedMax());
        }
    }

    private boolean showLargest(DynamoClient client, Map<String, StoreMode> modes) {
        LargestKeys sizes = new LargestKeys(limit);
        List<String> scanned = new ArrayList<>();
        Map<String, RuntimeException> failures = new TreeMap<>();
        try (ProgressBar progress = new ProgressBar(dynamo.err())) {
            modes.forEach((store, mode) -> {
                try (Stream<Entry<byte[]>> entries = client.store(
                                store,
                                Codec.bytes(),
                                mode == StoreMode.LWW ? Reconciler.lastWriteWins() : Reconciler.siblings())
                        .scan("")) {
                    entries.forEach(entry -> {
                        sizes.add(store, entry);
                        progress.accept(new Progress("scanning " + store, sizes.scanned(), /* total= */ 0));
                    });
                    scanned.add(store);
                } catch (DynamoException | SecurityException e) {
                    failures.put(store, e);
                }
            });
        }
        if (scanned.isEmpty() && sizes.scanned() == 0 && !failures.isEmpty()) {
            throw failures.values().iterator().next();
        }
        printSizes(sizes);
        // Without arguments, the command asks only for the stores that the caller may read.
        if (stores.isEmpty() && failures.values().removeIf(SecurityException.class::isInstance)) {
            warn("only the stores that you may read were scanned: " + String.join(", ", scanned));
        }
        failures.forEach((store, e) -> warn("incomplete: the scan of store " + store + " failed: " + e.getMessage()));
        return failures.isEmpty();
    }

    private void printSizes(LargestKeys sizes) {
        printRanking("Largest keys:", sizes.largest());
        printRanking("Keys with the most siblings:", sizes.withMostSiblings());
        print("%s scanned", ProgressBar.keysText(sizes.scanned()));
    }

    private void printRanking(String title, List<Size> ranking) {
        print("%s%s", title, ranking.isEmpty() ? " none" : "");
        if (!ranking.isEmpty()) {
            print("%11s %9s  %s", "BYTES", "SIBLINGS", "STORE/KEY");
        }
        ranking.forEach(size -> print("%11d %9d  %s", size.bytes(), size.siblings(), name(size.store(), size.key())));
        dynamo.out().println();
    }

    private static String name(String store, String key) {
        return Escapes.key(store + "/" + key);
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency
    private void print(String format, Object... arguments) {
        dynamo.out().println(String.format(Locale.ROOT, format, arguments));
    }

    private void warn(String message) {
        dynamo.err().println(Escapes.line(message));
    }
}
