package io.dynamo.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.spi.Durability;
import io.dynamo.spi.KeySpace;
import io.dynamo.spi.StorageEngine;
import io.dynamo.spi.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A reference model of a storage engine, with one sorted map per key space. A test applies the same random batches to
 * the model and to a real engine, and compares the two. Keys are short, so that batches often touch the same keys.
 */
final class StorageModel {

    private static final byte[] ALPHABET = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff};

    private final Random random;
    private final Map<KeySpace, NavigableMap<byte[], byte[]>> maps = new EnumMap<>(KeySpace.class);

    StorageModel(long seed) {
        random = new Random(seed);
        for (KeySpace space : KeySpace.values()) {
            maps.put(space, new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    /** Creates a random batch and applies it to the model. */
    WriteBatch applyRandomBatch() {
        WriteBatch batch = new WriteBatch();
        for (int i = random.nextInt(5); i > 0; i--) {
            KeySpace space = randomSpace();
            NavigableMap<byte[], byte[]> map = map(space);
            byte[] key = randomKey();
            switch (random.nextInt(6)) {
                case 0 -> {
                    batch.delete(space, key);
                    map.remove(key);
                }
                case 1 -> {
                    byte[] to = randomKey();
                    batch.deleteRange(space, key, to);
                    range(space, key, to).clear();
                }
                default -> {
                    byte[] value = new byte[random.nextInt(4) == 0 ? 0 : random.nextInt(40)];
                    random.nextBytes(value);
                    batch.put(space, key, value);
                    map.put(key, value);
                }
            }
        }
        return batch;
    }

    Durability randomDurability() {
        return random.nextInt(10) == 0 ? Durability.SYNC : Durability.BUFFERED;
    }

    /** Asserts that the engine agrees with the model on a random key, a random range and, occasionally, all data. */
    void assertAgreesWith(StorageEngine engine, String when) {
        KeySpace space = randomSpace();
        byte[] key = randomKey();
        assertThat(StorageEngineFixture.hex(engine.get(space, key)))
                .as("%s: get %s %s", when, space, StorageEngineFixture.hex(key))
                .isEqualTo(StorageEngineFixture.hex(map(space).get(key)));
        byte[] to = random.nextInt(4) == 0 ? null : randomKey();
        assertThat(read(engine, space, key, to))
                .as("%s: scan %s", when, space)
                .isEqualTo(formatEntries(range(space, key, to)));
        if (random.nextInt(20) == 0) {
            for (KeySpace each : KeySpace.values()) {
                assertThat(read(engine, each, new byte[0], null))
                        .as("%s: all of %s", when, each)
                        .isEqualTo(formatEntries(map(each)));
            }
        }
    }

    private static List<String> read(StorageEngine engine, KeySpace space, byte[] from, byte @Nullable [] to) {
        List<String> seen = new ArrayList<>();
        try (StorageEngine.Scan scan = engine.scan(space, from, to)) {
            while (scan.hasNext()) {
                Map.Entry<byte[], byte[]> entry = scan.next();
                seen.add(StorageEngineFixture.hex(entry.getKey()) + "=" + StorageEngineFixture.hex(entry.getValue()));
            }
        }
        return seen;
    }

    private static List<String> formatEntries(Map<byte[], byte[]> entries) {
        List<String> texts = new ArrayList<>();
        entries.forEach(
                (key, value) -> texts.add(StorageEngineFixture.hex(key) + "=" + StorageEngineFixture.hex(value)));
        return texts;
    }

    private Map<byte[], byte[]> range(KeySpace space, byte[] from, byte @Nullable [] to) {
        if (to == null) {
            return map(space).tailMap(from, true);
        }
        return Arrays.compareUnsigned(from, to) >= 0
                ? new TreeMap<>()
                : map(space).subMap(from, true, to, false);
    }

    private NavigableMap<byte[], byte[]> map(KeySpace space) {
        return maps.get(space);
    }

    private KeySpace randomSpace() {
        return KeySpace.values()[random.nextInt(KeySpace.values().length)];
    }

    private byte[] randomKey() {
        byte[] key = new byte[random.nextInt(3)];
        for (int i = 0; i < key.length; i++) {
            key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return key;
    }
}
