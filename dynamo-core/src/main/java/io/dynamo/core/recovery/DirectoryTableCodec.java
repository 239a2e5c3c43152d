package io.dynamo.core.recovery;

import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.recovery.DirectoryTable.Entry;
import io.dynamo.spi.internal.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Encodes a {@link DirectoryTable} for disk and wire: {@code [format 1][CRC32C of the rest][number of members]}, then
 * for each member {@code [length, node id][number current][number retired][directory]*[directory, ordinal]*}. Equal
 * tables have equal bytes.
 */
public final class DirectoryTableCodec {

    private static final byte FORMAT = 1;
    private static final int HEADER = 1 + Integer.BYTES;
    // Includes members that were removed from the configuration.
    private static final int MEMBERS_MAX = 1_000;
    private static final int ORDINAL_MAX = 1_000_000_000;

    private DirectoryTableCodec() {}

    public static byte[] encode(DirectoryTable table) {
        return table.encoded();
    }

    /** Encodes the entries of a new table. */
    static byte[] encode(NavigableMap<String, Entry> entries) {
        int bytes = HEADER + Short.BYTES;
        for (Map.Entry<String, Entry> member : entries.entrySet()) {
            bytes += 3 + idBytes(member).length; // one byte each for the id's length and the two counts
            bytes += member.getValue().current().size() * DirectoryId.BYTES;
            bytes += member.getValue().retired().size() * (DirectoryId.BYTES + Integer.BYTES);
        }
        ByteBuffer out = ByteBuffer.allocate(bytes);
        out.put(FORMAT).putInt(0).putShort((short) entries.size()); // the checksum replaces the 0 below
        for (Map.Entry<String, Entry> member : entries.entrySet()) {
            byte[] id = idBytes(member);
            out.put((byte) id.length).put(id);
            out.put((byte) member.getValue().current().size());
            out.put((byte) member.getValue().retired().size());
            member.getValue().current().forEach(directory -> directory.writeTo(out));
            member.getValue().retired().forEach((directory, ordinal) -> {
                directory.writeTo(out);
                out.putInt(ordinal);
            });
        }
        return out.putInt(1, checksum(out.array())).array();
    }

    private static byte[] idBytes(Map.Entry<String, Entry> member) {
        return member.getKey().getBytes(StandardCharsets.UTF_8);
    }

    /** Decodes a table. Throws {@link IllegalArgumentException} if the bytes are malformed. */
    public static DirectoryTable decode(byte[] bytes) {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            if (bytes.length < HEADER || in.get() != FORMAT || in.getInt() != checksum(bytes)) {
                throw new IllegalArgumentException("wrong format or checksum");
            }
            int count = in.getShort();
            if (count > MEMBERS_MAX) {
                throw new IllegalArgumentException(count + " members; " + MEMBERS_MAX + " are allowed");
            }
            Map<String, Entry> entries = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                byte[] id = new byte[in.get() & 0xff];
                in.get(id);
                entries.put(new String(id, StandardCharsets.UTF_8), entry(in));
            }
            DirectoryTable table = DirectoryTable.of(entries);
            if (!Arrays.equals(encode(table), bytes)) {
                throw new IllegalArgumentException("not in canonical form");
            }
            return table;
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "corrupt table of data directories: " + (e.getMessage() == null ? "cut short" : e.getMessage()), e);
        }
    }

    private static Entry entry(ByteBuffer in) {
        int currentCount = in.get() & 0xff;
        int retiredCount = in.get() & 0xff;
        if (currentCount > DirectoryTable.DIRECTORIES_MAX || retiredCount > DirectoryTable.DIRECTORIES_MAX) {
            throw new IllegalArgumentException(currentCount + " current directories and " + retiredCount + " retired");
        }
        List<DirectoryId> current = new ArrayList<>(currentCount);
        for (int i = 0; i < currentCount; i++) {
            current.add(DirectoryId.readFrom(in));
        }
        Map<DirectoryId, Integer> retired = new TreeMap<>();
        for (int i = 0; i < retiredCount; i++) {
            DirectoryId directory = DirectoryId.readFrom(in);
            int ordinal = in.getInt();
            if (ordinal < 1 || ordinal > ORDINAL_MAX) {
                throw new IllegalArgumentException("ordinal " + ordinal);
            }
            retired.put(directory, ordinal);
        }
        return Entry.of(current, retired);
    }

    private static int checksum(byte[] bytes) {
        return (int) Hashes.crc32c(bytes, HEADER, bytes.length);
    }

    /** Returns the first 8 bytes of the SHA-256 hash. */
    static long digest(byte[] encoded) {
        return ByteBuffer.wrap(Hashes.sha256().digest(encoded)).getLong();
    }
}
