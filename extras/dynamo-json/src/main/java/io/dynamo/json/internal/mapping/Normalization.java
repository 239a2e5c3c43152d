package io.dynamo.json.internal.mapping;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks what a record's constructor and accessor make of an indexed component (ADR 0079). An index knows only stored
 * values, which another writer may have stored without this constructor. So the component must read as its stored value,
 * apart from what {@link io.dynamo.spi.internal.IndexTerms} ignores, or as a constant.
 *
 * <p>It reads the bytecode, and so runs none of the application's code. Each statement that assigns or returns the
 * component may use only the component itself, constants, and calls that are known to keep its term.
 */
final class Normalization {
    private static final int NO_SLOT = -1;

    private static final Pattern KEEPS_TERM = Pattern.compile(String.join(
            "|",
            "String\\.(trim|strip|stripLeading|stripTrailing|toLowerCase|toUpperCase|intern|isEmpty|isBlank|length)",
            "Objects\\.(requireNonNull|requireNonNullElse|nonNull)",
            "Optional\\.(empty|map|filter)",
            "(Set|HashSet|LinkedHashSet|TreeSet|EnumSet)\\.(<init>|of|copyOf|noneOf|stream|isEmpty)",
            "Collections\\.(emptySet|unmodifiableSet|unmodifiableSortedSet)",
            "Stream\\.(map|filter|sorted|collect)",
            "Collectors\\.(toSet|toUnmodifiableSet|toCollection)",
            "(Byte|Short|Integer|Long)\\.(valueOf|byteValue|shortValue|intValue|longValue)",
            "\\w+Exception\\.<init>"));

    private final RecordComponent component;
    private final Class<?> valueType;
    private final ClassModel model;
    private final Set<String> visited = new HashSet<>();
    private final List<Object> constants = new ArrayList<>();

    private Normalization(RecordComponent component, Class<?> valueType) {
        this.component = component;
        this.valueType = valueType;
        Class<?> owner = component.getDeclaringRecord();
        try (InputStream in = owner.getResourceAsStream("/" + owner.getName().replace('.', '/') + ".class")) {
            if (in == null) {
                throw new IllegalArgumentException(
                        owner.getSimpleName() + "." + component.getName()
                                + " is @Indexed, but its class has no file; allowed: a class that its loader offers as a resource");
            }
            this.model = ClassFile.of().parse(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the constants that a component may read as.
     *
     * @param valueType the boxed type of the component or of its elements
     * @throws IllegalArgumentException if it may read as anything else that differs from its stored value
     */
    static List<Object> findConstants(RecordComponent component, Class<?> valueType) {
        Normalization check = new Normalization(component, valueType);
        List<Class<?>> parameters = new ArrayList<>();
        int slot = 1;
        int componentSlot = NO_SLOT;
        for (RecordComponent each : component.getDeclaringRecord().getRecordComponents()) {
            componentSlot = each.getName().equals(component.getName()) ? slot : componentSlot;
            slot += TypeKind.from(each.getType()).slotSize();
            parameters.add(each.getType());
        }
        String constructor = MethodType.methodType(void.class, parameters).descriptorString();
        check.checkMethod(ConstantDescs.INIT_NAME, constructor, componentSlot);
        check.checkMethod(component.getName(), "()" + component.getType().descriptorString(), NO_SLOT);
        return check.constants;
    }

    /** Checks a method of the record whose local variable {@code slot} holds the value. */
    private void checkMethod(String name, String descriptor, int slot) {
        Optional<CodeModel> code = model.methods().stream()
                .filter(method -> method.methodName().equalsString(name)
                        && method.methodType().equalsString(descriptor))
                .findFirst()
                .flatMap(MethodModel::code);
        if (!visited.add(name + descriptor)) {
            return;
        }
        for (List<Instruction> statement : statements(code.orElseThrow(() -> refusal(name)))) {
            if (statement.stream().anyMatch(each -> isAssignment(each, slot))) {
                statement.forEach(each -> checkInstruction(each, slot));
            } else if (Set.class.isAssignableFrom(component.getType())
                    && statement.stream().anyMatch(each -> readsValue(each, slot))) {
                statement.forEach(this::checkAddsNothing);
            }
        }
    }

    /** Splits code after each instruction that ends a statement, unless a jump leads beyond it. */
    private static List<List<Instruction>> statements(CodeModel code) {
        List<List<Instruction>> statements = new ArrayList<>();
        Set<Label> passed = new HashSet<>();
        Set<Label> targets = new HashSet<>();
        boolean hasEnded = true;
        for (CodeElement element : code) {
            if (element instanceof LabelTarget target) {
                passed.add(target.label());
            } else if (element instanceof Instruction instruction) {
                if (hasEnded && passed.containsAll(targets)) {
                    statements.add(new ArrayList<>());
                }
                statements.getLast().add(instruction);
                switch (instruction) {
                    case BranchInstruction jump -> targets.add(jump.target());
                    case TableSwitchInstruction jump -> targets.add(jump.defaultTarget());
                    case LookupSwitchInstruction jump -> targets.add(jump.defaultTarget());
                    default -> {}
                }
                hasEnded = endsStatement(instruction);
            }
        }
        return statements;
    }

    private static boolean endsStatement(Instruction instruction) {
        return switch (instruction) {
            case StoreInstruction _, IncrementInstruction _, ThrowInstruction _, ReturnInstruction _ -> true;
            case InvokeInstruction call ->
                call.typeSymbol().returnType().equals(ConstantDescs.CD_void)
                        && (!call.name().equalsString(ConstantDescs.INIT_NAME)
                                || call.owner().asInternalName().equals("java/lang/Record"));
            default ->
                Set.of(Opcode.POP, Opcode.POP2, Opcode.PUTFIELD, Opcode.PUTSTATIC)
                        .contains(instruction.opcode());
        };
    }

    private boolean isAssignment(Instruction instruction, int slot) {
        return switch (instruction) {
            case StoreInstruction store -> store.slot() == slot;
            case IncrementInstruction increment -> increment.slot() == slot;
            case FieldInstruction field -> field.opcode() == Opcode.PUTFIELD && isOwn(field);
            case ReturnInstruction result -> result.typeKind() != TypeKind.VOID;
            default -> false;
        };
    }

    private boolean readsValue(Instruction instruction, int slot) {
        return (instruction instanceof LoadInstruction load && load.slot() == slot)
                || (instruction instanceof FieldInstruction field && isOwn(field));
    }

    private boolean isOwn(FieldInstruction field) {
        return field.owner().equals(model.thisClass()) && field.name().equalsString(component.getName());
    }

    private void checkInstruction(Instruction instruction, int slot) {
        switch (instruction) {
            // Slot 0 holds either the value, or the record, whose other fields are refused.
            case LoadInstruction load when load.slot() == slot || load.slot() == 0 -> {}
            case StoreInstruction store when store.slot() == slot -> {}
            case BranchInstruction _, ReturnInstruction _, ThrowInstruction _ -> {}
            case StackInstruction _, TypeCheckInstruction _, NewObjectInstruction _ -> {}
            case FieldInstruction field -> checkField(field);
            case ConstantInstruction constant -> addConstant(constant);
            case InvokeInstruction call ->
                checkCall(
                        call.owner().asSymbol(),
                        call.name().stringValue(),
                        call.typeSymbol(),
                        call.opcode() == Opcode.INVOKESTATIC);
            case InvokeDynamicInstruction lambda
            when lambda.typeSymbol().parameterCount() == 0
                    && lambda.bootstrapArgs().size() > 1
                    && lambda.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc body ->
                checkCall(
                        body.owner(),
                        body.methodName(),
                        MethodTypeDesc.ofDescriptor(body.lookupDescriptor()),
                        body.kind() == DirectMethodHandleDesc.Kind.STATIC);
            case LoadInstruction _ -> throw refusal("another variable");
            default -> throw refusal("an expression");
        }
    }

    private void checkField(FieldInstruction field) {
        String name = field.name().stringValue();
        if (valueType.isEnum()
                && field.opcode() == Opcode.GETSTATIC
                && field.owner().asSymbol().descriptorString().equals(valueType.descriptorString())) {
            constants.add(Stream.of(valueType.getEnumConstants())
                    .filter(constant -> ((Enum<?>) constant).name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> refusal(name)));
        } else if (!isOwn(field) && !field.owner().asInternalName().equals("java/util/Locale")) {
            throw refusal(name);
        }
    }

    private void addConstant(ConstantInstruction instruction) {
        Object constant = instruction.constantValue();
        if (constant instanceof Number && (valueType == Boolean.class || valueType == Character.class)) {
            constants.addAll(
                    valueType == Boolean.class ? List.of(true, false) : List.of((char) ((Number) constant).intValue()));
        } else if (constant instanceof Number || constant instanceof String) {
            constants.add(constant);
        }
    }

    private void checkCall(ClassDesc owner, String name, MethodTypeDesc type, boolean isStatic) {
        String method = owner.displayName() + "." + name;
        if (isStatic
                && type.parameterCount() == 1
                && owner.equals(model.thisClass().asSymbol())) {
            checkMethod(name, type.descriptorString(), /* slot= */ 0);
        } else if (!owner.packageName().startsWith("java.")
                || !KEEPS_TERM.matcher(method).matches()) {
            throw refusal(method);
        }
    }

    /** A statement may check the elements of a set, but neither add one nor let other code do so. */
    private void checkAddsNothing(Instruction instruction) {
        switch (instruction) {
            case InvokeInstruction call
            when call.name().stringValue().startsWith("add")
                    || (passesSet(call.typeSymbol())
                            && !call.owner().asInternalName().matches("(java|kotlin)/.*")) ->
                throw refusal(call.owner().asSymbol().displayName() + "."
                        + call.name().stringValue());
            case InvokeDynamicInstruction lambda
            when passesSet(lambda.typeSymbol()) && !lambda.name().equalsString("makeConcatWithConstants") ->
                throw refusal("a lambda");
            default -> {}
        }
    }

    private static boolean passesSet(MethodTypeDesc type) {
        return type.parameterList().stream().anyMatch(each -> each.displayName().matches("\\w*Set|Collection"));
    }

    private IllegalArgumentException refusal(String cause) {
        return new IllegalArgumentException(component.getDeclaringRecord().getSimpleName() + "." + component.getName()
                + " is @Indexed, but its constructor or accessor computes it with " + cause
                + ", so find could miss a record that was stored without that; allowed: checks, constants, and changes of"
                + " case or of surrounding white space. Compute the value before you call the constructor");
    }
}
