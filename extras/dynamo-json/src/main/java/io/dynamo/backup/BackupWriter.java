package io.dynamo.backup;

import io.dynamo.api.admin.StoreMode;
import io.dynamo.spi.internal.Hashes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes the backup file of docs/internals/formats.md: gzipped JSON Lines with a header, keys and a trailer. */
final class BackupWriter {
    static final String FORMAT = "dynamo-backup";
    static final int VERSION = 1;
    /** The version of a file with a prefix. A reader of version 1 would delete all other keys in an exact restore. */
    static final int PREFIX_VERSION = 2;
    // Also used by BackupReader, which limits lines rather than strings. The token limit fits any key's siblings.
    static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxTokenCount(1_000_000)
                    .build())
            .build());
    static final int BUFFER_BYTES = 64 << 10;

    private final MessageDigest digest = Hashes.sha256();
    private final GZIPOutputStream out;

    /** {@code documentStores} has the indexed fields of each store of documents. */
    BackupWriter(
            OutputStream file, Map<String, StoreMode> stores, Map<String, List<String>> documentStores, String prefix)
            throws IOException {
        out = new GZIPOutputStream(file, BUFFER_BYTES);
        ObjectNode header = JSON.createObjectNode().put("format", FORMAT);
        if (prefix.isEmpty()) {
            header.put("version", VERSION);
        } else {
            header.put("version", PREFIX_VERSION).put("prefix", prefix);
        }
        ObjectNode modes = header.putObject("stores");
        stores.forEach((name, mode) -> modes.put(name, mode.name().toLowerCase(Locale.ROOT)));
        if (!documentStores.isEmpty()) {
            documentStores.keySet().forEach(header.putArray("documentStores")::add);
        }
        documentStores.forEach((name, fields) -> fields.forEach(field ->
                header.withObjectProperty("indexes").withArrayProperty(name).add(field)));
        write(header);
    }

    void write(SavedKey saved) throws IOException {
        ObjectNode line = JSON.createObjectNode().put("store", saved.store()).put("key", saved.key());
        ArrayNode values = line.putArray("values");
        for (SavedKey.Value value : saved.values()) {
            byte[] bytes = value.bytes().array();
            String text = new String(bytes, StandardCharsets.UTF_8);
            ObjectNode written = text.chars().allMatch(BackupWriter::isText)
                    ? values.addObject().put("text", text)
                    : values.addObject().put("base64", Base64.getEncoder().encodeToString(bytes));
            if (value.expires() != null) {
                written.put("expires", value.expires().toString());
            }
        }
        write(line);
    }

    /** Returns false for most control characters, and for U+FFFD, which replaces bytes that are not valid UTF-8. */
    private static boolean isText(int c) {
        return c != 0xFFFD && (c >= ' ' || c == '\n' || c == '\r' || c == '\t');
    }

    /** Ends the file. Without this call it is not even valid gzip, so a failed backup never looks complete. */
    void finish(Backup.Summary summary) throws IOException {
        write(JSON.createObjectNode()
                .put("keys", summary.keys())
                .put(
                        "completeBefore",
                        summary.completeBefore().map(Instant::toString).orElse(null))
                .put("sha256", HexFormat.of().formatHex(digest.digest())));
        out.finish();
        out.flush();
    }

    private void write(ObjectNode line) throws IOException {
        byte[] bytes = (JSON.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8);
        digest.update(bytes);
        out.write(bytes);
    }
}
