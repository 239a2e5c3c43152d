package io.dynamo.json.internal.mapping;

import io.dynamo.json.internal.mapping.DataFlow.Origin;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks what a record's constructor and accessor make of an indexed component (ADR 0079). An index knows only stored
 * values, which another writer may have stored without this constructor. So the component must read as its stored value,
 * apart from what {@link io.dynamo.spi.internal.IndexTerms} ignores, or as a constant.
 *
 * <p>It follows the {@link DataFlow} in the bytecode, also into static methods, and so runs none of the application's code.
 */
final class Normalization implements DataFlow.Rules {
    private static final int DEPTH_MAX = 5;

    /** The methods of the JDK whose result has the terms of their first operand, or some of them. */
    private static final Pattern KEEPS_FIRST = Pattern.compile(
            "String\\.(trim|strip(Leading|Trailing)?|to(Lower|Upper)Case|intern)|Objects\\.requireNonNull"
                    + "|(Optional|Stream)\\.(filter|get|orElseThrow|sorted|distinct)|Iterator\\.next");

    /** Those whose result has the terms of all their operands. A lambda stands for its result. */
    private static final Pattern KEEPS_ALL = Pattern.compile(
            "Objects\\.requireNonNullElse(Get)?|(Optional|Stream)\\.(empty|of|ofNullable|orElse(Get)?|map|collect|toList)"
                    + "|(\\w*Set|Collection)\\.(<init>|of|copyOf|noneOf|stream|iterator)"
                    + "|Collections\\.(empty|unmodifiable)\\w*Set|Collectors\\.to(\\w*Set|Collection)");

    private static final Map<String, Object> JDK_CONSTANTS = Map.of("TRUE", true, "FALSE", false, "ZERO", 0, "ONE", 1);

    private final RecordComponent component;
    private final Class<?> valueType;
    private final ClassDesc owner;
    private final Set<Object> constants = new HashSet<>();
    private int depth;
    private int lambdaDepth;

    private Normalization(RecordComponent component, Class<?> valueType) {
        this.component = component;
        this.valueType = valueType;
        this.owner = describe(component.getDeclaringRecord());
    }

    private static ClassDesc describe(Class<?> type) {
        return ClassDesc.ofDescriptor(type.descriptorString());
    }

    /**
     * Returns the constants that a component may read as.
     *
     * @param valueType the boxed type of the component or of its elements
     * @throws IllegalArgumentException if it may read as anything else that differs from its stored value
     */
    static Set<Object> findConstants(RecordComponent component, Class<?> valueType) {
        Normalization check = new Normalization(component, valueType);
        List<RecordComponent> all = List.of(component.getDeclaringRecord().getRecordComponents());
        List<Origin> operands = new ArrayList<>(List.of(Origin.other("this")));
        all.forEach(each ->
                operands.add(each.getName().equals(component.getName()) ? Origin.INPUT : Origin.other(each.getName())));
        MethodTypeDesc constructor = MethodTypeDesc.of(
                ConstantDescs.CD_void,
                all.stream().map(each -> describe(each.getType())).toList());
        var _ = check.follow(check.owner, ConstantDescs.INIT_NAME, constructor, operands)
                .orElseThrow(() -> check.refusal("a class file that its loader does not offer"));
        check.follow(
                        check.owner,
                        component.getName(),
                        MethodTypeDesc.of(describe(component.getType())),
                        operands.subList(0, 1))
                .ifPresent(check::accept);
        return check.constants;
    }

    /** Returns the origin of a method's result; empty if its code is out of reach. */
    private Optional<Origin> follow(ClassDesc type, String name, MethodTypeDesc descriptor, List<Origin> operands) {
        Map<Integer, Origin> parameters = new HashMap<>();
        int receivers = operands.size() - descriptor.parameterCount();
        for (int i = 0, slot = 0; i < operands.size(); i++) {
            parameters.put(slot, operands.get(i));
            slot += i < receivers
                    ? 1
                    : TypeKind.from(descriptor.parameterType(i - receivers)).slotSize();
        }
        depth++;
        Optional<Origin> result = (depth > DEPTH_MAX ? Optional.<CodeModel>empty() : readCode(type, name, descriptor))
                .map(code -> DataFlow.ofResult(code, parameters, this));
        depth--;
        return result;
    }

    private Optional<CodeModel> readCode(ClassDesc type, String name, MethodTypeDesc descriptor) {
        String file = "/" + type.descriptorString().substring(1).replace(";", ".class");
        try (InputStream in = component.getDeclaringRecord().getResourceAsStream(file)) {
            return in == null
                    ? Optional.empty()
                    : ClassFile.of().parse(in.readAllBytes()).methods().stream()
                            .filter(method -> method.methodName().equalsString(name)
                                    && method.methodTypeSymbol().equals(descriptor))
                            .findFirst()
                            .flatMap(MethodModel::code);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets a value become the component, or an element of it. */
    private void accept(Origin value) {
        if (value.other() != null) {
            throw refusal(value.other());
        }
        for (Object constant : value.constants()) {
            // Bytecode has booleans and chars only as ints. Nulls and classes are no values.
            switch (constant) {
                case Integer number when valueType == Boolean.class -> constants.add(number != 0);
                case Integer number when valueType == Character.class -> constants.add((char) number.intValue());
                case Number _, String _, Boolean _, Enum<?> _ -> constants.add(constant);
                default -> {}
            }
        }
    }

    @Override
    public Origin call(InvokeInstruction call, List<Origin> operands) {
        return call(
                call.owner().asSymbol(),
                call.name().stringValue(),
                call.typeSymbol(),
                call.opcode() == Opcode.INVOKESTATIC,
                operands);
    }

    private Origin call(
            ClassDesc type, String name, MethodTypeDesc descriptor, boolean isStatic, List<Origin> operands) {
        String method = type.displayName() + "." + name;
        Origin all = operands.stream().reduce(Origin.NONE, Origin::or);
        Origin computed = Origin.other(method).or(all);
        boolean isSet = Set.class.isAssignableFrom(component.getType());
        if (!type.isArray() && !type.packageName().startsWith("java.")) {
            Optional<Origin> followed =
                    isStatic && all.isInput() ? follow(type, name, descriptor, operands) : Optional.empty();
            if (followed.isEmpty()
                    && isSet
                    && all.isInput()
                    && descriptor.parameterList().stream()
                            .anyMatch(each -> each.displayName().matches("\\w*Set|Collection"))) {
                throw refusal(method); // It may add an element.
            }
            return followed.orElse(computed);
        } else if (isSet
                && name.startsWith("add")
                && (operands.getFirst().isInput() || operands.getFirst().other() == null)) {
            // What a lambda receives is only assumed to be the input.
            accept(lambdaDepth > 0 ? computed : all);
        }
        if (KEEPS_FIRST.matcher(method).matches() || isBoxing(type, name, descriptor)) {
            return operands.getFirst();
        }
        return KEEPS_ALL.matcher(method).matches() ? all : computed;
    }

    private boolean isBoxing(ClassDesc type, String name, MethodTypeDesc descriptor) {
        ClassDesc primitive = describe(MethodType.methodType(valueType).unwrap().returnType());
        return type.equals(describe(valueType))
                && primitive.isPrimitive()
                && (name.equals(primitive.displayName() + "Value")
                        || (name.equals("valueOf") && descriptor.parameterList().equals(List.of(primitive))));
    }

    @Override
    public Origin callDynamic(InvokeDynamicInstruction call, List<Origin> captured) {
        if (!call.bootstrapMethod().methodName().equals("metafactory")
                || !(call.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc body)) {
            return Origin.other("an expression");
        }
        MethodTypeDesc descriptor = MethodTypeDesc.ofDescriptor(body.lookupDescriptor());
        List<Origin> operands = new ArrayList<>(captured);
        while (operands.size() < body.invocationType().parameterCount()) {
            operands.add(Origin.INPUT);
        }
        boolean isStatic = body.kind() == DirectMethodHandleDesc.Kind.STATIC;
        lambdaDepth++;
        // A lambda without parameters, such as a supplier of a default, gets no input, but may still return a constant.
        Origin result = (isStatic && body.owner().equals(owner)
                        ? follow(owner, body.methodName(), descriptor, operands)
                        : Optional.<Origin>empty())
                .orElseGet(() -> call(body.owner(), body.methodName(), descriptor, isStatic, operands));
        lambdaDepth--;
        return result;
    }

    private boolean isComponent(FieldInstruction field) {
        return field.owner().asSymbol().equals(owner) && field.name().equalsString(component.getName());
    }

    @Override
    public Origin read(FieldInstruction field) {
        String name = field.name().stringValue();
        if (isComponent(field)) {
            return Origin.INPUT;
        } else if (!field.owner().asSymbol().equals(describe(valueType))) {
            return Origin.other(name);
        }
        Object constant = valueType.isEnum()
                ? Stream.of(valueType.getEnumConstants())
                        .filter(each -> ((Enum<?>) each).name().equals(name))
                        .findFirst()
                        .orElse(null)
                : JDK_CONSTANTS.get(name);
        return constant == null ? Origin.other(name) : Origin.constant(constant);
    }

    @Override
    public void write(FieldInstruction field, Origin value) {
        if (isComponent(field)) {
            accept(value);
        }
    }

    private IllegalArgumentException refusal(String cause) {
        return new IllegalArgumentException(component.getDeclaringRecord().getSimpleName() + "." + component.getName()
                + " is @Indexed, but its constructor or accessor computes it with " + cause
                + ", so find could miss a record that was stored without that; allowed: checks, constants, and changes of"
                + " case or of surrounding white space. Compute the value before you call the constructor");
    }
}
