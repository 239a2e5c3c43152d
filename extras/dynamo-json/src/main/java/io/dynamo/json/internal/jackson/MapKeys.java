package io.dynamo.json.internal.jackson;

import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/** Recognizes a map key that another program has spelled differently: an instant with an offset, or a UUID in capitals. */
public final class MapKeys {
    private MapKeys() {}

    /** Returns the name under which a stored key would be written; the stored one if it is unreadable. */
    public static String normalize(JsonMapper mapper, JavaType key, String name) {
        // An unknown constant that is read as another one is no spelling of that one.
        if (key.isTypeOrSuperTypeOf(String.class) || key.isTypeOrSubTypeOf(Enum.class)) {
            return name;
        }
        JavaType map = mapper.getTypeFactory().constructMapType(Map.class, key, mapper.constructType(String.class));
        try {
            Object read = mapper.readValue("{" + Jackson.quote(name) + ":\"\"}", map);
            return Jackson.tree(mapper, map, read).propertyNames().iterator().next();
        } catch (JacksonException unreadable) {
            return name;
        }
    }
}
