package io.balsa.raft.internal.shared.adapter;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The fields of a class, and those of its methods that have code, as its class file declares them. */
record ClassCode(List<Field> fields, List<MethodCode> methods) {

    /** A field or a method, as code refers to it. The owner is in the internal form, such as {@code java/util/Map}. */
    record Member(String owner, String name, String descriptor) {

        static Member of(MemberRefEntry entry) {
            return new Member(
                    entry.owner().asInternalName(),
                    entry.name().stringValue(),
                    entry.type().stringValue());
        }

        /** Equal for a method and its overrides. */
        String signature() {
            return name + descriptor;
        }
    }

    /** A field's declaration. Its generic type is in the form of a signature, and empty if it has no type arguments. */
    record Field(String name, String descriptor, String generic, int flags, boolean isAnnotated) {

        boolean isOrdinary() {
            return (flags & (ClassFile.ACC_TRANSIENT | ClassFile.ACC_SYNTHETIC)) == 0;
        }

        boolean isStatic() {
            return (flags & ClassFile.ACC_STATIC) != 0;
        }

        boolean isFinal() {
            return (flags & ClassFile.ACC_FINAL) != 0;
        }
    }

    /** Empty for a class that has no file, such as a lambda or a generated proxy. */
    static Optional<ClassCode> of(Class<?> type) throws IOException {
        // A module does not encapsulate its class files, so this needs no opened package.
        try (InputStream in = type.getResourceAsStream("/" + internalName(type) + ".class")) {
            return in == null ? Optional.empty() : Optional.of(parse(in.readAllBytes(), internalName(type)));
        }
    }

    static String internalName(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    private static ClassCode parse(byte[] file, String owner) {
        ClassModel model = ClassFile.of(
                        ClassFile.DebugElementsOption.DROP_DEBUG, ClassFile.LineNumbersOption.DROP_LINE_NUMBERS)
                .parse(file);
        List<Field> fields = new ArrayList<>();
        for (FieldModel field : model.fields()) {
            fields.add(new Field(
                    field.fieldName().stringValue(),
                    field.fieldType().stringValue(),
                    field.findAttribute(Attributes.signature())
                            .map(generic -> generic.signature().stringValue())
                            .orElse(""),
                    field.flags().flagsMask(),
                    field.findAttribute(Attributes.runtimeVisibleAnnotations()).isPresent()));
        }
        List<MethodCode> methods = new ArrayList<>();
        for (MethodModel method : model.methods()) {
            Member member = new Member(
                    owner,
                    method.methodName().stringValue(),
                    method.methodType().stringValue());
            method.code()
                    .ifPresent(code ->
                            methods.add(new MethodCode(member, method.flags().flagsMask(), code)));
        }
        return new ClassCode(fields, methods);
    }
}
