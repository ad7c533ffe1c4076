package io.balsa.raft.testkit.mutants;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The main sources of the modules that the simulator runs, indexed by simple class name. */
final class Sources {

    private static final List<String> MODULES =
            List.of("raft-core", "raft-storage-file", "raft-remote", "integrations/raft-coordination");

    /** A top-level class and its file. */
    record Source(String packageName, Path file) {}

    private final Map<String, List<Source>> byName = new TreeMap<>();

    Sources(Path root) throws IOException {
        for (String module : MODULES) {
            Path base = root.resolve(module).resolve("src/main/java");
            try (Stream<Path> files = Files.walk(base)) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    String packageName =
                            base.relativize(file.getParent()).toString().replace(File.separatorChar, '.');
                    byName.computeIfAbsent(className(file), name -> new ArrayList<>())
                            .add(new Source(packageName, file));
                }
            }
        }
    }

    static String className(Path file) {
        return file.getFileName().toString().replace(".java", "");
    }

    /** The classes with this simple name, in any package. */
    List<Source> named(String className) {
        return byName.getOrDefault(className, List.of());
    }
}
