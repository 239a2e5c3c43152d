package io.dynamo.dashboard.model;

import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.LocalRecord.ClockEntry;
import io.dynamo.api.inspect.LocalRecord.LocalVersion;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.backend.ShownValues;
import io.dynamo.dashboard.http.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the versions of one key from the records of all nodes, and keeps the replaced versions that nodes discard.
 *
 * <p>Not thread-safe.
 */
public final class KeyHistory {

    private static final int VERSIONS_MAX = 200;
    private static final int CONTEXTS_MAX = 400;

    /** What a small object is assumed to cost. */
    private static final int ITEM_CHARS = 100;

    /**
     * One node's copy of the key.
     *
     * @param versions the dots of the versions
     * @param old whether the node has missed a write
     * @param hintFor the primaries for which the node stores the versions; empty if it is a primary
     */
    public record Holding(List<String> versions, boolean old, List<String> hintFor) {}

    /** A write through the dashboard: its version is recognised by coordinator and value. */
    private record Write(
            String coordinator,
            @Nullable String value,
            List<String> parents,
            String context,
            CompletableFuture<Version> version) {}

    private final Function<byte[], String> text;
    private final Map<String, Version> versions = new LinkedHashMap<>();
    private final Map<String, LocalRecord> records = new TreeMap<>();
    private final Map<String, List<String>> seenBy = new LinkedHashMap<>();
    private final List<Write> unmatched = new ArrayList<>();
    private final Map<String, List<String>> actors = new TreeMap<>();
    private int count;

    KeyHistory(Function<byte[], String> text) {
        this.text = text;
    }

    /**
     * Records a node's current copy.
     *
     * @return the versions that are new, or have new details
     */
    List<Version> stored(String node, LocalRecord record) {
        LocalRecord before = records.put(node, withoutValues(record));
        if (record.versions().isEmpty()) {
            records.remove(node);
        }
        List<String> had = before == null ? List.of() : dots(before);
        List<String> replaced =
                had.stream().filter(dot -> !dots(record).contains(dot)).toList();
        List<Version> changed = new ArrayList<>();
        record.versions().stream()
                .filter(version -> !had.contains(dot(version.writtenBy())))
                .sorted(Comparator.comparing(LocalVersion::writtenAt))
                .forEach(version -> {
                    // Another node may get several siblings at once, and cannot tell which of them replaced what.
                    boolean isWriter = version.writtenBy().node().equals(node);
                    boolean isCause = isWriter || record.versions().size() == 1;
                    Version known = versions.get(dot(version.writtenBy()));
                    if (known == null || isWriter) {
                        Version found = known == null ? describe(version, record) : known;
                        changed.add(add(after(found, isCause ? replaced : List.of(), found.context())));
                    }
                });
        return changed;
    }

    /** Values are stored once, with the versions, rather than for each node. */
    private static LocalRecord withoutValues(LocalRecord record) {
        List<LocalVersion> bare = record.versions().stream()
                .map(version -> new LocalVersion(version.writtenBy(), version.writtenAt(), Optional.empty()))
                .toList();
        return new LocalRecord(record.store(), record.key(), bare, record.clock(), record.detached(), record.hintFor());
    }

    /** Estimates the memory of the versions and contexts, in characters. */
    long chars() {
        return versions.values().stream()
                        .mapToLong(version -> ITEM_CHARS * (1L + version.seen().size())
                                + Objects.toString(version.value(), "").length())
                        .sum()
                + seenBy.keySet().stream()
                        .mapToLong(context -> ITEM_CHARS + (long) context.length())
                        .sum();
    }

    /** Forgets the oldest version and the oldest context. */
    void shrink() {
        versions.keySet().stream().findFirst().ifPresent(versions::remove);
        seenBy.keySet().stream().findFirst().ifPresent(seenBy::remove);
    }

    private Version describe(LocalVersion version, LocalRecord record) {
        Version.Entry dot = entry(version.writtenBy());
        // A version without siblings has seen every other write that its record knows.
        List<Version.Entry> seen = known(record)
                .filter(ignored -> record.versions().size() == 1)
                .flatMap(writes -> writes.before(dot).stream())
                .toList();
        return new Version(
                dot(version.writtenBy()),
                "v" + ++count,
                version.value()
                        .map(text)
                        .or(() -> version.withheldBytes().map(ShownValues::size))
                        .map(Json::normalized)
                        .orElse(null),
                dot.node(),
                dot,
                seen,
                List.of(),
                version.writtenAt().toEpochMilli(),
                null);
    }

    /** Returns the writes that a record knows, whether it still has their versions or not. */
    private Stream<Version.Entry> known(LocalRecord record) {
        return Stream.concat(
                record.clock().stream().map(this::entry),
                record.detached().stream().map(this::entry).map(Version.Entry::alone));
    }

    private Version after(Version version, List<String> parents, @Nullable String context) {
        List<Version> read = Stream.concat(version.parents().stream(), parents.stream())
                .map(versions::get)
                .filter(Objects::nonNull)
                .toList();
        return version.after(read, context);
    }

    private Version add(Version found) {
        versions.put(found.id(), found);
        if (versions.size() > VERSIONS_MAX) {
            versions.remove(versions.keySet().iterator().next());
        }
        unmatched.removeIf(write -> write.version().isDone());
        return unmatched.stream()
                .filter(write -> isOf(write, found))
                .findFirst()
                .map(write -> match(write, found))
                .orElse(found);
    }

    /**
     * Records a write through the dashboard, whose context reveals the parents of its version.
     *
     * @param value null for a tombstone
     * @param given the context of the request
     * @param got the context of the response
     * @return completes when a node reports the version
     */
    CompletableFuture<Version> written(String coordinator, @Nullable String value, String given, String got) {
        Write write = new Write(
                NodeIds.format(coordinator),
                value == null ? null : Json.normalized(value),
                seenBy.getOrDefault(given, List.of()),
                got,
                new CompletableFuture<>());
        unmatched.removeIf(known -> known.version().isDone());
        List<Version> newestFirst = new ArrayList<>(versions.values());
        Collections.reverse(newestFirst);
        newestFirst.stream()
                .filter(version -> isOf(write, version))
                .findFirst()
                .ifPresentOrElse(version -> match(write, version), () -> unmatched.add(write));
        return write.version();
    }

    private static boolean isOf(Write write, Version version) {
        return version.context() == null
                && (version.coordinator().isEmpty() || write.coordinator().equals(version.coordinator()))
                && Objects.equals(write.value(), version.value());
    }

    private Version match(Write write, Version version) {
        unmatched.remove(write);
        Version known = after(version.by(write.coordinator()), write.parents(), write.context());
        versions.put(version.id(), known);
        remember(write.context(), List.of(version.id()));
        write.version().complete(known);
        return known;
    }

    /** Remembers the versions that a context covers. */
    void remember(String context, List<String> seen) {
        seenBy.put(context, seen);
        if (seenBy.size() > CONTEXTS_MAX) {
            seenBy.remove(seenBy.keySet().iterator().next());
        }
    }

    /** A node's counter starts again after a restart, so each incarnation gets a number. */
    private Version.Entry entry(ClockEntry entry) {
        String node = NodeIds.format(entry.node());
        List<String> known = actors.computeIfAbsent(node, ignored -> new ArrayList<>());
        if (!known.contains(entry.actor())) {
            known.add(entry.actor());
        }
        int incarnation = known.indexOf(entry.actor()) + 1;
        return new Version.Entry(node, null, entry.counter(), incarnation == 1 ? null : incarnation, entry.actor());
    }

    // --- what nodes store

    /** Returns the versions that no node has replaced. */
    List<String> heads() {
        return records.values().stream()
                .flatMap(record -> dots(record).stream())
                .distinct()
                .filter(dot -> records.values().stream().noneMatch(record -> hasReplaced(record, dot)))
                .sorted(Comparator.comparingInt(this::place))
                .toList();
    }

    private int place(String dot) {
        return new ArrayList<>(versions.keySet()).indexOf(dot);
    }

    private static boolean hasReplaced(LocalRecord record, String dot) {
        return !dots(record).contains(dot)
                && (record.detached().stream().map(KeyHistory::dot).anyMatch(dot::equals)
                        || record.clock().stream()
                                .anyMatch(entry -> dot.startsWith(entry.actor() + ":")
                                        && Long.parseLong(dot.substring(
                                                        entry.actor().length() + 1))
                                                <= entry.counter()));
    }

    /** Forgets the copies of nodes that are no longer primaries. Returns whether there were any. */
    boolean ownersChanged(List<String> primaries) {
        return records.entrySet()
                .removeIf(stored -> !primaries.contains(stored.getKey())
                        && stored.getValue().hintFor().isEmpty());
    }

    /** Returns each node's copy, by the node's id on the page. */
    Map<String, Holding> holdings() {
        List<String> heads = heads();
        Map<String, Holding> holdings = new TreeMap<>();
        records.forEach((node, record) -> {
            List<String> dots = dots(record);
            boolean old = dots.size() != heads.size() || !dots.containsAll(heads);
            List<String> targets = record.hintFor().stream()
                    .filter(target -> !knows(target, dots))
                    .toList();
            if (record.hintFor().isEmpty() || !targets.isEmpty()) {
                holdings.put(NodeIds.format(node), new Holding(dots, old, NodeIds.format(targets)));
            }
        });
        return holdings;
    }

    /** Returns whether a node has the versions already. A hint names every primary that had not answered yet. */
    private boolean knows(String node, List<String> dots) {
        LocalRecord record = records.get(node);
        return record != null && dots.stream().allMatch(dot -> dots(record).contains(dot) || hasReplaced(record, dot));
    }

    List<Version> versions() {
        return List.copyOf(versions.values());
    }

    private static List<String> dots(LocalRecord record) {
        return record.versions().stream()
                .map(version -> dot(version.writtenBy()))
                .toList();
    }

    private static String dot(ClockEntry entry) {
        return entry.actor() + ":" + entry.counter();
    }
}
