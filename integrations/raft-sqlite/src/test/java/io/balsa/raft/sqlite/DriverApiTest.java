package io.balsa.raft.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An application chooses the driver's version, so the adapter must not link with what the driver may change in any release. */
final class DriverApiTest {

    @Test
    void theAdapterUsesNoFieldAndNoInternalClassOfTheDriver() throws IOException, ClassNotFoundException {
        Set<String> internals = new TreeSet<>();

        try (Stream<Path> files = Files.walk(Path.of("target", "classes", "io"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                for (PoolEntry entry : ClassFile.of().parse(file).constantPool()) {
                    if (entry instanceof FieldRefEntry field && isStateOfTheDriver(field)) {
                        internals.add(field.owner().asInternalName() + "." + field.name());
                    } else if (entry instanceof ClassEntry type
                            && type.asInternalName().startsWith("org/sqlite/core/")) {
                        internals.add(type.asInternalName());
                    }
                }
            }
        }

        // SQLiteConnection.getDatabase() is public, and the only way to a backup that reports its progress.
        assertThat(internals).containsExactly("org/sqlite/core/DB", "org/sqlite/core/DB$ProgressObserver");
    }

    /** A reference to an inherited field names the subclass, so this looks for the class that declares it. */
    private static boolean isStateOfTheDriver(FieldRefEntry field) throws ClassNotFoundException {
        Class<?> owner = Class.forName(
                field.owner().asInternalName().replace('/', '.'), false, DriverApiTest.class.getClassLoader());
        while (Arrays.stream(owner.getDeclaredFields())
                .noneMatch(declared -> field.name().equalsString(declared.getName()))) {
            owner = owner.getSuperclass();
        }
        return owner.getName().startsWith("org.sqlite.") && !owner.isEnum();
    }
}
