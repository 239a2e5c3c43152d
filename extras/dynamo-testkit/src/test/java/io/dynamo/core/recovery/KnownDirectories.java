package io.dynamo.core.recovery;

import io.dynamo.core.datadir.DirectoryId;
import io.dynamo.core.datadir.MetaKey;
import io.dynamo.core.recovery.DirectoryTable.Entry;
import io.dynamo.spi.Durability;
import io.dynamo.spi.StorageEngine;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Stores the data directories of all members on a new disk, as if they had met before. */
public final class KnownDirectories {

    private KnownDirectories() {}

    /**
     * Stores them.
     *
     * @param engine the new disk
     * @param directories the directory of each member
     */
    public static void store(StorageEngine engine, Map<String, DirectoryId> directories) {
        Map<String, Entry> entries = new TreeMap<>();
        directories.forEach((id, directory) -> entries.put(id, Entry.of(List.of(directory), new TreeMap<>())));
        byte[] table = DirectoryTableCodec.encode(DirectoryTable.of(entries));
        engine.write(MetaKey.DIRECTORIES.put(table), Durability.SYNC, failure -> {});
    }
}
