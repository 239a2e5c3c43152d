package io.dynamo.core.recovery;

import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.versioning.Incarnation;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Lists the ids of all members' data directories: which are <em>current</em> (in use), and which are <em>retired</em>
 * (replaced, and banned permanently). Nodes gossip the table (Dynamo §4.8.1). Merging is commutative, associative and
 * idempotent, so all nodes reach the same table. Immutable.
 *
 * <p>For each member the last {@value #DIRECTORIES_MAX} retired directories are kept. A node that was away for more
 * replacements than that may report a forgotten one as current. The member then has two current directories, and
 * {@link DataDirectoryRegistry} decides between them.
 */
public final class DirectoryTable {

    static final int DIRECTORIES_MAX = 128;
    public static final DirectoryTable EMPTY = new DirectoryTable(new TreeMap<>());

    private static final Entry NOTHING = Entry.of(List.of(), new TreeMap<>());

    private final NavigableMap<String, Entry> entries;
    // Cached, as the table is stored again whenever a member connects.
    private final byte[] encoded;
    private final long digest;

    private DirectoryTable(NavigableMap<String, Entry> entries) {
        this.entries = Collections.unmodifiableNavigableMap(entries);
        this.encoded = DirectoryTableCodec.encode(entries);
        this.digest = DirectoryTableCodec.digest(encoded);
    }

    /**
     * The directories of one member.
     *
     * @param current directories that some node has accepted and none has retired
     * @param retired replaced directories, each with an ordinal that is higher for later replacements
     */
    public record Entry(NavigableSet<DirectoryId> current, NavigableMap<DirectoryId, Integer> retired) {

        /** Creates an entry: removes retired directories from the current ones, and the oldest above the limit. */
        static Entry of(Collection<DirectoryId> current, Map<DirectoryId, Integer> retired) {
            NavigableSet<DirectoryId> left = new TreeSet<>(current);
            left.removeAll(retired.keySet());
            while (left.size() > DIRECTORIES_MAX) {
                left.remove(left.last());
            }
            return new Entry(
                    Collections.unmodifiableNavigableSet(left), Collections.unmodifiableNavigableMap(latest(retired)));
        }

        private static NavigableMap<DirectoryId, Integer> latest(Map<DirectoryId, Integer> retired) {
            NavigableMap<DirectoryId, Integer> all = new TreeMap<>(retired);
            if (all.size() > DIRECTORIES_MAX) {
                List<DirectoryId> oldestFirst = all.entrySet().stream()
                        .sorted(Map.Entry.<DirectoryId, Integer>comparingByValue()
                                .thenComparing(Map.Entry.comparingByKey()))
                        .map(Map.Entry::getKey)
                        .toList();
                oldestFirst.subList(0, all.size() - DIRECTORIES_MAX).forEach(all::remove);
            }
            return all;
        }

        boolean isRetired(DirectoryId directory) {
            return retired.containsKey(directory);
        }

        private Entry merge(Entry other) {
            NavigableSet<DirectoryId> bothCurrent = new TreeSet<>(current);
            bothCurrent.addAll(other.current);
            NavigableMap<DirectoryId, Integer> bothRetired = new TreeMap<>(retired);
            other.retired.forEach((directory, ordinal) -> bothRetired.merge(directory, ordinal, Math::max));
            return of(bothCurrent, bothRetired);
        }
    }

    /** Creates a table; members without any directory are left out. */
    static DirectoryTable of(Map<String, Entry> entries) {
        NavigableMap<String, Entry> known = new TreeMap<>(entries);
        known.values().removeIf(NOTHING::equals);
        return new DirectoryTable(known);
    }

    public Entry of(String member) {
        return entries.getOrDefault(member, NOTHING);
    }

    NavigableMap<String, Entry> entries() {
        return entries;
    }

    /** Returns the member whose id has this hash (its {@link Incarnation#tagOf tag}); empty if none is known. */
    public String memberOf(int tag) {
        return entries.keySet().stream()
                .filter(member -> Incarnation.tagOf(member) == tag)
                .findFirst()
                .orElse("");
    }

    /** Returns the entries of some members. */
    public DirectoryTable only(Predicate<String> members) {
        NavigableMap<String, Entry> some = new TreeMap<>(entries);
        some.keySet().removeIf(members.negate());
        return new DirectoryTable(some);
    }

    /** Merges two tables; returns this one if nothing is new. */
    DirectoryTable merge(DirectoryTable other) {
        if (other.entries.isEmpty()) {
            return this;
        }
        NavigableMap<String, Entry> both = new TreeMap<>(entries);
        other.entries.forEach((member, entry) -> both.merge(member, entry, Entry::merge));
        return both.equals(entries) ? this : new DirectoryTable(both);
    }

    /** Adds an accepted directory of a member, unless it was retired. */
    DirectoryTable with(String member, DirectoryId directory) {
        return of(member).current().contains(directory)
                ? this
                : merge(new DirectoryTable(singleEntry(member, Entry.of(List.of(directory), new TreeMap<>()))));
    }

    /** Marks directories as replaced. */
    public DirectoryTable retire(String member, Collection<DirectoryId> old) {
        int last = of(member).retired().values().stream().max(Integer::compare).orElse(0);
        NavigableMap<DirectoryId, Integer> retired = new TreeMap<>();
        old.forEach(directory -> retired.put(directory, last + 1));
        return merge(new DirectoryTable(singleEntry(member, Entry.of(List.of(), retired))));
    }

    private static NavigableMap<String, Entry> singleEntry(String member, Entry entry) {
        NavigableMap<String, Entry> one = new TreeMap<>();
        one.put(member, entry);
        return one;
    }

    byte[] encoded() {
        return encoded.clone();
    }

    public long digest() {
        return digest;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DirectoryTable table && entries.equals(table.entries);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(digest);
    }

    @Override
    public String toString() {
        return entries.toString();
    }
}
