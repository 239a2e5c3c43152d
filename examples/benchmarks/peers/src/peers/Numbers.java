package peers;

import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;

/**
 * The blocking operations on a table of numbers that has listeners.
 *
 * @param listen adds a listener to one key, until the process ends
 */
record Numbers(ToLongFunction<String> get, ObjLongConsumer<String> put, BiConsumer<String, LongConsumer> listen) {}
