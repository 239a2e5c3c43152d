package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.json.FieldType.Counter;
import io.dynamo.json.FieldType.ListOf;
import io.dynamo.json.FieldType.ListWithIds;
import io.dynamo.json.FieldType.MapOf;
import io.dynamo.json.FieldType.Nested;
import io.dynamo.json.FieldType.OptionalOf;
import io.dynamo.json.FieldType.Plain;
import io.dynamo.json.FieldType.SetOf;
import io.dynamo.json.internal.jackson.Jackson;
import io.dynamo.json.internal.mapping.MappingAccess;
import io.dynamo.testsupport.Tier;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import tools.jackson.databind.JsonNode;

/** Generates field types, and compiles a record class for each. All their constructors reject null. */
final class RecordClasses {
    private static final Map<String, String> BOXED = Map.of(
            "int",
            "Integer",
            "long",
            "Long",
            "short",
            "Short",
            "byte",
            "Byte",
            "char",
            "Character",
            "float",
            "Float",
            "double",
            "Double",
            "boolean",
            "Boolean");
    private static final List<String> LISTS = List.of("List", "Deque", "Queue", "Collection");
    private static final List<Plain> PLAIN = List.of(
            new Plain("String", n -> "text " + n),
            new Plain("int", n -> n + 1),
            new Plain("long", n -> n + (1L << 40)),
            new Plain("short", n -> (short) (n + 1)),
            new Plain("byte", n -> (byte) (n % 100 + 1)),
            new Plain("char", n -> (char) ('a' + n)),
            new Plain("float", n -> n + 0.5f),
            new Plain("double", n -> n + 0.25),
            new Plain("boolean", n -> n % 2 == 0),
            new Plain("java.math.BigInteger", n -> BigInteger.TEN.pow(20).add(BigInteger.valueOf(n))),
            new Plain("java.math.BigDecimal", n -> BigDecimal.valueOf(10L * n + 1, 2)),
            new Plain("UUID", n -> new UUID(1, n)),
            new Plain("java.net.URI", n -> URI.create("urn:item:" + n)),
            new Plain("java.net.URL", n -> "file:/" + n),
            new Plain("Locale", oneOf(Locale.ROOT, Locale.GERMANY, Locale.JAPAN, Locale.UK)),
            new Plain("Currency", oneOf("EUR", "USD", "JPY", "CHF")),
            new Plain("TimeZone", n -> TimeZone.getTimeZone(ZoneOffset.ofTotalSeconds(60 * (n % 600 + 1)))),
            new Plain("java.nio.charset.Charset", oneOf("UTF-8", "UTF-16", "US-ASCII", "ISO-8859-1")),
            new Plain("Date", n -> new Date(n)),
            new Plain("OptionalInt", OptionalInt::of),
            new Plain("OptionalLong", OptionalLong::of),
            new Plain("OptionalDouble", n -> OptionalDouble.of(n + 0.5)),
            new Plain("java.time.Month", n -> Month.of(n % 12 + 1)),
            new Plain("java.time.Instant", Instant::ofEpochSecond),
            new Plain("java.time.LocalDate", LocalDate::ofEpochDay),
            new Plain("java.time.Duration", Duration::ofSeconds),
            new Plain("Level", n -> "L" + n % 8),
            new Plain("byte[]", n -> new byte[] {(byte) n, 1}),
            new Plain("String[]", n -> List.of("first", "text " + n)),
            new Plain("Money", n -> Map.of("cents", n, "notes", List.of("note " + n))));
    private static final String SHARED = """
            import io.dynamo.json.*;
            import java.util.*;
            enum Level { L0, L1, L2, L3, L4, L5, L6, L7 }
            @Whole record Money(long cents, List<String> notes) {}
            """;

    private final Map<String, String> namesByFields = new LinkedHashMap<>();

    /** A record class whose field {@code content} has a generated type. */
    record Compiled(Nested type, String declaration, Class<? extends Record> javaClass) {
        Record fromJson(JsonNode json) {
            return Jackson.MAPPER.readValue(Jackson.text(json), javaClass);
        }

        @Override
        public String toString() {
            return declaration;
        }
    }

    private RecordClasses() {}

    /**
     * Returns every way to nest up to three containers, around a plain type and around a sum. The plain types take
     * turns at depths two and three, since they are all stored alike.
     */
    static List<FieldType> allTypes() {
        List<FieldType> all = new ArrayList<>(List.of(new Counter("int")));
        for (Plain plain : PLAIN) {
            all.add(plain);
            all.addAll(containersOf(plain, all.size()));
        }
        for (int nesting = 0; nesting < 6 * 6 * 7; nesting++) {
            FieldType type = PLAIN.get(nesting % PLAIN.size());
            for (int choice : new int[] {nesting % 6, nesting / 6 % 6, nesting / 36}) {
                List<FieldType> containers = containersOf(type, nesting);
                type = choice < containers.size() ? containers.get(choice) : type;
            }
            all.add(type);
        }
        List<FieldType> sums = List.of(new Counter("long"));
        for (int depth = 0; depth <= 3; depth++) {
            all.addAll(sums);
            sums = sums.stream()
                    .flatMap(type -> containersOf(type, 0).stream())
                    .filter(type -> !(type instanceof SetOf || type instanceof ListOf))
                    .toList();
        }
        return all.stream().distinct().filter(type -> !hasIgnoredId(type)).toList();
    }

    /**
     * Returns all types at night, and otherwise every eleventh. The types come in groups of six or seven, so that sample
     * still has each container at each depth.
     */
    static List<FieldType> typesOfTier() {
        List<FieldType> all = allTypes();
        return IntStream.range(0, all.size())
                .filter(index -> index % Tier.size(11, 1) == 0)
                .mapToObj(all::get)
                .toList();
    }

    /** Returns whether a list with ids lies within an indivisible element, which {@code Records.open} refuses. */
    private static boolean hasIgnoredId(FieldType type) {
        return type.toString().matches(".*(SetOf|ListOf)\\[.*ListWithIds\\[.*");
    }

    private static List<FieldType> containersOf(FieldType type, int variant) {
        List<FieldType> all = new ArrayList<>(List.of(
                new Nested(type),
                new MapOf(type),
                new SetOf(type),
                new ListOf(LISTS.get(variant % LISTS.size()), type),
                new ListWithIds(type)));
        if (!(type instanceof OptionalOf) && !type.isSum()) {
            all.add(new OptionalOf(type));
        }
        return all;
    }

    static List<Compiled> compile(List<FieldType> types, Path directory) throws IOException, ClassNotFoundException {
        RecordClasses classes = new RecordClasses();
        List<String> names =
                types.stream().map(type -> classes.declare("", type)).toList();
        StringBuilder source = new StringBuilder(SHARED);
        classes.namesByFields.forEach((fields, name) -> source.append("record " + name + "(" + fields + ") { " + name
                + " { Objects.requireNonNull(label); Objects.requireNonNull(content); } }\n"));
        Path file = Files.writeString(directory.resolve("Generated.java"), source);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", file.toString()))
                .isZero();

        var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, RecordClasses.class.getClassLoader());
        List<Compiled> compiled = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            String declaration = types.get(i).toString().replaceAll("\\w+=|, sample[^]]*", "");
            compiled.add(new Compiled(
                    new Nested(types.get(i)),
                    declaration,
                    loader.loadClass(names.get(i)).asSubclass(Record.class)));
        }
        return compiled;
    }

    /** Returns the name of a record with a label and a content after the given fields. */
    String declare(String first, FieldType content) {
        String fields =
                first + "String label, " + (content.isSum() ? "@Sum " : "") + content.declare(this) + " content";
        return namesByFields.computeIfAbsent(fields, same -> "R" + namesByFields.size());
    }

    String boxed(FieldType type) {
        String java = type.declare(this);
        return BOXED.getOrDefault(java, java);
    }

    /** Goes through text, so that equal numbers have nodes of the same class. */
    static JsonNode toJson(Object value) {
        return MappingAccess.parse(Jackson.text(Jackson.MAPPER.valueToTree(value)));
    }

    private static IntFunction<Object> oneOf(Object... values) {
        return number -> values[number % values.length];
    }
}
