package io.balsa.raft.examples.kvstore;

import io.balsa.raft.examples.ExampleProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The executable jar, run as a process of its own as a user would run it. */
public final class Jar {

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
    static Run run(Path directory, String... arguments) throws IOException {
        return run(directory, Map.of(), arguments);
    }

    /** Runs it in an environment that has these, too. */
    static Run run(Path directory, Map<String, String> environment, String... arguments) throws IOException {
        return run(path(), directory, environment, arguments);
    }

    /** Runs another build of the jar. */
    static Run run(Path jar, Path directory, Map<String, String> environment, String... arguments) throws IOException {
        ProcessBuilder builder = ExampleProcess.jvm("-jar", jar.toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().putAll(environment);
        try (ExampleProcess process = ExampleProcess.start(directory, builder)) {
            return new Run(process.exitCode(), process.output(), process.log());
        }
    }
}
