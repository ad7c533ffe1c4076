package io.balsa.raft.examples;

import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.examples.kvstore.demo.FreePorts;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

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

    /** Writes each server's settings, with free ports in place of 7001 to 7003 and 8001 to 8003. Returns the three client addresses. */
    public static List<String> writeSettings(Path directory, String name, String settings) throws IOException {
        List<String> ports = freePorts(6);
        for (int id = 1; id <= 3; id++) {
            String own = Pattern.compile(":([78])00(\\d)\\b")
                    .matcher(settings.replace("00{id}", "00" + id))
                    .replaceAll(port -> ":"
                            + ports.get(Integer.parseInt(port.group(2))
                                    + (port.group(1).equals("7") ? -1 : 2)));
            Files.writeString(
                    Files.createDirectories(directory.resolve("server-" + id)).resolve(name), own);
        }
        return ports.subList(3, 6).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    /** Returns unused loopback ports, as command-line arguments. */
    public static List<String> freePorts(int count) throws IOException {
        return FreePorts.take(count).stream().map(String::valueOf).toList();
    }
}
