package io.dynamo.json;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A record that stands for many classes: its constructors apply the {@link #RULES} of the current thread. */
record Normalized(
        int low,
        int middle,
        int high,
        String name,
        @Sum long coins,
        Set<String> tags,
        Map<String, String> roles,
        @Sum Map<String, Long> stock,
        List<Integer> recent,
        @Whole List<Integer> ranks,
        List<Part> parts,
        Map<String, Part> shelves,
        Part main,
        Set<Span> spans,
        Map<String, Set<String>> groups,
        int tagCount) {

    static final ThreadLocal<Set<Rule>> RULES = ThreadLocal.withInitial(() -> EnumSet.noneOf(Rule.class));

    enum Rule {
        SORT_FIELDS,
        DEFAULT_NAME,
        CLAMP_SUM_BELOW,
        CLAMP_SUM_TO_FIELD,
        LOWER_CASE_ELEMENTS,
        CAP_SET,
        DEFAULT_ELEMENT,
        LOWER_CASE_KEYS,
        FILTER_BY_OTHER_FIELD,
        CAP_MAP,
        FILTER_SUMS,
        CLAMP_SUMS,
        FILTER_EMPTY_SETS,
        DISTINCT_LIST,
        SORT_LIST,
        CAP_LIST,
        LOWER_CASE_IDS,
        SORT_BY_ID,
        FILTER_RECORDS,
        DEFAULT_RECORD,
        SWAP_NESTED,
        CLAMP_NESTED,
        DERIVE_FIELD;

        boolean applies() {
            return RULES.get().contains(this);
        }
    }

    record Span(int from, int to) {
        Span(int from, int to) {
            this.from = Rule.SWAP_NESTED.applies() ? Math.min(from, to) : from;
            this.to = Rule.SWAP_NESTED.applies() ? Math.max(from, to) : to;
        }
    }

    record Part(@Id String id, Span span, @Sum long count, Set<String> labels) {
        Part {
            id = Rule.LOWER_CASE_IDS.applies() ? lower(id) : id;
            span = span == null ? null : new Span(span.from, span.to);
            count = Rule.CLAMP_NESTED.applies() ? Math.max(0, Math.min(4, count)) : count;
            labels = elements(labels);
        }

        Part copy() {
            return new Part(id, span, count, labels);
        }
    }

    Normalized {
        if (Rule.SORT_FIELDS.applies()) {
            int[] sorted = IntStream.of(low, middle, high).sorted().toArray();
            low = sorted[0];
            middle = sorted[1];
            high = sorted[2];
        }
        name = Rule.DEFAULT_NAME.applies() && name == null ? "guest" : name;
        coins = Rule.CLAMP_SUM_BELOW.applies() ? Math.max(0, coins) : coins;
        coins = Rule.CLAMP_SUM_TO_FIELD.applies() ? Math.min(high, coins) : coins;
        tags = elements(tags);
        roles = entries(roles, role -> role);
        if (Rule.FILTER_BY_OTHER_FIELD.applies()) {
            roles.values().retainAll(tags);
        }
        if (Rule.CAP_MAP.applies()) {
            roles.keySet().retainAll(roles.keySet().stream().sorted().limit(2).toList());
        }
        stock = new HashMap<>(stock);
        stock.values().removeIf(sum -> sum == 0 || (Rule.FILTER_SUMS.applies() && sum < 0));
        stock = entries(stock, sum -> Rule.CLAMP_SUMS.applies() ? Math.min(3, sum) : sum);
        recent = list(recent);
        ranks = list(ranks);
        parts = parts(parts);
        shelves = entries(shelves, Part::copy);
        shelves.values().removeIf(part -> Rule.FILTER_RECORDS.applies() && part.count < 0);
        main = main != null ? main.copy() : Rule.DEFAULT_RECORD.applies() ? new Part("a", null, 0, Set.of()) : null;
        spans = new HashSet<>(spans.stream().map(s -> new Span(s.from, s.to)).toList());
        groups = entries(groups, Normalized::elements);
        groups.values().removeIf(group -> Rule.FILTER_EMPTY_SETS.applies() && group.isEmpty());
        tagCount = Rule.DERIVE_FIELD.applies() ? tags.size() : tagCount;
    }

    /** Returns a deep copy, made by the constructors. */
    Normalized copy() {
        return with(low, middle, high, name, coins, main);
    }

    Normalized with(int low, int middle, int high, String name, long coins, Part main) {
        return new Normalized(
                low, middle, high, name, coins, tags, roles, stock, recent, ranks, parts, shelves, main, spans, groups,
                tagCount);
    }

    /** Needs a thread without rules, because an initial record has no elements. */
    static Normalized initial() {
        return new Normalized(
                0, 0, 0, null, 0, Set.of(), Map.of(), Map.of(), List.of(), List.of(), List.of(), Map.of(), null,
                Set.of(), Map.of(), 0);
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    private static Set<String> elements(Set<String> given) {
        Set<String> sorted = new TreeSet<>();
        given.forEach(each -> sorted.add(Rule.LOWER_CASE_ELEMENTS.applies() ? lower(each) : each));
        if (Rule.DEFAULT_ELEMENT.applies() && sorted.isEmpty()) {
            sorted.add("c");
        }
        return new HashSet<>(
                sorted.stream().limit(Rule.CAP_SET.applies() ? 2 : 99).toList());
    }

    private static <V> Map<String, V> entries(Map<String, V> given, UnaryOperator<V> copy) {
        Map<String, V> entries = new HashMap<>();
        new TreeMap<>(given)
                .forEach((key, value) ->
                        entries.put(Rule.LOWER_CASE_KEYS.applies() ? lower(key) : key, copy.apply(value)));
        return entries;
    }

    private static List<Integer> list(List<Integer> given) {
        List<Integer> list = new ArrayList<>(Rule.DISTINCT_LIST.applies() ? new LinkedHashSet<>(given) : given);
        if (Rule.SORT_LIST.applies()) {
            list.sort(null);
        }
        if (Rule.CAP_LIST.applies()) {
            list.subList(0, Math.max(0, list.size() - 3)).clear();
        }
        return list;
    }

    private static List<Part> parts(List<Part> given) {
        List<Part> parts = new ArrayList<>(given.stream().map(Part::copy).toList());
        Set<String> ids = new HashSet<>();
        parts.removeIf(part -> (Rule.FILTER_RECORDS.applies() && part.count < 0) || !ids.add(part.id));
        if (Rule.SORT_BY_ID.applies()) {
            parts.sort(Comparator.comparing(Part::id));
        }
        return parts;
    }
}
