package io.dynamo.json.internal.mapping;

import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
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
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.constant.ConstantDescs;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows one input through the bytecode of a method, along all its branches (an abstract interpretation). It tracks
 * variables and the operand stack, and leaves the meaning of calls and fields to its {@link Rules}.
 */
final class DataFlow {
    private final Rules rules;
    private final CodeModel code;
    private final List<Instruction> instructions = new ArrayList<>();
    private final Map<Label, Integer> labels = new HashMap<>();
    private final Map<Integer, Frame> frames = new HashMap<>();
    private final Deque<Integer> changed = new ArrayDeque<>();
    private Origin result = Origin.NONE;

    /**
     * Where a value may come from.
     *
     * @param isInput whether it may be the input, or refer to it
     * @param other names any further source; null if there is none
     */
    record Origin(
            boolean isInput,
            Set<Object> constants,
            @Nullable String other) {
        static final Origin NONE = new Origin(false, Set.of(), null);
        static final Origin INPUT = new Origin(true, Set.of(), null);
        static final Origin UNKNOWN = new Origin(true, Set.of(), "an expression");

        static Origin constant(Object value) {
            return new Origin(false, Set.of(value), null);
        }

        static Origin other(String name) {
            return new Origin(false, Set.of(), name);
        }

        Origin or(Origin that) {
            Set<Object> all = new HashSet<>(constants);
            all.addAll(that.constants);
            return new Origin(isInput || that.isInput, all, other != null ? other : that.other);
        }
    }

    /** Says what calls and fields make of their operands. A receiver is the first operand. */
    interface Rules {
        /** Returns the result, or the new object. */
        Origin call(InvokeInstruction call, List<Origin> operands);

        Origin callDynamic(InvokeDynamicInstruction call, List<Origin> operands);

        Origin read(FieldInstruction field);

        void write(FieldInstruction field, Origin value);
    }

    /** The state before an instruction. The stack may lack its lower part, which is then {@link Origin#UNKNOWN}. */
    private record Frame(Map<Integer, Origin> variables, List<Origin> stack) {
        Frame copy() {
            return new Frame(new HashMap<>(variables), new ArrayList<>(stack));
        }

        Origin pop() {
            return stack.isEmpty() ? Origin.UNKNOWN : stack.removeLast();
        }

        List<Origin> pop(int count) {
            return Stream.generate(this::pop).limit(count).toList().reversed();
        }

        Frame or(Frame that) {
            Frame both = new Frame(new HashMap<>(variables), new ArrayList<>());
            that.variables.forEach((slot, origin) -> both.variables.merge(slot, origin, Origin::or));
            for (int depth = Math.min(stack.size(), that.stack.size()); depth > 0; depth--) {
                both.stack.add(stack.get(stack.size() - depth).or(that.stack.get(that.stack.size() - depth)));
            }
            return both;
        }
    }

    private DataFlow(CodeModel code, Rules rules) {
        this.code = code;
        this.rules = rules;
        for (CodeElement element : code) {
            if (element instanceof LabelTarget target) {
                labels.put(target.label(), instructions.size());
            } else if (element instanceof Instruction instruction) {
                instructions.add(instruction);
            }
        }
    }

    /** Returns where the result of a method may come from, given the origins of its parameters by slot. */
    static Origin ofResult(CodeModel code, Map<Integer, Origin> parameters, Rules rules) {
        DataFlow flow = new DataFlow(code, rules);
        flow.reach(0, new Frame(parameters, List.of()));
        while (!flow.changed.isEmpty()) {
            int index = flow.changed.remove();
            flow.run(
                    index,
                    flow.frames
                            .getOrDefault(index, new Frame(Map.of(), List.of()))
                            .copy());
        }
        return flow.result;
    }

    private void reach(int index, Frame frame) {
        Frame before = frames.get(index);
        Frame after = before == null ? frame.copy() : before.or(frame);
        if (!after.equals(before)) {
            frames.put(index, after);
            changed.add(index);
        }
    }

    private int indexOf(Label label) {
        return labels.getOrDefault(label, 0);
    }

    private void run(int index, Frame frame) {
        code.exceptionHandlers().stream()
                .filter(handler -> indexOf(handler.tryStart()) <= index && index < indexOf(handler.tryEnd()))
                .forEach(handler -> reach(indexOf(handler.handler()), new Frame(frame.variables, List.of())));
        switch (instructions.get(index)) {
            case ReturnInstruction _ -> result = result.or(frame.pop());
            case ThrowInstruction _ -> {}
            case BranchInstruction jump
            when jump.opcode() == Opcode.GOTO || jump.opcode() == Opcode.GOTO_W -> reach(indexOf(jump.target()), frame);
            case BranchInstruction jump -> {
                var _ = frame.pop(jump.opcode().name().startsWith("IF_") ? 2 : 1);
                reach(indexOf(jump.target()), frame);
                reach(index + 1, frame);
            }
            case TableSwitchInstruction jump ->
                select(jump.cases().stream().map(each -> each.target()), jump.defaultTarget(), frame);
            case LookupSwitchInstruction jump ->
                select(jump.cases().stream().map(each -> each.target()), jump.defaultTarget(), frame);
            case Instruction other -> {
                apply(other, frame);
                reach(index + 1, frame);
            }
        }
    }

    private void select(Stream<Label> cases, Label otherwise, Frame frame) {
        var _ = frame.pop();
        Stream.concat(cases, Stream.of(otherwise)).forEach(target -> reach(indexOf(target), frame));
    }

    private void apply(Instruction instruction, Frame frame) {
        List<Origin> stack = frame.stack;
        switch (instruction) {
            case LoadInstruction load -> stack.add(frame.variables.getOrDefault(load.slot(), Origin.UNKNOWN));
            case StoreInstruction store -> frame.variables.put(store.slot(), frame.pop());
            case IncrementInstruction increment -> frame.variables.put(increment.slot(), Origin.UNKNOWN);
            case ConstantInstruction constant -> stack.add(Origin.constant(constant.constantValue()));
            case NewObjectInstruction _ -> stack.add(Origin.NONE);
            case FieldInstruction field -> access(field, frame);
            case InvokeDynamicInstruction call ->
                stack.add(rules.callDynamic(call, frame.pop(call.typeSymbol().parameterCount())));
            case InvokeInstruction call -> {
                int receivers = call.opcode() == Opcode.INVOKESTATIC ? 0 : 1;
                Origin returned =
                        rules.call(call, frame.pop(receivers + call.typeSymbol().parameterCount()));
                if (call.name().equalsString(ConstantDescs.INIT_NAME) && !stack.isEmpty()) {
                    stack.set(stack.size() - 1, returned); // the copy of the new object
                } else if (!call.typeSymbol().returnType().equals(ConstantDescs.CD_void)) {
                    stack.add(returned);
                }
            }
            default -> {
                switch (instruction.opcode()) {
                    case CHECKCAST, NOP -> {}
                    case POP -> frame.pop();
                    case DUP -> stack.add(stack.isEmpty() ? Origin.UNKNOWN : stack.getLast());
                    // Arithmetic, arrays and the rest. Forgetting the stack saves knowing what each takes from it.
                    default -> stack.clear();
                }
            }
        }
    }

    private void access(FieldInstruction field, Frame frame) {
        boolean isWrite = field.opcode() == Opcode.PUTFIELD || field.opcode() == Opcode.PUTSTATIC;
        if (isWrite) {
            rules.write(field, frame.pop());
        }
        if (field.opcode() == Opcode.PUTFIELD || field.opcode() == Opcode.GETFIELD) {
            var _ = frame.pop();
        }
        if (!isWrite) {
            frame.stack.add(rules.read(field));
        }
    }
}
