package io.dynamo.server;

import io.dynamo.api.Entry;
import io.dynamo.api.Store;
import io.dynamo.client.DynamoClient;
import io.dynamo.internal.store.TypedStore;
import io.dynamo.json.Json;
import io.dynamo.spi.internal.FieldQuery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Lists the records whose stored field has a value. */
@Command(
        name = "find",
        description = {
            "Lists the records whose field equals a value, or whose set contains it, as scan would print them.",
            "It compares what is stored, without the defaults and the constructor of your class.",
            "Without an index of the field, it scans the store."
        },
        footer = {
            "%nExamples:",
            "  dynamo find users email ada@example.org",
            "  dynamo find --json users teams compilers | jq -r .key"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class FindCommand extends DataCommand {
    @Parameters(index = "1", paramLabel = "FIELD", description = "The name under which the field is stored.")
    private String field;

    @Parameters(index = "2", paramLabel = "VALUE", description = "A text, number or boolean, without JSON's quotes.")
    private String value;

    @Option(names = "--json", description = "Prints one JSON object per key, with its values and its expiry.")
    private boolean isJson;

    private FieldQuery query() {
        return new FieldQuery(field, JsonLines.quote(value), /* includesAbsent= */ false);
    }

    @Override
    void checkArguments() {
        try {
            var _ = query();
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    @Override
    void run(DynamoClient client, Store<byte[]> store) throws IOException {
        JsonMapper mapper = JsonMapper.builder()
                .enable(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .build();
        try (Stream<String> lines = TypedStore.of(store)
                .candidates(Optional.of(query()), /* declares= */ false)
                .filter(entry -> matches(mapper, entry))
                .flatMap(entry -> ScanCommand.rows(entry, isJson))) {
            Iterator<String> each = lines.iterator();
            if (!each.hasNext()) {
                // The name may be misspelled.
                missingIndex(client, field).ifPresent(dynamo.err()::println);
            }
            while (each.hasNext()) {
                dynamo.output.write((each.next() + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private boolean matches(JsonMapper mapper, Entry<byte[]> entry) {
        return document(entry.read())
                .map(record -> mapper.readTree(Json.of(record)).path(field))
                .filter(stored -> stored.isArray() ? stored.valueStream().anyMatch(this::isValue) : isValue(stored))
                .isPresent();
    }

    private boolean isValue(JsonNode stored) {
        return (stored.isString() || stored.isNumber() || stored.isBoolean())
                && stored.asString().equals(value);
    }
}
