package io.dynamo.api.document;

import io.dynamo.api.document.Document.Dot;
import io.dynamo.api.document.Slot.Share;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The state of a document: a dot store and its causal context (ADR 0045). Changed only while it is built. */
final class Tree {
    static final int DEPTH_MAX = 64;
    private static final Pattern BAD_ESCAPE = Pattern.compile("~(?![01])");

    /** The tree has seen every dot from before this time. */
    final long compactedMillis;

    /** The last dot of each actor that is not compacted. */
    final NavigableMap<Long, Dot> context = new TreeMap<>();

    final NavigableMap<String, Slot> slots = new TreeMap<>();
    final NavigableSet<Deduction> deductions = new TreeSet<>(Deduction.ORDER);

    Tree(long compactedMillis) {
        this.compactedMillis = compactedMillis;
    }

    Tree copy() {
        Tree copy = new Tree(compactedMillis);
        copy.context.putAll(context);
        copy.slots.putAll(slots);
        copy.deductions.addAll(deductions);
        return copy;
    }

    static boolean isPath(String text) {
        int depth = 0;
        for (int at = text.indexOf('/'); at >= 0; at = text.indexOf('/', at + 1)) {
            depth++;
        }
        return text.startsWith("/")
                && depth <= DEPTH_MAX
                && (text.indexOf('~') < 0 || !BAD_ESCAPE.matcher(text).find());
    }

    static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    static String unescape(String name) {
        return name.indexOf('~') < 0 ? name : name.replace("~1", "/").replace("~0", "~");
    }

    /** Returns a view of the slots below a path. '0' is the character after '/'. */
    NavigableMap<String, Slot> below(String path) {
        return slots.subMap(path + '/', true, path + '0', false);
    }

    Slot slot(String path) {
        return slots.getOrDefault(path, Slot.EMPTY);
    }

    /** Sets a slot. An empty one is left out, so that equal states have one form. */
    void put(String path, Slot slot) {
        slots.compute(path, (same, old) -> slot.isEmpty() ? null : slot);
    }

    /** Returns whether a path has a value. The root is the empty path. */
    boolean isPresent(String path) {
        return slot(path).value() != null;
    }

    /** Returns the paths whose parent a concurrent update has removed. */
    List<String> orphans() {
        List<String> orphans = new ArrayList<>();
        String lastPresent = null;
        for (String path : below("").keySet()) {
            String parent = parent(path);
            if (parent.equals(lastPresent) || isPresent(parent)) {
                lastPresent = parent;
            } else {
                orphans.add(path);
            }
        }
        return orphans;
    }

    long sum(String path) {
        Slot slot = slot(path);
        return slot.base() + sum(path, slot.shares());
    }

    private long sum(String path, List<Share> shares) {
        long sum = 0;
        long hash = deductions.isEmpty() || shares.isEmpty() ? 0 : Deduction.hash(path);
        for (Share share : shares) {
            SortedSet<Deduction> taken = deductions(share.actor(), hash, share.first());
            sum += share.total() - (taken.isEmpty() ? 0 : taken.last().total());
        }
        return sum;
    }

    /** Returns a view of the deductions from an actor's adds at a path, from one of its counters on. */
    SortedSet<Deduction> deductions(long actor, long path, long counter) {
        return deductions.subSet(
                new Deduction(actor, path, counter, 0, Dot.LOWEST),
                new Deduction(actor, path, Long.MAX_VALUE, 0, Dot.LOWEST));
    }

    /** Returns the paths that hold only adds that cancel out, including at least one by the given actor. */
    List<String> zeroSums(long actor) {
        List<String> paths = new ArrayList<>();
        slots.forEach((path, slot) -> {
            if (slot.value() == null && slot.shareOf(actor) != null && sum(path) == 0) {
                paths.add(path);
            }
        });
        return paths;
    }

    /** Returns the last part of each path directly below this one that has a value or a sum. */
    List<String> children(String path) {
        List<String> names = new ArrayList<>();
        NavigableMap<String, Slot> below = below(path);
        Iterator<Map.Entry<String, Slot>> rest = below.entrySet().iterator();
        while (rest.hasNext()) {
            Map.Entry<String, Slot> next = rest.next();
            String child = next.getKey();
            int end = child.indexOf('/', path.length() + 1);
            if (end >= 0) {
                rest = below.tailMap(child.substring(0, end) + '0').entrySet().iterator();
            } else if (next.getValue().value() != null || sum(child) != 0) {
                names.add(child.substring(path.length() + 1));
            }
        }
        return names;
    }

    /** Goes backwards, so that children come before their parent. Others may lie between: "/a/b", "/a-b", "/a". */
    Node node(String top) {
        Map<String, List<Node>> byParent = new HashMap<>();
        below(top).descendingMap().forEach((path, slot) -> {
            Node node = node(path, slot, byParent);
            if (node.value() != null || node.sum() != 0) {
                byParent.computeIfAbsent(parent(path), none -> new ArrayList<>())
                        .add(node);
            }
        });
        return node(top, slot(top), byParent);
    }

    private Node node(String path, Slot slot, Map<String, List<Node>> byParent) {
        List<Node> children = Objects.requireNonNullElse(byParent.remove(path), List.of());
        if (children.size() > 1) {
            children.sort(Node.ORDER); // takes linear time, unless escapes change the order
        }
        String name = unescape(path.substring(path.lastIndexOf('/') + 1));
        String value = path.isEmpty() ? Document.BRANCH : slot.value();
        return new Node(path, name, value, slot.base() + sum(path, slot.shares()), children);
    }

    boolean hasSeen(Dot dot) {
        return dot.millis() < compactedMillis
                || dot.counter() <= lastDot(dot.actor()).counter();
    }

    Dot lastDot(long actor) {
        return context.getOrDefault(actor, Dot.LOWEST);
    }

    /** Returns whether an actor's last dot is from before a time. That is true of all compacted actors. */
    private boolean hasEnded(long actor, long millis) {
        return lastDot(actor).millis() < millis;
    }

    private boolean hasEnded(Deduction deduction, long millis) {
        return hasEnded(deduction.actor(), millis) && deduction.dot().millis() < millis;
    }

    /** Returns the number of entries that compaction at this time would drop. An actor and its share count as one. */
    long entriesBefore(long millis) {
        long actors = context.keySet().stream()
                .filter(actor -> hasEnded(actor, millis))
                .count();
        long shares = 0;
        for (Slot slot : slots.values()) {
            for (Share share : slot.shares()) {
                shares += hasEnded(share.actor(), millis) ? 1 : 0;
            }
        }
        return Math.max(actors, shares)
                + deductions.stream().filter(each -> hasEnded(each, millis)).count();
    }

    /**
     * Drops the actors that ended before a time. Does nothing while there are orphans, because resolving them needs
     * their actors.
     */
    Tree compacted(long millis) {
        if (millis <= compactedMillis || !orphans().isEmpty()) {
            return this;
        }
        Tree next = new Tree(millis);
        next.context.putAll(context);
        next.context.keySet().removeIf(actor -> hasEnded(actor, millis));
        next.deductions.addAll(deductions);
        next.deductions.removeIf(deduction -> hasEnded(deduction, millis));
        slots.forEach((path, slot) -> {
            List<Share> ended = new ArrayList<>();
            List<Share> active = new ArrayList<>();
            slot.shares().forEach(share -> (hasEnded(share.actor(), millis) ? ended : active).add(share));
            next.put(path, new Slot(slot.cells(), slot.base() + sum(path, ended), active));
        });
        return next;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Tree that
                && compactedMillis == that.compactedMillis
                && context.equals(that.context)
                && slots.equals(that.slots)
                && List.copyOf(deductions).equals(List.copyOf(that.deductions));
    }

    @Override
    public int hashCode() {
        return Objects.hash(compactedMillis, context, slots);
    }

    @Override
    public String toString() {
        Map<String, String> shown = new TreeMap<>();
        below("").forEach((path, slot) -> {
            shown.compute(path, (same, none) -> slot.value());
            if (sum(path) != 0) {
                shown.merge(path, Long.toString(sum(path)), (value, sum) -> value + " + " + sum);
            }
        });
        return shown.toString();
    }
}
