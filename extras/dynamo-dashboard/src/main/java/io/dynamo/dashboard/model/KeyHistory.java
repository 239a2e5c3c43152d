package io.dynamo.dashboard.model;

import com.google.protobuf.ByteString;
import io.dynamo.api.Context;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.LocalRecord.ClockEntry;
import io.dynamo.api.inspect.LocalRecord.LocalVersion;
import io.dynamo.dashboard.backend.NodeIds;
import io.dynamo.dashboard.backend.ShownRead;
import io.dynamo.dashboard.backend.ShownValues;
import io.dynamo.dashboard.model.Version.Absence;
import io.dynamo.dashboard.model.Version.Content;
import java.time.Instant;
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
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs the version graph of one key, including the replaced versions that the nodes have discarded.
 *
 * <p>Nodes report only their current <em>record</em> of the key (its siblings and vector clock), so the parents of a
 * version are inferred in two ways:
 *
 * <ul>
 *   <li>If versions disappear from a node's record when a new one appears, they are its parents, provided that the node
 *       wrote the new version or has no other.
 *   <li>A write through the dashboard carries a context, and the versions that this context covers are its parents. The
 *       write is matched to a reported version by coordinator and value; either of the two may arrive first.
 * </ul>
 *
 * <p>A record has one clock for all its siblings. So the clock of a version is known only if some node has stored it
 * without siblings, or if it was written through the dashboard.
 *
 * <p>A version is identified by its <em>dot</em>, {@code actor:counter}. The <em>actor</em> is the id under which a
 * node writes, and changes when the node restarts. A <em>detached</em> dot is a write that a record knows but its clock
 * does not cover, because an earlier write of that actor is missing. Not thread-safe.
 */
public final class KeyHistory {

    private static final int VERSIONS_MAX = 200;
    private static final int CONTEXTS_MAX = 400;

    /** The estimated memory of a small object, in characters. */
    private static final int ITEM_CHARS = 100;

    /**
     * One node's copy of the key.
     *
     * @param versions the dots of the versions
     * @param old whether the node's versions differ from the key's current versions
     * @param hintFor the primary replicas for which the node keeps a hint; empty if it is a primary itself
     */
    public record Holding(List<String> versions, boolean old, List<String> hintFor) {}

    /** A write through the dashboard, with the context of its response. {@code value} is null for a delete, and
     * {@code parents} if the context of its request is unknown. */
    private record Write(
            String coordinator,
            @Nullable String value,
            @Nullable List<String> parents,
            String context,
            CompletableFuture<Version> version) {}

    private final NodeIds ids;
    private final Function<byte[], String> valueToText;
    private final Map<String, Version> versions = new LinkedHashMap<>();
    private final Map<String, LocalRecord> records = new TreeMap<>();
    private final Map<String, List<String>> dotsByContext = new LinkedHashMap<>();
    private final List<Write> unmatchedWrites = new ArrayList<>();
    private final Map<String, List<String>> actorsByNode = new TreeMap<>();
    private int lastVersionNumber;

    KeyHistory(NodeIds ids, Function<byte[], String> text) {
        this.ids = ids;
        this.valueToText = text;
    }

    /** Records a node's current copy, and returns the versions that are new or have new details. */
    List<Version> recordCopy(String node, LocalRecord record) {
        LocalRecord before = records.put(node, withoutValues(record));
        if (record.versions().isEmpty()) {
            records.remove(node);
        }
        List<String> oldDots = before == null ? List.of() : dots(before);
        List<String> replaced =
                oldDots.stream().filter(dot -> !dots(record).contains(dot)).toList();
        List<Version> changed = new ArrayList<>();
        record.versions().stream()
                .sorted(Comparator.comparing(LocalVersion::writtenAt))
                .forEach(version -> {
                    String dot = dot(version.writtenBy());
                    Version known = versions.get(dot);
                    boolean isArrival = !oldDots.contains(dot);
                    if (known == null && !isArrival) {
                        return; // It was evicted.
                    }
                    Version found = known == null ? newVersion(version) : known;
                    // A replica may receive several siblings at once, and then the parents of each are unknown.
                    boolean isAlone = record.versions().size() == 1;
                    if (isArrival && (version.writtenBy().node().equals(node) || (known == null && isAlone))) {
                        found = withParents(found, replaced, found.context());
                    }
                    if (isAlone && !found.ancestry().isComplete()) {
                        found = found.withCompleteAncestry(otherWrites(record, found.dot()));
                    }
                    if (!found.equals(known)) {
                        changed.add(add(found));
                    }
                });
        return changed;
    }

    /**
     * Restores the values that are readable again, such as one whose expiry a sibling has extended. Discards those that
     * have lost to a delete.
     */
    List<Version> restoreValues(LocalRecord record, long nowMillis) {
        List<String> heads = heads();
        List<Version> changed = new ArrayList<>();
        for (LocalVersion reported : record.versions()) {
            Version known = versions.get(dot(reported.writtenBy()));
            if (known != null && known.text() == null && heads.contains(known.id())) {
                update(known, currentContent(known.withContent(content(reported)), nowMillis), changed);
            } else if (known != null
                    && reported.value().isEmpty()
                    && content(reported).absence() == Absence.DELETED) {
                update(known, content(reported), changed);
            }
        }
        return changed;
    }

    /** Discards the values that no read can return any more, and returns the versions that have changed. */
    List<Version> discardUnreadableValues(long nowMillis) {
        List<String> heads = heads();
        List<Version> changed = new ArrayList<>();
        for (Version version : versions()) {
            if (version.text() != null) {
                update(
                        version,
                        heads.contains(version.id())
                                ? currentContent(version, nowMillis)
                                : Content.absent(Absence.REPLACED),
                        changed);
            }
        }
        return changed;
    }

    private void update(Version version, Content content, List<Version> changed) {
        if (!content.equals(version.content())) {
            versions.put(version.id(), version.withContent(content));
            changed.add(version.withContent(content));
        }
    }

    /** Siblings affect each other's expiry, so this trusts the node that has most of the current versions. */
    private Content currentContent(Version head, long nowMillis) {
        List<String> heads = heads();
        LocalVersion stored = records.values().stream()
                .sorted(Comparator.comparingLong(
                        record -> -dots(record).stream().filter(heads::contains).count()))
                .flatMap(record -> record.versions().stream())
                .filter(version -> dot(version.writtenBy()).equals(head.id()))
                .findFirst()
                .orElseThrow();
        Long expiresAt = stored.expiresAt().map(Instant::toEpochMilli).orElse(null);
        if (head.text() == null) {
            return head.content();
        } else if (stored.isOverruled()) {
            return Content.absent(Absence.OVERRULED);
        }
        return expiresAt != null && expiresAt <= nowMillis
                ? Content.absent(Absence.EXPIRED)
                : new Content(
                        head.text(),
                        /* absence= */ null,
                        expiresAt,
                        head.content().mergeable());
    }

    /**
     * Forgets all copies if the key has vanished from the last reachable node that had it. It was purged, or its store
     * dropped, and unreachable nodes cannot report that.
     */
    void forgetIfVanished(String node, LocalRecord record, Predicate<String> isReachable) {
        LocalRecord before = records.get(node);
        if (record.versions().isEmpty()
                && before != null
                && before.hintFor().isEmpty()
                && records.keySet().stream().allMatch(other -> other.equals(node) || !isReachable.test(other))) {
            records.clear();
        }
    }

    /** Strips the values from a record, because {@code versions} already has one copy of each. */
    private static LocalRecord withoutValues(LocalRecord record) {
        List<LocalVersion> bare = record.versions().stream()
                .map(version -> new LocalVersion(
                        version.writtenBy(),
                        version.writtenAt(),
                        Optional.empty(),
                        Optional.empty(),
                        version.expiresAt(),
                        version.isOverruled()))
                .toList();
        return new LocalRecord(record.store(), record.key(), bare, record.clock(), record.detached(), record.hintFor());
    }

    /** Estimates the memory of the versions and contexts, in characters. */
    long estimatedChars() {
        return versions.values().stream()
                        .mapToLong(version -> ITEM_CHARS
                                        * (1L + version.ancestry().seen().size())
                                + Objects.toString(version.text(), "").length()
                                + Objects.requireNonNullElse(version.content().mergeable(), ByteString.EMPTY)
                                        .size())
                        .sum()
                + dotsByContext.keySet().stream()
                        .mapToLong(context -> ITEM_CHARS + (long) context.length())
                        .sum();
    }

    /** Forgets the oldest version and the oldest context. */
    void shrink() {
        versions.keySet().stream().findFirst().ifPresent(versions::remove);
        dotsByContext.keySet().stream().findFirst().ifPresent(dotsByContext::remove);
    }

    private Version newVersion(LocalVersion version) {
        Version.Entry dot = toPageEntry(version.writtenBy());
        return new Version(
                dot(version.writtenBy()),
                "v" + ++lastVersionNumber,
                content(version),
                dot.node(),
                dot,
                new Version.Ancestry(List.of(), /* isComplete= */ false),
                /* parents= */ List.of(),
                version.writtenAt().toEpochMilli(),
                /* context= */ null);
    }

    private Content content(LocalVersion version) {
        Optional<Long> expiresAt = version.expiresAt().map(Instant::toEpochMilli);
        Optional<ByteString> mergeable =
                version.value().filter(ShownRead::isMergeable).map(ByteString::copyFrom);
        return mergeable
                .map(ByteString::size)
                .or(version::withheldBytes)
                .map(ShownValues::size)
                .or(() -> version.value().map(valueToText))
                .map(text -> new Content(text, /* absence= */ null, expiresAt.orElse(null), mergeable.orElse(null)))
                .orElseGet(() -> Content.absent(
                        version.isOverruled()
                                ? Absence.OVERRULED
                                : expiresAt.isPresent() ? Absence.EXPIRED : Absence.DELETED));
    }

    /** Returns the writes that a record knows besides one. Its only version has seen them all. */
    private List<Version.Entry> otherWrites(LocalRecord record, Version.Entry own) {
        return knownWrites(record)
                .flatMap(writes -> writes.without(own).stream())
                .toList();
    }

    /** Returns the writes that a record knows, whether it still has their versions or not. */
    private Stream<Version.Entry> knownWrites(LocalRecord record) {
        return Stream.concat(
                record.clock().stream().map(this::toPageEntry),
                record.detached().stream().map(this::toPageEntry).map(Version.Entry::lastWrite));
    }

    private Version withParents(Version version, List<String> parents, @Nullable String context) {
        List<Version> read = Stream.concat(version.parents().stream(), parents.stream())
                .map(versions::get)
                .filter(Objects::nonNull)
                .toList();
        return version.withParents(read, context);
    }

    /** Stores a version, and links it to the dashboard's write that created it, if that write is already recorded. */
    private Version add(Version found) {
        versions.put(found.id(), found);
        if (versions.size() > VERSIONS_MAX) {
            versions.remove(versions.keySet().iterator().next());
        }
        unmatchedWrites.removeIf(write -> write.version().isDone());
        return unmatchedWrites.stream()
                .filter(write -> isVersionOf(write, found))
                .findFirst()
                .map(write -> linkWriteToVersion(write, found))
                .orElse(found);
    }

    /**
     * Records a write through the dashboard; {@code value} is null for a delete. The context of its request reveals the
     * parents of its version. The future completes when a node reports that version.
     */
    CompletableFuture<Version> recordWrite(
            String coordinator, @Nullable String value, String requestContext, String responseContext) {
        Write write = new Write(
                ids.format(coordinator),
                value,
                requestContext.equals(Context.none().toToken()) ? List.of() : dotsByContext.get(requestContext),
                responseContext,
                new CompletableFuture<>());
        unmatchedWrites.removeIf(known -> known.version().isDone());
        List<Version> newestFirst = new ArrayList<>(versions.values());
        Collections.reverse(newestFirst);
        newestFirst.stream()
                .filter(version -> isVersionOf(write, version))
                .findFirst()
                .ifPresentOrElse(version -> linkWriteToVersion(write, version), () -> unmatchedWrites.add(write));
        return write.version();
    }

    /** A version with a context is already matched. One without a coordinator is a retry, and fits any node. */
    private static boolean isVersionOf(Write write, Version version) {
        return version.context() == null
                && (version.coordinator().isEmpty() || write.coordinator().equals(version.coordinator()))
                && Objects.equals(write.value(), version.text());
    }

    private Version linkWriteToVersion(Write write, Version version) {
        unmatchedWrites.remove(write);
        List<String> parents = Objects.requireNonNullElse(write.parents(), List.of());
        Version known = withParents(version.withCoordinator(write.coordinator()), parents, write.context());
        if (write.parents() != null
                && parents.stream().map(versions::get).allMatch(parent -> parent != null && parent.seen() != null)) {
            known = known.withCompleteAncestry(List.of());
        }
        versions.put(version.id(), known);
        rememberContext(write.context(), List.of(version.id()));
        write.version().complete(known);
        return known;
    }

    /** Remembers the versions that a context covers. */
    void rememberContext(String context, List<String> seen) {
        dotsByContext.put(context, seen);
        if (dotsByContext.size() > CONTEXTS_MAX) {
            dotsByContext.remove(dotsByContext.keySet().iterator().next());
        }
    }

    /** Converts a clock entry for the page. A node has a new actor after each restart; these are numbered from 1. */
    private Version.Entry toPageEntry(ClockEntry entry) {
        String node = ids.format(entry.node());
        List<String> known = actorsByNode.computeIfAbsent(node, ignored -> new ArrayList<>());
        if (!known.contains(entry.actor())) {
            known.add(entry.actor());
        }
        int incarnation = known.indexOf(entry.actor()) + 1;
        return new Version.Entry(
                node, /* from= */ null, entry.counter(), incarnation == 1 ? null : incarnation, entry.actor());
    }

    /** Returns the dots of the key's current versions: those that some node stores and no node has replaced. */
    List<String> heads() {
        return records.values().stream()
                .flatMap(record -> dots(record).stream())
                .distinct()
                .filter(dot -> records.values().stream().noneMatch(record -> hasReplaced(record, dot)))
                .sorted(Comparator.comparingInt(this::indexOfVersion))
                .toList();
    }

    private int indexOfVersion(String dot) {
        return new ArrayList<>(versions.keySet()).indexOf(dot);
    }

    /** Returns whether a record has seen a write but no longer has its version. */
    private static boolean hasReplaced(LocalRecord record, String dot) {
        return !dots(record).contains(dot)
                && (record.detached().stream().map(KeyHistory::dot).anyMatch(dot::equals)
                        || record.clock().stream().anyMatch(entry -> covers(entry, dot)));
    }

    private static boolean covers(ClockEntry entry, String dot) {
        String prefix = entry.actor() + ":";
        return dot.startsWith(prefix) && Long.parseLong(dot.substring(prefix.length())) <= entry.counter();
    }

    /** Forgets the copies of nodes that are no longer primaries. Returns whether there were any. */
    boolean forgetFormerPrimaries(List<String> primaries) {
        return records.entrySet()
                .removeIf(stored -> !primaries.contains(stored.getKey())
                        && stored.getValue().hintFor().isEmpty());
    }

    /** Returns each node's copy, by the node's id on the page. Hints that no primary needs any more are omitted. */
    Map<String, Holding> holdings() {
        List<String> heads = heads();
        Map<String, Holding> holdings = new TreeMap<>();
        records.forEach((node, record) -> {
            List<String> dots = dots(record);
            boolean old = dots.size() != heads.size() || !dots.containsAll(heads);
            List<String> targets = record.hintFor().stream()
                    .filter(target -> !hasSeenAll(target, dots))
                    .toList();
            if (record.hintFor().isEmpty() || !targets.isEmpty()) {
                holdings.put(ids.format(node), new Holding(dots, old, ids.format(targets)));
            }
        });
        return holdings;
    }

    /** Returns whether a node has seen all these versions, in which case a hint for it is not shown. */
    private boolean hasSeenAll(String node, List<String> dots) {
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
