package io.balsa.raft.benchmarks.cluster;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The class paths of the processes under test. */
final class ClassPaths {

    private static final String LIBRARY = "io/balsa/raft";
    private static final String HARNESS = LIBRARY + "/benchmarks";

    private ClassPaths() {}

    static String own() {
        return System.getProperty("java.class.path");
    }

    /** Another build's jar may contain its own harness, so a copy of this one in {@code dir} goes ahead of it. */
    static String of(Contender contender, Path dir) throws IOException {
        if (contender.build().isEmpty()) {
            return own();
        }
        Path harness = Files.createTempDirectory(dir, "harness");
        if (Files.isDirectory(code())) {
            copyHarness(code(), harness);
        } else {
            try (FileSystem jar = FileSystems.newFileSystem(code())) {
                copyHarness(jar.getPath("/"), harness);
            }
        }
        return String.join(
                File.pathSeparator, harness.toString(), contender.build().get(), own());
    }

    private static void copyHarness(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from.resolve(HARNESS))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }

    static boolean hasLibrary(Path entry) throws IOException {
        return has(entry, LIBRARY);
    }

    /** Whether this is another build that lacks a file, named from the library's root package. */
    static boolean lacks(Contender contender, String file) throws IOException {
        if (contender.build().isEmpty()) {
            return false;
        }
        for (String entry : contender.build().get().split(File.pathSeparator, -1)) {
            if (has(Path.of(entry), LIBRARY + "/" + file)) {
                return false;
            }
        }
        return true;
    }

    private static boolean has(Path entry, String name) throws IOException {
        if (!Files.isRegularFile(entry) || !entry.toString().endsWith(".jar")) {
            return Files.exists(entry.resolve(name));
        }
        try (FileSystem jar = FileSystems.newFileSystem(entry)) {
            return Files.exists(jar.getPath(name));
        }
    }

    private static Path code() throws IOException {
        try {
            return Path.of(ClassPaths.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IOException("cannot locate the benchmark classes", e);
        }
    }
}
