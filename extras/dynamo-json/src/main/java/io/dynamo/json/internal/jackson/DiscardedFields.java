package io.dynamo.json.internal.jackson;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the stored fields that a class drops without Jackson's reporting them, as its own deserializer or a {@code
 * JsonAnySetter} may. It reads altered copies of the stored value: such a class also drops a made-up field, and reads
 * the same without the fields that it does not know.
 */
final class DiscardedFields {
    /** The name of the made-up field. */
    static final String PROBE = "\0probe";

    /**
     * Names the stored objects that are probably of one class, and are tested together.
     *
     * @param written the fields that the class writes
     * @param lost the stored fields that it does not write
     */
    private record Form(Set<String> written, List<String> lost) {}

    private final Map<Form, List<ObjectNode>> owners = new LinkedHashMap<>();
    private final Set<String> names = new TreeSet<>();
    private final JsonNode stored;
    private final Predicate<JsonNode> readsTheSame;

    private DiscardedFields(JsonNode stored, Predicate<JsonNode> readsTheSame) {
        this.stored = stored;
        this.readsTheSame = readsTheSame;
    }

    /** Returns whether a class has code or annotations that decide which stored fields it, or a part of it, gets. */
    static boolean arePossibleIn(Class<?> type) {
        return Stream.<Class<?>>iterate(type, each -> each != null && !Members.isPlatform(each), Class::getSuperclass)
                .flatMap(each -> Stream.<AnnotatedElement[]>of(
                        new Class<?>[] {each},
                        each.getInterfaces(),
                        each.getDeclaredFields(),
                        each.getDeclaredMethods(),
                        each.getDeclaredConstructors()))
                .flatMap(Stream::of)
                .anyMatch(DiscardedFields::selectsFields);
    }

    private static boolean selectsFields(AnnotatedElement element) {
        if (element instanceof Executable code) {
            boolean takesAllFields = code.getParameterCount() == 1
                    && code.isAnnotationPresent(JsonCreator.class)
                    && !Layout.isScalar(code.getParameterTypes()[0]);
            if (takesAllFields || Stream.of(code.getParameters()).anyMatch(DiscardedFields::selectsFields)) {
                return true;
            }
        }
        return Stream.of(JsonAnySetter.class, JsonIncludeProperties.class, JsonDeserialize.class, JsonUnwrapped.class)
                .anyMatch(element::isAnnotationPresent);
    }

    /**
     * Returns the names of the discarded fields.
     *
     * @param known the stored value after a round trip through its class
     * @param readsTheSame whether a value has that round trip too, and Jackson does not report {@link #PROBE} in it
     */
    static Set<String> find(JsonNode stored, JsonNode known, Predicate<JsonNode> readsTheSame) {
        DiscardedFields found = new DiscardedFields(stored, readsTheSame);
        found.collect(stored, known);
        found.owners.forEach((form, objects) -> {
            if (found.isUnnoticed(objects, each -> each.set(PROBE, each.get(form.lost.getFirst())))) {
                found.addUnread(objects, form.lost);
            }
        });
        return found.names;
    }

    private void collect(JsonNode part, JsonNode known) {
        if (part.isArray()) {
            IntStream.range(0, part.size()).forEach(i -> collect(part.get(i), known.path(i)));
        } else if (part instanceof ObjectNode object && known.isObject()) {
            List<String> lost = new ArrayList<>(0);
            object.forEachEntry((name, member) -> {
                collect(member, known.path(name));
                if (!known.has(name) && !member.isNull()) {
                    lost.add(name);
                }
            });
            if (!lost.isEmpty()) {
                owners.computeIfAbsent(new Form(Set.copyOf(known.propertyNames()), lost), form -> new ArrayList<>())
                        .add(object);
            }
        }
    }

    /** Leaves out the fields that the class reads under a former name. Those are few, so it bisects. */
    private void addUnread(List<ObjectNode> objects, List<String> lost) {
        if (isUnnoticed(objects, each -> each.remove(lost))) {
            names.addAll(lost);
        } else if (lost.size() > 1) {
            addUnread(objects, lost.subList(0, lost.size() / 2));
            addUnread(objects, lost.subList(lost.size() / 2, lost.size()));
        }
    }

    /** Alters some objects in place, reads the whole value, and restores them. */
    private boolean isUnnoticed(List<ObjectNode> objects, Consumer<ObjectNode> alteration) {
        List<ObjectNode> originals = objects.stream()
                .map(each -> Jackson.NODES.objectNode().setAll(each))
                .toList();
        objects.forEach(alteration);
        boolean isSame = readsTheSame.test(stored);
        for (int i = 0; i < objects.size(); i++) {
            objects.get(i).removeAll().setAll(originals.get(i));
        }
        return isSame;
    }
}
