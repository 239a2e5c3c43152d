package io.dynamo.examples.dashboard;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.dynamo.api.Context;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.proto.NodeStatus;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Converts the records of the api to and from JSON, for nodes in other processes. */
final class ApiJson {

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .addMixIn(NodeStatus.class, AsBytes.class)
            .addMixIn(Context.class, AsToken.class)
            .addMixIn(ClusterChange.class, ByFields.class)
            .build();

    /** The kind of a change follows from its fields, as no two kinds share one. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
    @JsonSubTypes({@JsonSubTypes.Type(MembershipChange.class), @JsonSubTypes.Type(StoreQuorum.class)})
    private interface ByFields {}

    /** A status travels as protobuf. */
    abstract static class AsBytes {

        @JsonValue
        abstract byte[] toByteArray();

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static NodeStatus parseFrom(byte[] bytes) throws IOException {
            return NodeStatus.parseFrom(bytes);
        }
    }

    /** A context travels as its token. */
    abstract static class AsToken {
        @JsonValue
        abstract String toToken();

        @JsonCreator
        static Context fromToken(String token) {
            return Context.fromToken(token);
        }
    }

    private ApiJson() {}

    /** Returns the value on one line. */
    static String line(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JacksonException e) {
            throw new IllegalStateException("cannot write " + value.getClass() + " as JSON", e);
        }
    }

    static JsonNode tree(@Nullable Object value) {
        return MAPPER.valueToTree(value);
    }

    static <T> T read(String line, Class<T> type) {
        try {
            return MAPPER.readValue(line, type);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("not a " + type.getSimpleName() + ": " + line, e);
        }
    }

    static Object read(JsonNode tree, Type type) {
        return MAPPER.convertValue(tree, MAPPER.constructType(type));
    }
}
