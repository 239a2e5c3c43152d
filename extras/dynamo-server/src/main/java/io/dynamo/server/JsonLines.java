package io.dynamo.server;

import io.dynamo.api.ReadResult;
import io.dynamo.json.internal.mapping.JsonNumbers;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats a key with its values and expiry as one line of JSON, for the option {@code --json}. */
final class JsonLines {

    private JsonLines() {}

    /** The siblings of a record are merged into one value. A plain value has the same form as in a backup. */
    static String of(String key, ReadResult<byte[]> read) {
        String values = DataCommand.recordAsJson(read)
                .map(json -> "{\"record\":" + JsonNumbers.quoteInexact(json) + "}")
                .or(() -> DataCommand.claimAsJson(read).map(json -> "{\"claim\":" + json + "}"))
                .orElseGet(() -> read.siblings().stream().map(JsonLines::plain).collect(Collectors.joining(",")));
        return "{\"key\":" + quote(key) + ",\"values\":[" + values + "],\"expiry\":" + time(read.expiresAt()) + "}";
    }

    static String time(Optional<Instant> time) {
        return time.map(instant -> quote(instant.toString())).orElse("null");
    }

    private static String plain(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)
                ? "{\"text\":" + quote(text) + "}"
                : "{\"base64\":\"" + Base64.getEncoder().encodeToString(bytes) + "\"}";
    }

    static String quote(String text) {
        return '"'
                + Escapes.json(text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"))
                + '"';
    }
}
