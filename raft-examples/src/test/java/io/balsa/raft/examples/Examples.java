package io.balsa.raft.examples;

import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.examples.kvstore.demo.FreePorts;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Runs the examples as a user would. */
public final class Examples {

    private Examples() {}

    /** Starts a main class in the given working directory, with the examples' logging instead of the tests' silent one. */
    public static ChildProcess start(Path directory, String mainClass, String... arguments) throws IOException {
        return Launcher.java(
                        "-Dlogback.configurationFile=logback.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        mainClass)
                .with(arguments)
                .workingDirectory(directory)
                .start(directory);
    }

    /**
     * Runs a kvstore command in this JVM, which is much faster than in a child process. Omits the notices of a command
     * that a slow machine has kept waiting.
     */
    public static ChildProcess.Result kvstore(String... arguments) {
        ChildProcess.Result run = InProcess.run(KvStoreMain.commandLine(), List.of(arguments));
        String errors = run.err().replaceAll("(?m)^kvstore: still waiting after \\d+ s: .*\\R", "");
        return new ChildProcess.Result(run.exitCode(), run.out(), errors);
    }

    /** Returns unused loopback ports, as command-line arguments. */
    public static List<String> freePorts(int count) throws IOException {
        return FreePorts.take(count).stream().map(String::valueOf).toList();
    }
}
