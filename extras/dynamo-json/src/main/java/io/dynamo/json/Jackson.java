package io.dynamo.json;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.JsonNodeFactory;

/** Configures Jackson so that values survive a round trip, and equal values have equal text. */
final class Jackson {
    /** Ignores annotations: those that shape an application's HTTP responses must not drop or rename stored fields. */
    static final JsonMapper MAPPER =
            builder().disable(MapperFeature.USE_ANNOTATIONS).build();

    static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Jackson writes 500 levels, and the deepest value must still fit below the longest path. */
    private static final int READ_DEPTH_MAX = 400;

    private Jackson() {}

    static JsonMapper.Builder builder() {
        StreamReadConstraints limits =
                StreamReadConstraints.builder().maxNestingDepth(READ_DEPTH_MAX).build();
        return JsonMapper.builder(
                        JsonFactory.builder().streamReadConstraints(limits).build())
                .addModule(new SimpleModule().addSerializer(Set.class, new SetWriter()))
                .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED, JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
                .disable(
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, DeserializationFeature.ACCEPT_FLOAT_AS_INT);
    }

    static String text(JsonNode node) {
        return MAPPER.writeValueAsString(node);
    }

    /** Writes the elements of a set in the order of their text. */
    @SuppressWarnings("rawtypes") // registered for Set.class
    private static final class SetWriter extends ValueSerializer<Set> {
        @Override
        public void serialize(Set set, JsonGenerator out, SerializationContext context) {
            Map<String, JsonNode> sorted = new TreeMap<>();
            for (Object element : set) {
                JsonNode node = context.valueToTree(element);
                sorted.put(text(node), node);
            }
            context.writeTree(out, NODES.arrayNode().addAll(sorted.values()));
        }
    }
}
