package io.dynamo.testsupport;

import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Calls public methods with null in place of each argument in turn, as a caller without a null checker may.
 */
public final class NullArguments {

    // Their contracts come from the JDK.
    private static final Set<String> OF_THE_JDK = Set.of("equals", "compareTo");

    private NullArguments() {}

    /**
     * Calls all public methods of a type: the static ones, or those of an object.
     *
     * @param on the object; null for static methods
     * @param samples an argument for each parameter type
     * @return the calls that were not rejected with the parameter's name
     */
    public static List<String> notRefused(Class<?> type, @Nullable Object on, Map<Class<?>, Object> samples) {
        List<String> wrong = new ArrayList<>();
        int calls = 0;
        for (Method method : type.getMethods()) {
            boolean isWanted = Modifier.isStatic(method.getModifiers()) == (on == null)
                    && method.getDeclaringClass() != Object.class
                    && !method.isBridge()
                    && !OF_THE_JDK.contains(method.getName());
            for (int i = 0; isWanted && i < method.getParameterCount(); i++) {
                if (!method.getParameterTypes()[i].isPrimitive()
                        && !method.getAnnotatedParameterTypes()[i].isAnnotationPresent(Nullable.class)) {
                    calls++;
                    String answer = call(method, on, i, samples);
                    if (!answer.isEmpty()) {
                        wrong.add(type.getSimpleName() + "." + method.getName() + ", argument " + (i + 1) + ": "
                                + answer);
                    }
                }
            }
        }
        return calls == 0 ? List.of(type + " has no such method") : wrong;
    }

    private static String call(Method method, @Nullable Object on, int missing, Map<Class<?>, Object> samples) {
        Parameter[] parameters = method.getParameters();
        Object[] arguments = new Object[parameters.length];
        for (int i = 0; i < arguments.length; i++) {
            Class<?> type = parameters[i].getType();
            arguments[i] = i == missing
                    ? null
                    : type.isArray() && !type.getComponentType().isPrimitive()
                            ? Array.newInstance(type.getComponentType(), 0)
                            : samples.get(type);
            if (i != missing && arguments[i] == null) {
                return "no sample of " + type;
            }
        }
        try {
            method.setAccessible(true);
            return "returned " + method.invoke(on, arguments);
        } catch (InvocationTargetException e) {
            return e.getCause() instanceof NullPointerException refusal && names(refusal, parameters[missing])
                    ? ""
                    : "threw " + e.getCause();
        } catch (IllegalAccessException e) {
            return e.toString();
        }
    }

    private static boolean names(NullPointerException refusal, Parameter parameter) {
        String message = String.valueOf(refusal.getMessage());
        return parameter.isNamePresent()
                ? message.equals(parameter.getName())
                : !message.equals("null") && message.matches("[a-z]\\w*");
    }
}
