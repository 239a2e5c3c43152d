package io.dynamo.json;

import io.dynamo.api.Codec;
import io.dynamo.api.Dynamo;
import io.dynamo.api.DynamoConfig;
import io.dynamo.testkit.SimulatedCluster;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Stores values in every way, and reports for each whether it is kept or refused. A value is passed in a holder: a
 * record with a single {@link Whole} component, which gives the value its declared type.
 *
 * <p>{@code -Dcorpus.messages=true} prints the reason for each value that is not kept. {@code .ci/classes} compiles this
 * class and {@link DeepComparison} without the test libraries.
 */
final class Corpus {
    private enum Way {
        CODEC,
        PUT,
        UPDATE
    }

    /** The verdicts in capitals are bugs. */
    private record Outcome(String verdict, String reason) {
        static final Outcome KEPT = new Outcome("kept", "");
    }

    private final Map<String, Supplier<Record>> holders = new LinkedHashMap<>();

    void add(String name, Supplier<Record> holder) {
        if (holders.put(name, holder) != null) {
            throw new IllegalArgumentException("two values are called " + name);
        }
    }

    /** Returns the value after a change, for classes that cannot be filled in one expression. */
    static <T> T with(T value, Consumer<T> change) {
        change.accept(value);
        return value;
    }

    /** Returns one line per value, which names the ways only if their verdicts differ. */
    String report() {
        StringJoiner lines = new StringJoiner("\n");
        Dynamo dynamo = SimulatedCluster.start(1, 1, DynamoConfig.empty().with("storage.engine", "memory"))
                .open("a");
        holders.forEach((name, holder) -> lines.add(name + ": " + verdict(dynamo, name, holder)));
        return lines.toString();
    }

    private static String verdict(Dynamo dynamo, String name, Supplier<Record> holder) {
        Map<String, String> verdicts = new LinkedHashMap<>();
        for (Way way : Way.values()) {
            String label = way.name().toLowerCase(Locale.ROOT);
            Outcome outcome = store(dynamo, way, name + " " + label, holder.get());
            verdicts.put(label, outcome.verdict());
            if (Boolean.getBoolean("corpus.messages") && !outcome.equals(Outcome.KEPT)) {
                System.err.printf("%s (%s): %s: %s%n", name, label, outcome.verdict(), outcome.reason());
            }
        }
        if (Set.copyOf(verdicts.values()).size() == 1) {
            return verdicts.values().iterator().next();
        }
        return verdicts.entrySet().stream()
                .map(entry -> entry.getValue() + " by " + entry.getKey())
                .collect(Collectors.joining(", "));
    }

    /** Only a write may refuse a value. An exception from the read means that unreadable data was stored. */
    private static Outcome store(Dynamo dynamo, Way way, String key, Record holder) {
        Object copy;
        try {
            Supplier<Object> read;
            try {
                read = way == Way.CODEC ? encode(holder) : write(dynamo, way, key, holder);
            } catch (IllegalArgumentException e) {
                return new Outcome("refused", e.getMessage());
            }
            copy = read.get();
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            return new Outcome("THROWN", e.toString());
        }
        return DeepComparison.difference(valueOf(holder), copy)
                .map(difference -> new Outcome("CHANGED", difference))
                .orElse(Outcome.KEPT);
    }

    /** Encodes the bare value, unless its type has arguments, which only the holder can declare. */
    private static Supplier<Object> encode(Record holder) {
        return component(holder).getGenericType() instanceof Class<?> type
                ? encode(type, valueOf(holder), UnaryOperator.identity())
                : encode(holder.getClass(), holder, copy -> valueOf((Record) copy));
    }

    private static <T> Supplier<Object> encode(Class<T> type, Object value, UnaryOperator<Object> unwrap) {
        Codec<T> codec = Json.codec(type);
        byte[] bytes = codec.encode(type.cast(value));
        return () -> unwrap.apply(codec.decode(bytes));
    }

    private static Supplier<Object> write(Dynamo dynamo, Way way, String key, Record holder) {
        Records<Record> records = Records.open(dynamo, "corpus", emptied(holder));
        if (way == Way.PUT) {
            records.put(key, holder);
        } else {
            records.update(key, old -> holder);
        }
        return () -> valueOf(records.get(key).orElseThrow());
    }

    private static RecordComponent component(Record holder) {
        return holder.getClass().getRecordComponents()[0];
    }

    private static Object valueOf(Record holder) {
        try {
            return component(holder).getAccessor().invoke(holder);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private static Record emptied(Record holder) {
        try {
            Constructor<? extends Record> constructor =
                    holder.getClass().getDeclaredConstructor(component(holder).getType());
            return constructor.newInstance((Object) null);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }
}
