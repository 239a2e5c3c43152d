package io.dynamo.json;

import static io.dynamo.json.FieldType.MISSING;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import io.dynamo.json.RecordCalls.Kind;
import io.dynamo.json.RecordClasses.Compiled;
import io.dynamo.json.internal.jackson.Jackson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * Checks that two concurrent calls on a record give the result of one of their two serial orders, or of a documented
 * {@link Anomaly}. The serial orders are computed on plain JSON, without the library.
 */
class SerialOrderTest {
    /** A multiple of the sizes of all samples, so that the changes work on the first element of each. */
    private static final int FRESH = 6;

    private final Map<Anomaly, Integer> anomalies = new EnumMap<>(Anomaly.class);
    private final List<String> violations = new ArrayList<>();
    private int pairs;

    @Test
    @Tag("nightly")
    void everyPairOfCalls_givesASerialOrder_orADocumentedAnomaly(@TempDir Path directory) throws Exception {
        List<FieldType> types = RecordClasses.typesOfTier();
        for (Compiled compiled : RecordClasses.compile(types, directory)) {
            RecordCalls calls = new RecordCalls(compiled);
            for (JsonNode start :
                    List.of(MISSING, calls.initial, compiled.type().value(0))) {
                checkPairs(calls, start);
            }
        }
        System.out.println(types.size() + " classes, " + pairs + " pairs, " + anomalies);

        assertThat(violations.stream().limit(10))
                .as("%d of %d pairs", violations.size(), pairs)
                .isEmpty();
        assertThat(anomalies.keySet()).as("the anomalies that occur").containsExactly(Anomaly.values());
    }

    @Test
    void everyAnomaly_isDocumented() throws Exception {
        String page = Files.readString(Path.of("../../docs/corner-cases.md"));

        assertThat(Anomaly.values()).allSatisfy(anomaly -> assertThat(page).containsOnlyOnce(anomaly.sentence));
    }

    private void checkPairs(RecordCalls calls, JsonNode start) {
        Document stored = calls.store(start);
        List<RecordCalls.Call> all = calls.all(start, FRESH);
        List<Document> earlier =
                all.stream().map(call -> calls.run(call, stored)).toList();
        List<Document> later = all.stream().map(call -> calls.run(call, stored)).toList();
        for (int i = 0; i < all.size(); i++) {
            for (int j = 0; j < all.size(); j++) {
                pairs++;
                JsonNode result;
                try {
                    result = calls.read(Writers.merge(earlier.get(i), later.get(j)));
                } catch (ValueException unreadable) {
                    result = Jackson.NODES.stringNode("unreadable");
                }
                if (!isExplained(start, all.get(i), all.get(j), result)) {
                    violations.add(
                            calls + " | " + all.get(i) + " | " + all.get(j) + " | " + start + " gives " + result);
                }
            }
        }
    }

    private boolean isExplained(JsonNode start, RecordCalls.Call a, RecordCalls.Call b, JsonNode result) {
        if (b.kind() == Kind.PUT && a.kind() != Kind.DELETE && !a.state().equals(b.state())) {
            return isDecidedByPut(start, a, b.state(), result);
        }
        if (isSerial(start, a, b, result, Set.of())) {
            return true;
        }
        Set<Anomaly> possible = EnumSet.noneOf(Anomaly.class);
        Stream.of(a, b).forEach(call -> possible.addAll(call.anomalies()));
        if (a.kind() == Kind.PUT && b.kind() == Kind.PUT) {
            // Equal puts count once, without exception.
            return false;
        }
        // An anomaly counts if the result would be unexplained without it.
        boolean isExplained = isSerial(start, a, b, result, possible);
        for (Anomaly anomaly : possible) {
            Set<Anomaly> others = EnumSet.copyOf(possible);
            others.remove(anomaly);
            if (isExplained && !isSerial(start, a, b, result, others)) {
                anomalies.merge(anomaly, 1, Integer::sum);
            }
        }
        boolean areMoves = Stream.of(a, b).allMatch(call -> call.anomalies().contains(Anomaly.MOVE_IS_AN_INSERT));
        if (!isExplained && areMoves && isSerial(start, a, b, withoutRepeatedLast(result.deepCopy()), possible)) {
            anomalies.merge(Anomaly.ROTATION_IS_AN_APPEND, 1, Integer::sum);
            return true;
        }
        return isExplained;
    }

    private boolean isDecidedByPut(JsonNode start, RecordCalls.Call earlier, JsonNode put, JsonNode result) {
        if (!result.equals(put)) {
            anomalies.merge(Anomaly.ADDITION_SURVIVES_PUT, 1, Integer::sum);
        }
        return new LaterPut(earlier.kind() != Kind.PUT).allows(start, earlier.state(), put, result);
    }

    private static JsonNode withoutRepeatedLast(JsonNode json) {
        int last = json.size() - 1;
        if (json instanceof ArrayNode list && last > 0 && list.get(last).equals(list.get(last - 1))) {
            list.remove(last);
        }
        json.forEach(SerialOrderTest::withoutRepeatedLast);
        return json;
    }

    private static boolean isSerial(
            JsonNode start, RecordCalls.Call a, RecordCalls.Call b, JsonNode result, Set<Anomaly> allowed) {
        return matches(b.model(a.model(start, allowed), allowed), result)
                || matches(a.model(b.model(start, allowed), allowed), result);
    }

    private static boolean matches(JsonNode expected, JsonNode actual) {
        if (expected == FieldType.ANY) {
            return !actual.isMissingNode();
        }
        if (!expected.isContainer() || expected.getNodeType() != actual.getNodeType()) {
            return expected.equals(actual);
        }
        if (expected.size() != actual.size()) {
            return false;
        }
        return expected.isArray()
                ? IntStream.range(0, expected.size()).allMatch(i -> matches(expected.get(i), actual.get(i)))
                : expected.propertyStream().allMatch(each -> matches(each.getValue(), actual.path(each.getKey())));
    }
}
