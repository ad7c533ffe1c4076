package io.balsa.raft.testkit.mutants;

import io.balsa.raft.fixtures.Directories;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Applies mutants to copies of the sources, and compiles the changed files against the project's classes. */
final class MutantBuild {

    private final Sources project;
    private final Path target;
    private final String classPath;

    /** Builds from the project at {@code root} into {@code target}. */
    MutantBuild(Path root, Path target) throws IOException {
        project = new Sources(root);
        this.target = target;
        // This module does not depend on raft-coordination, so build it before running its mutants.
        classPath = System.getProperty("java.class.path")
                + File.pathSeparator
                + root.resolve("integrations/raft-coordination/target/classes");
    }

    /**
     * Compiles a mutant, and returns the folder with its changed classes.
     *
     * @throws IllegalStateException if the patch does not apply, or the patched code does not compile
     */
    Path build(Mutant mutant) {
        Path folder = target.resolve(mutant.name());
        Path classes = folder.resolve("classes");
        try {
            deleteRecursively(folder);
            Files.createDirectories(classes);
            List<Path> sources = new ArrayList<>();
            for (Map.Entry<Sources.Source, String> file :
                    mutant.patch().applyTo(project).entrySet()) {
                Path directory =
                        Files.createDirectories(folder.resolve(file.getKey().packageName()));
                sources.add(
                        Files.writeString(directory.resolve(file.getKey().file().getFileName()), file.getValue()));
            }
            compile(sources, classes);
            return classes;
        } catch (IOException e) {
            throw new UncheckedIOException("the mutant " + mutant.name() + " cannot be built", e);
        } catch (IllegalStateException e) {
            throw new IllegalStateException("the mutant " + mutant.name() + " " + e.getMessage(), e);
        }
    }

    private static void deleteRecursively(Path folder) throws IOException {
        if (Files.exists(folder)) {
            Directories.delete(folder);
        }
    }

    private void compile(List<Path> sources, Path classes) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(problems, Locale.ROOT, null)) {
            List<String> options = List.of(
                    "-classpath",
                    classPath,
                    "-d",
                    classes.toString(),
                    "-encoding",
                    "UTF-8",
                    "-proc:none",
                    "-g",
                    "-nowarn");
            boolean compiled = compiler.getTask(
                            null, files, problems, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call();
            if (!compiled) {
                throw new IllegalStateException("does not compile: "
                        + problems.getDiagnostics().stream()
                                .filter(problem -> problem.getKind() == Diagnostic.Kind.ERROR)
                                .map(Object::toString)
                                .toList());
            }
        }
    }
}
