package io.dynamo.server;

import io.dynamo.api.ReadResult;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.Store;
import io.dynamo.api.document.Document;
import io.dynamo.client.DynamoClient;
import io.dynamo.json.Json;
import io.dynamo.json.internal.mapping.RecordPatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.NoSuchElementException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes fields of one record, as an update of the application would. */
@Command(
        name = "patch",
        description = {
            "Changes the fields of a record, and prints the record.",
            "Merges with concurrent updates, and keeps the expiry. An object names the fields to change."
                    + " An array has all elements that a set or list is to have."
                    + " With --force, a new name adds an entry to a map, and null removes one."
        },
        footer = {
            "%nExamples:",
            "  dynamo patch players alice '{\"name\":\"Alice\",\"home\":{\"city\":\"Oslo\"}}'",
            "  dynamo patch --force players alice '{\"flags\":{\"beta\":true,\"old\":null}}'",
            "  dynamo get --json players alice \\",
            "    | jq '.values[0].record | {tags: (.tags - [\"new\"])}' \\",
            "    | dynamo patch players alice -"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class PatchCommand extends DataCommand {

    // The default of limits.value. A patch is parsed into a tree, which may need 50 times the memory.
    private static final int INPUT_BYTES_MAX = 1 << 20;

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    private String key;

    @Parameters(
            index = "2",
            paramLabel = "JSON",
            description = "An object with the new values, or - to read it from standard input.")
    private String json;

    @Option(
            names = "--force",
            description =
                    "Also writes values that only the record's class could check, such as enum constants, null and map entries.")
    private boolean isForced;

    @Override
    void run(DynamoClient client, Store<byte[]> store) throws IOException {
        byte[] bytes =
                json.equals("-") ? dynamo.input.readNBytes(INPUT_BYTES_MAX + 1) : json.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > INPUT_BYTES_MAX) {
            throw new IllegalArgumentException("the patch is too large; allowed: " + INPUT_BYTES_MAX + " bytes");
        }
        RecordPatch patch = RecordPatch.parse(bytes, isForced);
        // Check first, because opening a store for documents declares that it holds them.
        ReadResult<byte[]> read = getExisting(store, key, RequestOptions.needingPrimary());
        refuseClaim(key, read);
        if (!isRecord(read)) {
            throw new IllegalArgumentException(
                    name + "/" + key + " is a plain value, not a record: replace it with put");
        }
        Document changed = patch.apply(client.store(name, Document.CODEC, Document.RECONCILER), name, key)
                .orElseThrow(() -> new NoSuchElementException(name + "/" + key + " not found"));
        dynamo.output.write((Escapes.json(Json.of(changed)) + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
