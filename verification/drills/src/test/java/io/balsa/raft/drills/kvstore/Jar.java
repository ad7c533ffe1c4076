package io.balsa.raft.drills.kvstore;

import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/** Runs {@code kvstore.jar} as a child process. */
final class Jar {

    private Jar() {}

    static Path path() {
        return Path.of("../../raft-examples/target/kvstore.jar")
                .toAbsolutePath()
                .normalize();
    }

    /** A class path for servers whose main class is among the tests. */
    static String withTestClasses() {
        return path() + File.pathSeparator + System.getProperty("java.class.path");
    }

    static Launcher launcher(String... arguments) {
        return Launcher.java("-jar", path().toString()).with(arguments);
    }

    /** Runs a command to its end. Its output stays in {@code directory}. */
    static Result run(Path directory, String... arguments) throws IOException {
        return launcher(arguments).run(directory);
    }
}
