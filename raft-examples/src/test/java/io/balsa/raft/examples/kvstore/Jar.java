package io.balsa.raft.examples.kvstore;

import io.balsa.raft.examples.ExampleProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The executable jar, run as a process of its own as a user would run it. */
public final class Jar {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** What a run of it left behind. */
    public record Run(int exitCode, String out, String err) {}

    private Jar() {}

    static Path path() {
        return Path.of("target", "kvstore.jar").toAbsolutePath();
    }

    /** Runs one of its commands in this JVM: as good as a process, and much cheaper, where the servers are what is tested. */
    public static Run command(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = KvStoreMain.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
        return new Run(exitCode, out.toString(), err.toString());
    }

    /** Runs it to its end; {@code directory} takes its output. */
    static Run run(Path directory, String... arguments) throws IOException, InterruptedException {
        return run(directory, Map.of(), arguments);
    }

    /** Runs it in an environment that has these, too. */
    static Run run(Path directory, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        return run(path(), directory, environment, arguments);
    }

    /** Runs another build of the jar. */
    static Run run(Path jar, Path directory, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        Path out = Files.createTempFile(directory, "out", ".txt");
        Path err = Files.createTempFile(directory, "err", ".txt");
        ProcessBuilder builder = ExampleProcess.jvm("-jar", jar.toString())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.command().addAll(List.of(arguments));
        builder.environment().putAll(environment);
        Process process = builder.start();
        if (!process.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroyForcibly().waitFor();
        }
        return new Run(
                process.exitValue(),
                Files.readString(out, StandardCharsets.UTF_8),
                Files.readString(err, StandardCharsets.UTF_8));
    }
}
