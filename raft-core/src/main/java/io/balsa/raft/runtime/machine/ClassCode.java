package io.balsa.raft.runtime.machine;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the fields and methods of a class from its class file, as chapter 4 of the Java Virtual Machine Specification defines it. */
final class ClassCode {

    /** A field or a method, as code refers to it. The owner is in the internal form, such as {@code java/util/Map}. */
    record Member(String owner, String name, String descriptor) {

        /** Equal for a method and its overrides. */
        String signature() {
            return name + descriptor;
        }
    }

    /** A field's declaration. */
    record Field(String name, String descriptor, int flags, boolean isAnnotated) {

        private static final int STATIC = 0x8;
        private static final int FINAL = 0x10;
        private static final int TRANSIENT = 0x80;
        private static final int SYNTHETIC = 0x1000;

        boolean isOrdinary() {
            return (flags & (STATIC | TRANSIENT | SYNTHETIC)) == 0;
        }

        boolean isFinal() {
            return (flags & FINAL) != 0;
        }
    }

    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int METHOD_HANDLE = 15;

    /** The size of a constant, by its tag; a dash for text and for an unknown tag. */
    private static final String CONSTANT_BYTES = "---4488224444--324422";

    private final ByteBuffer bytes;
    private final int[] constants; // the offset of each, behind its tag
    private final List<Field> fields = new ArrayList<>();
    private final List<MethodCode> methods = new ArrayList<>();
    private final List<List<Member>> callSites = new ArrayList<>();

    /** Empty for a class that has no file, such as a lambda or a generated proxy. */
    static Optional<ClassCode> of(Class<?> type) throws IOException {
        // A module does not encapsulate its class files, so this needs no opened package.
        try (InputStream in = type.getResourceAsStream("/" + internalName(type) + ".class")) {
            return in == null ? Optional.empty() : Optional.of(new ClassCode(in.readAllBytes(), internalName(type)));
        }
    }

    static String internalName(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    private ClassCode(byte[] file, String owner) throws IOException {
        bytes = ByteBuffer.wrap(file).position(2 * Integer.BYTES); // behind the magic number and the version
        constants = new int[next()];
        readConstants();
        skip(3 * Short.BYTES); // the flags, the class and its superclass
        skip(next() * Short.BYTES); // the interfaces
        readFields();
        readMethods(owner);
        for (int left = next(); left > 0; left--) {
            String attribute = text(next());
            int end = bytes.getInt() + bytes.position();
            if (attribute.equals("BootstrapMethods")) {
                readCallSites();
            }
            bytes.position(end);
        }
    }

    private void readConstants() throws IOException {
        for (int index = 1; index < constants.length; ) {
            int tag = Byte.toUnsignedInt(bytes.get());
            if (tag != UTF8 && (tag >= CONSTANT_BYTES.length() || CONSTANT_BYTES.charAt(tag) == '-')) {
                throw new IOException("a constant has the unknown tag " + tag);
            }
            constants[index] = bytes.position();
            skip(tag == UTF8 ? next() : CONSTANT_BYTES.charAt(tag) - '0');
            index += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
    }

    private void readFields() {
        for (int members = next(); members > 0; members--) {
            int flags = next();
            String name = text(next());
            String descriptor = text(next());
            boolean isAnnotated = false;
            for (int left = next(); left > 0; left--) {
                isAnnotated |= text(next()).equals("RuntimeVisibleAnnotations");
                skip(bytes.getInt());
            }
            fields.add(new Field(name, descriptor, flags, isAnnotated));
        }
    }

    private void readMethods(String owner) {
        for (int members = next(); members > 0; members--) {
            int flags = next();
            Member member = new Member(owner, text(next()), text(next()));
            for (int left = next(); left > 0; left--) {
                String attribute = text(next());
                int end = bytes.getInt() + bytes.position();
                if (attribute.equals("Code")) {
                    skip(2 * Short.BYTES); // the sizes of the stack and of the local variables
                    int length = bytes.getInt();
                    methods.add(new MethodCode(this, member, flags, bytes.slice(bytes.position(), length)));
                }
                bytes.position(end);
            }
        }
    }

    private void readCallSites() {
        for (int sites = next(); sites > 0; sites--) {
            skip(Short.BYTES); // the bootstrap method
            List<Member> targets = new ArrayList<>();
            for (int left = next(); left > 0; left--) {
                int argument = constants[next()];
                if (bytes.get(argument - 1) == METHOD_HANDLE) {
                    targets.add(member(bytes.getChar(argument + 1)));
                }
            }
            callSites.add(targets);
        }
    }

    private int next() {
        return bytes.getChar();
    }

    private void skip(int count) {
        bytes.position(bytes.position() + count);
    }

    List<Field> fields() {
        return fields;
    }

    List<MethodCode> methods() {
        return methods;
    }

    /** The field or method of this constant. */
    Member member(int index) {
        int owner = constants[bytes.getChar(constants[index])];
        int nameAndType = constants[bytes.getChar(constants[index] + Short.BYTES)];
        return new Member(text(bytes.getChar(owner)), text(bytes.getChar(nameAndType)), descriptor(index));
    }

    /** The descriptor of a field, a method or a dynamic call site. */
    String descriptor(int index) {
        return text(bytes.getChar(constants[bytes.getChar(constants[index] + Short.BYTES)] + Short.BYTES));
    }

    /** The lambda body or the referenced method of this dynamic call site, if it has one. */
    List<Member> targets(int index) {
        return callSites.get(bytes.getChar(constants[index]));
    }

    private String text(int index) {
        try {
            return DataInputStream.readUTF(
                    new DataInputStream(new ByteArrayInputStream(bytes.array(), constants[index], bytes.capacity())));
        } catch (IOException e) {
            throw new IllegalArgumentException("constant " + index + " is no text", e);
        }
    }
}
