package io.balsa.raft.runtime.machine;

import io.balsa.raft.runtime.machine.ClassCode.Member;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Finds what one method calls and what it does to instance fields, in the instructions of chapter 6 of the JVM specification. */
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

    /** @param called the name of the method that is called on the field's value; empty if there is none */
    record FieldUse(Member field, Action action, String called) {}

    private static final int BRIDGE = 0x40;
    private static final int SYNTHETIC = 0x1000;

    /** A constructor, or one of the JDK's and Kotlin's factories of mutable collections. */
    private static final Pattern CREATION = Pattern.compile(
            "<init>|noneOf|(new|synchronized|checked|mutable|hash|linked)\\w*(List|Set|Map|Collection|Queue)\\w*|arrayListOf");

    private static final int GETTER_BYTES = 5;

    private static final int ALOAD_0 = 42;
    private static final int FIRST_ARRAY_STORE = 79;
    private static final int LAST_ARRAY_STORE = 86;
    private static final int IINC = 132;
    private static final int GOTO = 167;
    private static final int TABLESWITCH = 170;
    private static final int LOOKUPSWITCH = 171;
    private static final int GETSTATIC = 178;
    private static final int PUTSTATIC = 179;
    private static final int GETFIELD = 180;
    private static final int PUTFIELD = 181;
    private static final int INVOKEVIRTUAL = 182;
    private static final int INVOKESTATIC = 184;
    private static final int INVOKEINTERFACE = 185;
    private static final int INVOKEDYNAMIC = 186;
    private static final int NEWARRAY = 188;
    private static final int ANEWARRAY = 189;
    private static final int ATHROW = 191;
    private static final int CHECKCAST = 192;
    private static final int WIDE = 196;
    private static final int MULTIANEWARRAY = 197;

    // One digit for each opcode: its bytes, or 0 if they vary, and the stack slots that it takes and leaves, apart from
    // those that a
    // descriptor declares. A cast or a duplication takes none, because its operand stays.
    private static final String LENGTHS =
            "1111111111111111232332222211111111111111111111111111112222211111111111111111111111111111111111111111"
                    + "1111111111111111111111111111111131111111111111111111133333333333333332001111113333333553231133110433"
                    + "55";
    private static final String POPS =
            "0000000000000000000000000000000000000000000000222222221212111112222111122221111343433331200000002424"
                    + "2424242424242424121223232324242401112221112221114224411111122222222000111212100011110100111101110011"
                    + "00";
    private static final String PUSHES =
            "0111111112211122111121212111112222111122221111121211110000000000000000000000000000000000011122201212"
                    + "1212121212121212121212121212121202121121221211111111100000000000000010000000000000000001111001000100"
                    + "01";

    private final ClassCode owner;
    private final Member method;
    private final int flags;
    private final ByteBuffer code;

    MethodCode(ClassCode owner, Member method, int flags, ByteBuffer code) {
        this.owner = owner;
        this.method = method;
        this.flags = flags;
        this.code = code;
    }

    Member method() {
        return method;
    }

    boolean isConstructor() {
        return method.name().equals("<init>");
    }

    /** Whether a compiler has added it for other classes or for a lambda. */
    boolean isGenerated() {
        return (flags & (SYNTHETIC | BRIDGE)) == SYNTHETIC;
    }

    List<Member> calls() {
        List<Member> called = new ArrayList<>();
        for (int at = 0; at < code.limit(); at = after(at)) {
            if (isCall(opcode(at))) {
                called.add(owner.member(operand(at)));
            }
        }
        return called;
    }

    /** The bodies of its lambdas, and the targets of its method references. */
    List<Member> functions() {
        List<Member> targets = new ArrayList<>();
        for (int at = 0; at < code.limit(); at = after(at)) {
            if (opcode(at) == INVOKEDYNAMIC) {
                targets.addAll(owner.targets(operand(at)));
            }
        }
        return targets;
    }

    /** The field that this method returns, if it does nothing else. Kotlin reads an open property through such a method. */
    Optional<Member> returnedField() {
        return code.limit() == GETTER_BYTES && opcode(0) == ALOAD_0 && opcode(1) == GETFIELD
                ? Optional.of(owner.member(operand(1)))
                : Optional.empty();
    }

    /** @param getters gives the field that a called method returns, if it is a getter */
    List<FieldUse> fieldUses(Function<Member, Optional<Member>> getters) {
        List<FieldUse> uses = new ArrayList<>();
        boolean isNew = false;
        for (int at = 0; at < code.limit(); at = after(at)) {
            if (opcode(at) == GETFIELD) {
                uses.add(useOf(owner.member(operand(at)), after(at)));
            } else if (opcode(at) == PUTFIELD) {
                uses.add(new FieldUse(owner.member(operand(at)), isNew ? Action.ASSIGN_NEW : Action.ASSIGN, ""));
            } else if (isCall(opcode(at))) {
                int next = after(at);
                getters.apply(owner.member(operand(at))).ifPresent(field -> uses.add(useOf(field, next)));
            }
            isNew = opcode(at) == CHECKCAST ? isNew : endsCreation(at);
        }
        return uses;
    }

    /** An array's initializer ends with the store of its last element. */
    private boolean endsCreation(int at) {
        int opcode = opcode(at);
        return opcode == NEWARRAY
                || opcode == ANEWARRAY
                || opcode == MULTIANEWARRAY
                || isArrayStore(opcode)
                || (isCall(opcode)
                        && CREATION.matcher(owner.member(operand(at)).name()).matches());
    }

    /** Follows one path from a read of the field to the instruction that takes the value from the stack. */
    private FieldUse useOf(Member field, int from) {
        int above = 0; // the slots on top of the value
        int at = from;
        while (at < code.limit() && opcode(at) != ATHROW && opcode(at) != WIDE && pops(at) <= above) {
            above += pushes(at) - pops(at);
            at = opcode(at) == GOTO && code.getShort(at + 1) > 0 ? at + code.getShort(at + 1) : after(at);
        }
        if (at < code.limit() && pops(at) == above + 1) { // the value is the first operand
            if (isArrayStore(opcode(at))) {
                return new FieldUse(field, Action.STORE_ELEMENT, "");
            } else if (isCall(opcode(at)) && opcode(at) != INVOKESTATIC) {
                return new FieldUse(
                        field, Action.READ, owner.member(operand(at)).name());
            }
        }
        return new FieldUse(field, Action.READ, "");
    }

    private int pops(int at) {
        int opcode = opcode(at);
        int fixed = POPS.charAt(opcode) - '0';
        if (isCall(opcode) || opcode == INVOKEDYNAMIC) {
            String descriptor = owner.descriptor(operand(at));
            return fixed + slots(descriptor.substring(1, descriptor.indexOf(')')));
        } else if (opcode == PUTFIELD || opcode == PUTSTATIC) {
            return fixed + slots(owner.descriptor(operand(at)));
        }
        return opcode == MULTIANEWARRAY ? Byte.toUnsignedInt(code.get(at + 3)) : fixed;
    }

    private int pushes(int at) {
        int opcode = opcode(at);
        if (isCall(opcode) || opcode == INVOKEDYNAMIC || opcode == GETFIELD || opcode == GETSTATIC) {
            String descriptor = owner.descriptor(operand(at));
            return slots(descriptor.substring(descriptor.indexOf(')') + 1));
        }
        return PUSHES.charAt(opcode) - '0';
    }

    /** The stack slots of a sequence of types, in which a long or a double takes two. */
    private static int slots(String types) {
        return types.replaceAll("\\[*L[^;]*;|\\[+.", "I")
                .replaceAll("[JD]", "II")
                .replace("V", "")
                .length();
    }

    private int after(int at) {
        int table = (at + Integer.BYTES) & -Integer.BYTES; // a switch aligns its operands; the default comes first
        return switch (opcode(at)) {
            case TABLESWITCH -> table + (4 + code.getInt(table + 8) - code.getInt(table + 4)) * Integer.BYTES;
            case LOOKUPSWITCH -> table + (2 + 2 * code.getInt(table + 4)) * Integer.BYTES;
            case WIDE -> at + (opcode(at + 1) == IINC ? 6 : 4);
            default -> at + LENGTHS.charAt(opcode(at)) - '0';
        };
    }

    private int opcode(int at) {
        return Byte.toUnsignedInt(code.get(at));
    }

    private int operand(int at) {
        return code.getChar(at + 1);
    }

    private static boolean isCall(int opcode) {
        return opcode >= INVOKEVIRTUAL && opcode <= INVOKEINTERFACE;
    }

    private static boolean isArrayStore(int opcode) {
        return opcode >= FIRST_ARRAY_STORE && opcode <= LAST_ARRAY_STORE;
    }
}
