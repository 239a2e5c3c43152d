package io.dynamo.internal;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Encodes a {@link Question} and its answer by their declared types. Each record begins with a hash of its form, so that
 * another version of it is refused and not misread. Only the types that the declaration names are ever created.
 */
public final class QuestionCodec {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Form(RecordComponent[] components, Class<?>[] types, int hash) {}

    private static final ClassValue<Form> FORMS = new ClassValue<>() {
        @Override
        protected Form computeValue(Class<?> type) {
            RecordComponent[] all = type.getRecordComponents();
            return new Form(
                    all,
                    Stream.of(all).map(RecordComponent::getType).toArray(Class<?>[]::new),
                    Stream.of(all)
                            .map(one -> one.getGenericType().getTypeName() + one.getName())
                            .toList()
                            .hashCode());
        }
    };

    private QuestionCodec() {}

    public static byte[] encode(Object value, Type type) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(new DataOutputStream(bytes), value, type);
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot encode " + type.getTypeName(), e);
        }
        return bytes.toByteArray();
    }

    /** Throws an {@link IllegalArgumentException} if the bytes are not of this type. */
    static Object decode(byte[] bytes, Type type) {
        try {
            return read(ByteBuffer.wrap(bytes), type, type == Question.class ? Question.ELEMENTS_MAX : bytes.length);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(e.getTargetException().getMessage(), e);
        } catch (RuntimeException | ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "the dashboard and the node do not understand each other: use the same version for both (" + e
                            + ")",
                    e);
        }
    }

    private static void write(DataOutputStream out, Object value, Type type)
            throws IOException, ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            List<?> elements =
                    value instanceof Optional<?> optional ? optional.stream().toList() : (List<?>) value;
            out.writeInt(elements.size());
            for (Object element : elements) {
                write(out, element, generic.getActualTypeArguments()[0]);
            }
        } else if (value instanceof byte[] bytes) {
            out.writeInt(bytes.length);
            out.write(bytes);
        } else if (value instanceof Record) {
            if (type != value.getClass()) {
                write(out, value.getClass().getSimpleName(), String.class);
            }
            Form form = FORMS.get(value.getClass());
            out.writeInt(form.hash());
            for (RecordComponent component : form.components()) {
                write(out, component.getAccessor().invoke(value), component.getGenericType());
            }
        } else {
            String text = value instanceof Enum<?> constant ? constant.name() : value.toString();
            write(out, text.getBytes(StandardCharsets.UTF_8), byte[].class);
        }
    }

    private static Object read(ByteBuffer in, Type type, int elementsMax) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            List<Object> elements = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                if (left > elementsMax) {
                    throw new IllegalArgumentException("a list of " + left + " elements; allowed: " + elementsMax);
                }
                elements.add(read(in, generic.getActualTypeArguments()[0], elementsMax));
            }
            return generic.getRawType() == Optional.class ? elements.stream().findFirst() : List.copyOf(elements);
        }
        Class<?> declared = (Class<?>) type;
        if (declared.isRecord()) {
            return readRecord(in, declared, elementsMax);
        }
        int length = in.getInt();
        Objects.checkFromIndexSize(0, length, in.remaining());
        byte[] bytes = new byte[length];
        in.get(bytes);
        if (declared == byte[].class) {
            return bytes;
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        return declared.isInterface()
                ? readRecord(in, named(text, declared.getPermittedSubclasses(), Class::getSimpleName), elementsMax)
                : parse(text, declared);
    }

    private static Object readRecord(ByteBuffer in, Class<?> type, int elementsMax)
            throws ReflectiveOperationException {
        Form form = FORMS.get(type);
        if (in.getInt() != form.hash()) {
            throw new IllegalArgumentException(type.getSimpleName() + " has other fields");
        }
        Object[] values = new Object[form.types().length];
        for (int i = 0; i < values.length; i++) {
            values[i] = read(in, form.components()[i].getGenericType(), elementsMax);
        }
        return type.getConstructor(form.types()).newInstance(values);
    }

    private static Object parse(String text, Class<?> type) {
        return switch (type.getSimpleName()) {
            case "String" -> text;
            case "boolean" -> Boolean.valueOf(text);
            case "int" -> Integer.valueOf(text);
            case "long" -> Long.valueOf(text);
            case "double" -> Double.valueOf(text);
            case "Instant" -> Instant.parse(text);
            case "Duration" -> Duration.parse(text);
            default -> named(text, type.getEnumConstants(), constant -> ((Enum<?>) constant).name());
        };
    }

    private static <T> T named(String name, T[] choices, Function<T, String> nameOf) {
        return Stream.of(choices)
                .filter(choice -> nameOf.apply(choice).equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(name + " is unknown"));
    }
}
