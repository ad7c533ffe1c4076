package io.balsa.raft.testkit.tla;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** Runs TLC on a copy of the specification. It gets a process of its own, because it keeps static state and exits the JVM. */
final class Tlc {

    static final Path SPEC = Path.of("..", "verification", "spec");
    static final String NO_ERROR = "Model checking completed. No error has been found.";

    private final Path directory;

    Tlc(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        for (String module : List.of("Balsa.tla", "Model.tla", "Trace.tla")) {
            Files.copy(SPEC.resolve(module), directory.resolve(module), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Returns TLC's output. */
    String check(String module, String configuration, String... options) throws IOException, InterruptedException {
        Files.writeString(directory.resolve(module + ".cfg"), configuration);
        Path output = directory.resolve(module + ".out");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseParallelGC",
                "-Xmx2g",
                "-Xss16m",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                jar().toString(),
                "tlc2.TLC",
                "-cleanup",
                "-fp",
                "1"));
        command.addAll(List.of(options));
        command.add(module);
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    private static Path jar() throws IOException {
        try {
            return Path.of(tlc2.TLC
                    .class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IOException(e);
        }
    }
}
