package io.dynamo.spring;

import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputFilter.Status;
import java.io.ObjectInputStream;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ConfigurableObjectInputStream;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.core.serializer.support.DeserializingConverter;
import org.springframework.core.serializer.support.SerializingConverter;

/** Converts the attributes of sessions to text and back. */
record AttributeCodec(ConversionService conversion) {
    private static final TypeDescriptor OBJECT = TypeDescriptor.valueOf(Object.class);
    private static final TypeDescriptor BYTES = TypeDescriptor.valueOf(byte[].class);

    /** What a form login and flash attributes need, and the JDK's values and collections. */
    private static final String ALWAYS_ALLOWED = "maxdepth=50;maxarray=1000000;"
            + "java.lang.*;java.math.*;java.time.*;java.util.*;java.util.concurrent.*;java.util.concurrent.atomic.*;java.net.URI;"
            + "org.springframework.security.**;org.springframework.util.*;org.springframework.web.servlet.FlashMap";

    /**
     * Returns the codec for JDK serialization. Anybody who may write to the store chooses the bytes, so it refuses all
     * classes that are not allowed.
     *
     * @param allowed patterns of {@link ObjectInputFilter.Config#createFilter}, separated by semicolons
     */
    static AttributeCodec serializing(@Nullable ClassLoader classes, String allowed) {
        ObjectInputFilter filter = ObjectInputFilter.merge(
                explained(ObjectInputFilter.Config.createFilter(allowed + ";" + ALWAYS_ALLOWED + ";!*")),
                ObjectInputFilter.Config.getSerialFilter());
        GenericConversionService conversion = new GenericConversionService();
        conversion.addConverter(Object.class, byte[].class, new SerializingConverter());
        conversion.addConverter(byte[].class, Object.class, new DeserializingConverter(bytes -> {
            try (ObjectInputStream objects = new ConfigurableObjectInputStream(bytes, classes)) {
                objects.setObjectInputFilter(filter);
                return objects.readObject();
            } catch (ClassNotFoundException e) {
                throw new IOException(e);
            }
        }));
        return new AttributeCodec(conversion);
    }

    /** The stream's own exception names no class, but it keeps that of the filter as its cause. */
    private static ObjectInputFilter explained(ObjectInputFilter filter) {
        return info -> {
            Status status = filter.checkInput(info);
            if (status == Status.REJECTED) {
                throw new IllegalArgumentException("an attribute of a session contains " + info.serialClass()
                        + " at depth " + info.depth()
                        + "; allowed: up to depth 50, the classes in dynamo.http-session.allowed-classes");
            }
            return status;
        };
    }

    /** Also decodes the result, so that a value fails the request that sets it, and not the following ones. */
    String encode(Object value) {
        byte[] bytes = (byte[]) conversion.convert(value, OBJECT, BYTES);
        String text = Base64.getEncoder().encodeToString(Objects.requireNonNull(bytes));
        decode(text);
        return text;
    }

    Object decode(String text) {
        return Objects.requireNonNull(conversion.convert(Base64.getDecoder().decode(text), BYTES, OBJECT));
    }
}
