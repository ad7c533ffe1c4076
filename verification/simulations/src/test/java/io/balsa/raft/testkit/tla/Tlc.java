package io.balsa.raft.testkit.tla;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** Runs TLC on a copy of the specification. It gets a process of its own, because it keeps static state and exits the JVM. */
final class Tlc {

    static final Path SPEC = Path.of("..", "spec");
    static final String NO_ERROR = "Model checking completed. No error has been found.";

    private static final Duration TIMEOUT = Duration.ofDays(1);

    private final Path directory;

    Tlc(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        for (String module : List.of("Balsa.tla", "Model.tla", "Trace.tla")) {
            Files.copy(SPEC.resolve(module), directory.resolve(module), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Returns TLC's output. */
    String check(String module, String configuration, String... options) throws IOException {
        Files.writeString(directory.resolve(module + ".cfg"), configuration);
        Files.deleteIfExists(directory.resolve(module + ".out"));
        Launcher tlc = Launcher.jdkTool("java", "-XX:+UseParallelGC", "-Xmx2g", "-Xss16m")
                .with("-Djava.io.tmpdir=" + directory, "-cp", jar().toString(), "tlc2.TLC", "-cleanup", "-fp", "1")
                .with(options)
                .with(module)
                .workingDirectory(directory);
        try (ChildProcess process = tlc.start(directory, module)) {
            return process.result(TIMEOUT).both();
        }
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
