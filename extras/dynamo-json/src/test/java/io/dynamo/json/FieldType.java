package io.dynamo.json;

import static io.dynamo.json.Anomaly.CREATIONS_MERGE;
import static io.dynamo.json.Anomaly.EDIT_IS_AN_INSERT;
import static io.dynamo.json.Anomaly.FUNCTION_SEES_OLD_RECORD;
import static io.dynamo.json.Anomaly.MOVE_IS_AN_INSERT;
import static io.dynamo.json.Anomaly.PUT_IS_A_DIFFERENCE;
import static io.dynamo.json.Anomaly.SUM_IS_A_DIFFERENCE;
import static io.dynamo.json.internal.jackson.Jackson.NODES;

import io.dynamo.json.internal.jackson.Jackson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Generates the values of one field type as JSON, and the changes that an application can make to them. */
sealed interface FieldType {
    JsonNode MISSING = MissingNode.getInstance();
    /** Stands for any value in an expected result. */
    JsonNode ANY = NODES.stringNode("*");

    /** Returns the type in Java syntax. */
    String declare(RecordClasses classes);

    /** Returns whether a field of this type needs {@link Sum}. */
    default boolean isSum() {
        return false;
    }

    /** Returns a sample. Samples with consecutive numbers differ. */
    JsonNode value(int number);

    /** Returns a value that an initial record may have. */
    JsonNode empty(int number);

    /** Returns what is certain about a value after another call has created it too. */
    default JsonNode createdTwice(JsonNode value) {
        return ANY;
    }

    /**
     * Returns changes of a value and of its parts.
     *
     * @param fresh numbers the samples that the changes write, and selects the element that they work on
     */
    List<Change> changes(JsonNode value, int fresh);

    /** Reports each plain value and each whole element with its path. */
    default void flatten(String path, JsonNode value, Consumer<String> out) {
        out.accept(path + "=" + Jackson.text(value));
    }

    /** A value that is replaced as a whole. */
    record Plain(String java, IntFunction<Object> sample) implements FieldType {
        @Override
        public String declare(RecordClasses classes) {
            return java;
        }

        @Override
        public JsonNode value(int number) {
            return RecordClasses.toJson(sample.apply(number));
        }

        @Override
        public JsonNode empty(int number) {
            return value(number);
        }

        @Override
        public JsonNode createdTwice(JsonNode value) {
            return value;
        }

        @Override
        public List<Change> changes(JsonNode value, int fresh) {
            return Stream.of(value(fresh), value(fresh + 1))
                    .map(next -> new Change("set " + next, old -> next))
                    .toList();
        }
    }

    record Counter(String java) implements FieldType {
        @Override
        public String declare(RecordClasses classes) {
            return java;
        }

        @Override
        public boolean isSum() {
            return true;
        }

        @Override
        public JsonNode value(int number) {
            return NODES.numberNode(10 + number);
        }

        @Override
        public JsonNode empty(int number) {
            return NODES.numberNode(0);
        }

        @Override
        public List<Change> changes(JsonNode value, int fresh) {
            return List.of(
                    new Change("add 1", plus(1)).storedAs(PUT_IS_A_DIFFERENCE, old -> plus(1).apply(value)),
                    new Change("add -3", plus(-3)).storedAs(PUT_IS_A_DIFFERENCE, old -> plus(-3).apply(value)),
                    new Change("reset", old -> empty(0)).storedAs(SUM_IS_A_DIFFERENCE, plus(-value.asInt(0))));
        }

        private static UnaryOperator<JsonNode> plus(int amount) {
            return old -> NODES.numberNode(old.asInt(0) + amount);
        }

        @Override
        public void flatten(String path, JsonNode value, Consumer<String> out) {}
    }

    /** A record with a label and a field of another type. Its constructor rejects null. */
    record Nested(FieldType content) implements FieldType {
        @Override
        public String declare(RecordClasses classes) {
            return classes.declare("", content);
        }

        @Override
        public JsonNode value(int number) {
            return of(number, content.value(number));
        }

        @Override
        public JsonNode empty(int number) {
            return of(number, content.empty(number));
        }

        private static JsonNode of(int number, JsonNode content) {
            return NODES.objectNode().put("label", "label " + number).set("content", content);
        }

        @Override
        public JsonNode createdTwice(JsonNode value) {
            return with(value, "content", content.createdTwice(value.get("content")));
        }

        @Override
        public List<Change> changes(JsonNode value, int fresh) {
            JsonNode label = NODES.stringNode("label " + fresh);
            return Stream.concat(
                            Stream.of(field("label", new Change("set " + label, old -> label))),
                            content.changes(value.get("content"), fresh).stream()
                                    .map(change -> field("content", change)))
                    .toList();
        }

        private static Change field(String name, Change change) {
            return change.within(
                    name, inner -> old -> old.isMissingNode() ? old : with(old, name, inner.apply(old.get(name))));
        }

        @Override
        public void flatten(String path, JsonNode value, Consumer<String> out) {
            out.accept(path + "/label=" + value.get("label"));
            content.flatten(path + "/content", value.get("content"), out);
        }
    }

    record OptionalOf(FieldType content) implements FieldType {
        @Override
        public String declare(RecordClasses classes) {
            return "Optional<" + classes.boxed(content) + ">";
        }

        @Override
        public JsonNode value(int number) {
            return content.value(number);
        }

        @Override
        public JsonNode empty(int number) {
            return NODES.nullNode();
        }

        @Override
        public JsonNode createdTwice(JsonNode value) {
            return content.createdTwice(value);
        }

        @Override
        public List<Change> changes(JsonNode value, int fresh) {
            List<Change> all =
                    new ArrayList<>(value.isNull() ? creations(content, fresh) : content.changes(value, fresh));
            // Null stands for an empty value here, but a missing node for a removed map entry.
            all.replaceAll(change -> change.within("optional", inner -> old -> {
                JsonNode next = inner.apply(old.isNull() ? MISSING : old);
                return next.isMissingNode() && !old.isMissingNode() ? NODES.nullNode() : next;
            }));
            all.add(new Change("set empty", old -> empty(0)));
            return all;
        }

        @Override
        public void flatten(String path, JsonNode value, Consumer<String> out) {
            if (value.isNull()) {
                out.accept(path + "=null");
            } else {
                content.flatten(path, value, out);
            }
        }
    }

    record MapOf(FieldType values) implements FieldType {
        private static final List<String> KEYS = List.of("a", "b", "c");

        @Override
        public String declare(RecordClasses classes) {
            return "Map<String, " + classes.boxed(values) + ">";
        }

        @Override
        public boolean isSum() {
            return values.isSum();
        }

        @Override
        public JsonNode value(int number) {
            return NODES.objectNode().setAll(Map.of("a", values.value(number), "b", values.value(number + 1)));
        }

        @Override
        public JsonNode empty(int number) {
            return NODES.objectNode();
        }

        @Override
        public List<Change> changes(JsonNode value, int fresh) {
            List<Change> all = new ArrayList<>(List.of(new Change("clear", ifPresent(old -> empty(0)))));
            List<String> present = KEYS.stream().filter(value::has).toList();
            if (!present.isEmpty()) {
                String key = present.get(fresh % present.size());
                all.add(entry(key, new Change("remove", old -> MISSING)));
                values.changes(value.get(key), fresh).forEach(change -> all.add(entry(key, change)));
            }
            KEYS.stream()
                    .filter(key -> !value.has(key))
                    .limit(1)
                    .forEach(key -> creations(values, fresh).forEach(change -> all.add(entry(key, change))));
            return all;
        }

        /** Creates the map if the change creates the entry, as {@code computeIfAbsent} would. */
        private Change entry(String key, Change change) {
            return change.within("[" + key + "]", inner -> old -> {
                JsonNode next = inner.apply(old.path(key));
                boolean isAbsent = next.isMissingNode() || (values instanceof Counter && next.equals(values.empty(0)));
                return isAbsent && !old.isObject() ? old : with(old, key, isAbsent ? MISSING : next);
            });
        }

        @Override
        public void flatten(String path, JsonNode value, Consumer<String> out) {
            value.forEachEntry((key, entry) -> values.flatten(path + "/" + key, entry, out));
        }
    }

    record SetOf(FieldType elements) implements FieldType {
        @Override
        public String declare(RecordClasses classes) {
            return "Set<" + classes.boxed(elements) + ">";
        }

        @Override
        public JsonNode value(int number) {
            return add(elements.value(number))
                    .apply(add(elements.value(number + 1)).apply(MISSING));
        }

        @Override
        public JsonNode empty(int number) {
            return NODES.arrayNode();
        }

        @Override
        public List<Change> changes(JsonNode value, int fresh) {
            JsonNode next = elements.value(fresh);
            List<Change> all = new ArrayList<>(List.of(
                    new Change("clear", ifPresent(old -> empty(0))),
                    new Change("add", add(next)),
                    new Change("add another", add(elements.value(fresh + 1)))));
            if (!value.isEmpty()) {
                JsonNode one = value.get(fresh % value.size());
                UnaryOperator<JsonNode> remove = ifPresent(remove(one));
                UnaryOperator<JsonNode> replace = old -> add(next).apply(remove.apply(old));
                all.add(new Change("add again", add(one)));
                all.add(new Change("remove", remove));
                all.add(new Change("edit", old -> count(old, one) > 0 ? replace.apply(old) : old)
                        .storedAs(EDIT_IS_AN_INSERT, replace));
            }
            return all;
        }

        private static UnaryOperator<JsonNode> add(JsonNode element) {
            return elementwise(list -> {
                list.remove(element);
                list.add(element);
                list.sort(Comparator.comparing(Jackson::text));
            });
        }

        @Override
        public void flatten(String path, JsonNode value, Consumer<String> out) {
            value.forEach(element -> out.accept(path + "/" + Jackson.text(element)));
        }
    }

    /** A list without {@link Id}. */
    record ListOf(String java, FieldType elements) implements FieldType {
        @Override
        public String declare(RecordClasses classes) {
            return java + "<" + classes.boxed(elements) + ">";
        }

        @Override
        public JsonNode value(int number) {
            return NODES.arrayNode()
                    .add(elements.value(number))
                    .add(elements.value(number + 1))
                    .add(elements.value(number + 2));
        }

        @Override
        public JsonNode empty(int number) {
            return NODES.arrayNode();
        }

        @Override
        public List<Change> changes(JsonNode value, int fresh) {
            JsonNode next = elements.value(fresh);
            JsonNode other = elements.value(fresh + 1);
            List<Change> all = new ArrayList<>(List.of(
                    new Change("clear", ifPresent(old -> empty(0))),
                    new Change("append", elementwise(list -> list.add(next))),
                    new Change("append another", elementwise(list -> list.add(other)))));
            if (count(value, next) == 0) {
                UnaryOperator<JsonNode> append = elementwise(list -> list.add(next));
                all.add(new Change("append if absent", old -> count(old, next) > 0 ? old : append.apply(old))
                        .storedAs(FUNCTION_SEES_OLD_RECORD, append));
            }
            if (!value.isEmpty()) {
                JsonNode first = value.get(0);
                all.add(new Change("prepend", elementwise(list -> list.add(0, other))));
                all.add(new Change("append a duplicate", elementwise(list -> list.add(first))));
                // Removes that very element, and not an equal one if it is gone.
                UnaryOperator<JsonNode> removeSeen = old -> count(old, first) < count(value, first)
                        ? old
                        : remove(first).apply(old);
                UnaryOperator<JsonNode> poll =
                        old -> old.isEmpty() ? old : remove(old.get(0)).apply(old);
                all.add(new Change("remove", ifPresent(remove(first))).storedAs(FUNCTION_SEES_OLD_RECORD, removeSeen));
                all.add(new Change("poll", poll).storedAs(FUNCTION_SEES_OLD_RECORD, removeSeen));
                all.add(replace("edit", first, EDIT_IS_AN_INSERT, removeSeen, elementwise(list -> list.add(0, next))));
                all.add(replace("move", first, MOVE_IS_AN_INSERT, removeSeen, elementwise(list -> list.add(first))));
            }
            return all;
        }

        private static Change replace(
                String name,
                JsonNode one,
                Anomaly anomaly,
                UnaryOperator<JsonNode> removeSeen,
                UnaryOperator<JsonNode> insert) {
            return new Change(
                            name,
                            old -> count(old, one) > 0
                                    ? insert.apply(remove(one).apply(old))
                                    : old)
                    .storedAs(anomaly, old -> insert.apply(removeSeen.apply(old)));
        }

        @Override
        public void flatten(String path, JsonNode value, Consumer<String> out) {
            value.forEach(element -> out.accept(path + "/" + Jackson.text(element)));
        }
    }

    /** A list of records with an {@link Id}, a label and a field of another type. */
    record ListWithIds(FieldType content) implements FieldType {
        private static final List<String> IDS = List.of("a", "b", "c", "d");

        @Override
        public String declare(RecordClasses classes) {
            return "List<" + classes.declare("@Id String id, ", content) + ">";
        }

        @Override
        public JsonNode value(int number) {
            return NODES.arrayNode()
                    .add(element("a", number))
                    .add(element("b", number + 1))
                    .add(element("c", number + 2));
        }

        private JsonNode element(String id, int number) {
            return with(new Nested(content).value(number), "id", NODES.stringNode(id));
        }

        @Override
        public JsonNode empty(int number) {
            return NODES.arrayNode();
        }

        @Override
        public List<Change> changes(JsonNode value, int fresh) {
            Nested record = new Nested(content);
            List<Change> all = new ArrayList<>(List.of(new Change("clear", ifPresent(old -> empty(0)))));
            if (!value.isEmpty()) {
                JsonNode one = value.get(fresh % value.size());
                String id = one.get("id").asString();
                all.add(element(id, new Change("remove", old -> MISSING)));
                all.add(new Change("move", ifPresent(elementwise(list -> {
                    int index = indexOf(list, id);
                    if (index >= 0) {
                        list.add(list.remove(index));
                    }
                }))));
                record.changes(one, fresh).forEach(change -> all.add(element(id, change)));
            }
            IDS.stream()
                    .filter(id -> indexOf(value.valueStream().toList(), id) < 0)
                    .limit(1)
                    .forEach(id -> Stream.of(fresh, fresh + 5)
                            .forEach(number -> all.add(element(id, creation(record, number, element(id, number))))));
            return all;
        }

        /** Appends the element if the change creates it. */
        private static Change element(String id, Change change) {
            return change.within("[id " + id + "]", inner -> old -> {
                int index = indexOf(old.valueStream().toList(), id);
                JsonNode next = inner.apply(old.path(index));
                if (index < 0) {
                    return next.isMissingNode()
                            ? old
                            : elementwise(list -> list.add(next)).apply(old);
                }
                return elementwise(next.isMissingNode() ? list -> list.remove(index) : list -> list.set(index, next))
                        .apply(old);
            });
        }

        private static int indexOf(List<JsonNode> elements, String id) {
            return elements.stream()
                    .map(each -> each.get("id").asString())
                    .toList()
                    .indexOf(id);
        }

        @Override
        public void flatten(String path, JsonNode value, Consumer<String> out) {
            value.forEach(element -> new Nested(content).flatten(path + "/" + element.get("id"), element, out));
        }
    }

    private static List<Change> creations(FieldType type, int fresh) {
        return Stream.of(fresh, fresh + 5)
                .map(number -> creation(type, number, type.value(number)))
                .toList();
    }

    private static Change creation(FieldType type, int number, JsonNode value) {
        return new Change("create " + number, old -> value)
                .storedAs(CREATIONS_MERGE, old -> old.isMissingNode() ? value : type.createdTwice(value));
    }

    private static long count(JsonNode collection, JsonNode element) {
        return collection.valueStream().filter(element::equals).count();
    }

    private static UnaryOperator<JsonNode> remove(JsonNode element) {
        return elementwise(list -> list.remove(element));
    }

    private static UnaryOperator<JsonNode> ifPresent(UnaryOperator<JsonNode> change) {
        return old -> old.isMissingNode() ? old : change.apply(old);
    }

    /** Treats a missing collection as an empty one. */
    private static UnaryOperator<JsonNode> elementwise(Consumer<List<JsonNode>> change) {
        return old -> {
            List<JsonNode> elements = new ArrayList<>(old.valueStream().toList());
            change.accept(elements);
            return NODES.arrayNode().addAll(elements);
        };
    }

    private static JsonNode with(JsonNode object, String name, JsonNode value) {
        ObjectNode copy = NODES.objectNode();
        object.forEachEntry(copy::set);
        return value.isMissingNode() ? copy.without(name) : copy.set(name, value);
    }
}
