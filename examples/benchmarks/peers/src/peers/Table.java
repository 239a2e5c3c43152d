package peers;

import java.util.Base64;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The blocking operations that a load runs, from many threads.
 *
 * @param read returns whether the key was found
 * @param create writes a key for the first time
 */
record Table(Predicate<String> read, BiConsumer<String, byte[]> write, BiConsumer<String, byte[]> create) {
    /** The fields of a record. It is created with all of them, and a write sets one. */
    static final List<String> FIELDS =
            IntStream.range(0, 10).mapToObj(i -> "/field" + i).toList();

    Table(Predicate<String> read, BiConsumer<String, byte[]> write) {
        this(read, write, write);
    }

    static String anyField() {
        return FIELDS.get(ThreadLocalRandom.current().nextInt(FIELDS.size()));
    }

    static String text(byte[] value) {
        return Base64.getEncoder().encodeToString(value);
    }

    static String textOfSameSize(byte[] value) {
        return text(value).substring(0, value.length);
    }
}
