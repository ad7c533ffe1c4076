package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.internal.shared.adapter.ClassCode.Member;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Finds what one method calls and what it does to fields, in the instructions of chapter 6 of the JVM specification. */
final class MethodCode {

    /** What an instruction does to a field. */
    enum Action {
        /** It passes the value on, or calls a method of it. */
        READ,
        STORE_ELEMENT,
        ASSIGN,
        /** It assigns an object or array that it has just created. */
        ASSIGN_NEW
    }

    /**
     * @param called the method that is called on the field's value, or "get" if an array is only read; "=" or "." and the name of
     *     the value's own field that is assigned or read; or the class of an assigned new object. Otherwise it is empty
     */
    record FieldUse(Member field, Action action, String called) {}

    /** A constructor, or one of the JDK's and Kotlin's factories of mutable collections. */
    private static final Pattern CREATION = Pattern.compile(
            "<init>|noneOf|(new|synchronized|checked|mutable|hash|linked)\\w*(List|Set|Map|Collection|Queue)\\w*|arrayListOf");

    // One digit for each opcode: the stack slots that it takes and leaves, apart from those that a descriptor declares.
    // A cast or a duplication takes none, because its operand stays.
    private static final String POPS =
            "0000000000000000000000000000000000000000000000222222221212111112222111122221111343433331200000002424"
                    + "2424242424242424121223232324242401112221112221114224411111122222222000111212100011110100111101110011"
                    + "00";
    private static final String PUSHES =
            "0111111112211122111121212111112222111122221111121211110000000000000000000000000000000000011122201212"
                    + "1212121212121212121212121212121202121121221211111111100000000000000010000000000000000001111001000100"
                    + "01";

    private final Member method;
    private final int flags;
    private final List<Instruction> code = new ArrayList<>();
    private final Map<Label, Integer> positions = new HashMap<>();

    MethodCode(Member method, int flags, CodeModel model) {
        this.method = method;
        this.flags = flags;
        for (CodeElement element : model) {
            if (element instanceof Instruction instruction) {
                code.add(instruction);
            } else if (element instanceof LabelTarget target) {
                positions.put(target.label(), code.size());
            }
        }
    }

    Member method() {
        return method;
    }

    boolean isConstructor() {
        return method.name().equals("<init>");
    }

    /** Whether a compiler has added it for other classes or for a lambda. */
    boolean isGenerated() {
        return (flags & (ClassFile.ACC_SYNTHETIC | ClassFile.ACC_BRIDGE)) == ClassFile.ACC_SYNTHETIC;
    }

    List<Member> calls() {
        List<Member> called = new ArrayList<>();
        for (Instruction instruction : code) {
            if (instruction instanceof InvokeInstruction call) {
                called.add(Member.of(call.method()));
            }
        }
        return called;
    }

    /** The bodies of its lambdas, and the targets of its method references. */
    List<Member> functions() {
        List<Member> targets = new ArrayList<>();
        for (Instruction instruction : code) {
            if (instruction instanceof InvokeDynamicInstruction site) {
                for (LoadableConstantEntry argument :
                        site.invokedynamic().bootstrap().arguments()) {
                    if (argument instanceof MethodHandleEntry handle) {
                        targets.add(Member.of(handle.reference()));
                    }
                }
            }
        }
        return targets;
    }

    /** The field that this method returns, if it does nothing else. Kotlin reads an open property through such a method. */
    Optional<Member> returnedField() {
        return code.size() == 3 && opcode(0) == Opcode.ALOAD_0 && opcode(1) == Opcode.GETFIELD
                ? Optional.of(field(1))
                : Optional.empty();
    }

    /** @param getters gives the field that a called method returns, if it is a getter */
    List<FieldUse> fieldUses(Function<Member, Optional<Member>> getters) {
        List<FieldUse> uses = new ArrayList<>();
        boolean isNew = false;
        for (int at = 0; at < code.size(); at++) {
            int next = at + 1;
            if (code.get(at) instanceof FieldInstruction access && isRead(access)) {
                uses.add(useOf(field(at), next));
            } else if (code.get(at) instanceof FieldInstruction) {
                String created = isNew && code.get(at - 1) instanceof InvokeInstruction call
                        ? call.owner().asInternalName()
                        : "";
                uses.add(new FieldUse(field(at), isNew ? Action.ASSIGN_NEW : Action.ASSIGN, created));
            } else if (code.get(at) instanceof InvokeInstruction call) {
                getters.apply(Member.of(call.method())).ifPresent(field -> uses.add(useOf(field, next)));
            }
            isNew = opcode(at) == Opcode.CHECKCAST ? isNew : endsCreation(at);
        }
        return uses;
    }

    /** An array's initializer ends with the store of its last element. */
    private boolean endsCreation(int at) {
        return opcode(at) == Opcode.NEWARRAY
                || opcode(at) == Opcode.ANEWARRAY
                || opcode(at) == Opcode.MULTIANEWARRAY
                || code.get(at) instanceof ArrayStoreInstruction
                || (code.get(at) instanceof InvokeInstruction call
                        && CREATION.matcher(call.name().stringValue()).matches());
    }

    /** Follows one path from a read of the field to the instruction that takes the value from the stack. */
    private FieldUse useOf(Member field, int from) {
        if (from + 1 < code.size() && opcode(from) == Opcode.DUP && opcode(from + 1) == Opcode.GETFIELD) { // as in ++
            return new FieldUse(field, Action.READ, "=" + field(from + 1).name());
        }
        int above = 0; // the slots on top of the value
        int at = from;
        while (at < code.size() && opcode(at) != Opcode.ATHROW && pops(at) <= above) {
            above += pushes(at) - pops(at);
            at = code.get(at) instanceof BranchInstruction jump && jump.opcode() == Opcode.GOTO
                    ? Math.max(at + 1, positions.getOrDefault(jump.target(), 0))
                    : at + 1;
        }
        if (at < code.size() && pops(at) == above + 1) { // the value is the first operand
            if (code.get(at) instanceof ArrayStoreInstruction) {
                return new FieldUse(field, Action.STORE_ELEMENT, "");
            } else if (code.get(at) instanceof InvokeInstruction call && call.opcode() != Opcode.INVOKESTATIC) {
                return new FieldUse(field, Action.READ, call.name().stringValue());
            } else if (code.get(at) instanceof ArrayLoadInstruction
                    || opcode(at) == Opcode.ARRAYLENGTH
                    || beginsLoopOverArray(at)) {
                return new FieldUse(field, Action.READ, "get");
            } else if (opcode(at) == Opcode.PUTFIELD || opcode(at) == Opcode.GETFIELD) {
                return new FieldUse(
                        field,
                        Action.READ,
                        (opcode(at) == Opcode.PUTFIELD ? "=" : ".") + field(at).name());
            }
        }
        return new FieldUse(field, Action.READ, "");
    }

    private boolean beginsLoopOverArray(int at) {
        return at + 2 < code.size()
                && code.get(at) instanceof StoreInstruction store
                && code.get(at + 1) instanceof LoadInstruction load
                && load.slot() == store.slot()
                && opcode(at + 2) == Opcode.ARRAYLENGTH;
    }

    private int pops(int at) {
        return switch (code.get(at)) {
            case InvokeInstruction call -> digit(POPS, at) + parameterSlots(call.typeSymbol());
            case InvokeDynamicInstruction site -> parameterSlots(site.typeSymbol());
            case FieldInstruction access when !isRead(access) -> digit(POPS, at) + slots(access.typeSymbol());
            case NewMultiArrayInstruction array -> array.dimensions();
            default -> digit(POPS, at);
        };
    }

    private int pushes(int at) {
        return switch (code.get(at)) {
            case InvokeInstruction call -> slots(call.typeSymbol().returnType());
            case InvokeDynamicInstruction site -> slots(site.typeSymbol().returnType());
            case FieldInstruction access when isRead(access) -> slots(access.typeSymbol());
            default -> digit(PUSHES, at);
        };
    }

    /** The low byte of a wide opcode is its plain form. */
    private int digit(String table, int at) {
        return table.charAt(opcode(at).bytecode() & 0xFF) - '0';
    }

    private static boolean isRead(FieldInstruction access) {
        return access.opcode() == Opcode.GETFIELD || access.opcode() == Opcode.GETSTATIC;
    }

    private static int parameterSlots(MethodTypeDesc type) {
        return type.parameterList().stream().mapToInt(MethodCode::slots).sum();
    }

    private static int slots(ClassDesc type) {
        return TypeKind.from(type).slotSize();
    }

    private Opcode opcode(int at) {
        return code.get(at).opcode();
    }

    private Member field(int at) {
        return Member.of(((FieldInstruction) code.get(at)).field());
    }
}
