package io.balsa.raft.testkit.mutants;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Java agent that puts a mutant's method bodies into the running worker. All other classes keep their JIT-compiled
 * code. With a new class loader for each mutant, the JIT would have to compile them again.
 */
public final class HotSwap {

    private static @Nullable Instrumentation instrumentation;

    private HotSwap() {}

    /** Called by the JVM. */
    public static void premain(String options, Instrumentation given) {
        instrumentation = given;
    }

    /** Writes the jar for {@code -javaagent}. It holds only a manifest; this class comes from the class path. */
    static Path writeAgent(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", HotSwap.class.getName());
        manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }

    /**
     * Runs a task with the classes of a folder in place, then restores the originals.
     *
     * @return false, without running the task, if the mutant adds or removes a class, field or method
     */
    static boolean runWith(Path classes, Runnable task)
            throws IOException, ClassNotFoundException, UnmodifiableClassException {
        List<ClassDefinition> mutated = new ArrayList<>();
        List<ClassDefinition> originals = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String resource = classes.relativize(file).toString().replace(File.separatorChar, '/');
                // Initialize the class before the swap, so that mutated code never computes a static field.
                Class<?> type = Class.forName(resource.replace(".class", "").replace('/', '.'));
                mutated.add(new ClassDefinition(type, Files.readAllBytes(file)));
                try (InputStream original = type.getResourceAsStream("/" + resource)) {
                    originals.add(new ClassDefinition(type, original.readAllBytes()));
                }
            }
            redefine(mutated);
        } catch (ClassNotFoundException | UnsupportedOperationException shapeDiffers) {
            return false;
        }
        try {
            task.run();
        } finally {
            redefine(originals);
        }
        return true;
    }

    private static void redefine(List<ClassDefinition> classes)
            throws ClassNotFoundException, UnmodifiableClassException {
        Objects.requireNonNull(instrumentation).redefineClasses(classes.toArray(ClassDefinition[]::new));
    }
}
