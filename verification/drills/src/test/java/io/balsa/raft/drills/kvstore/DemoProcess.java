package io.balsa.raft.drills.kvstore;

import io.balsa.raft.fixtures.ChildProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** {@code kvstore demo --serve}, run from the jar as a user would run it. */
record DemoProcess(ChildProcess process) implements AutoCloseable {

    static DemoProcess start(Path directory) throws IOException {
        return new DemoProcess(Jar.launcher("demo", "--serve").start(directory));
    }

    /** Waits until the demo has printed the address of its page. */
    URI address() {
        process.awaitLines(1, "Three nodes are running");
        return URI.create(process.output().replaceFirst("(?s).*?(http://\\S+/).*", "$1"));
    }

    /** The servers' client addresses, from their command lines, in the format of {@code --cluster}. */
    String servers() {
        return process.handle()
                .children()
                .flatMap(child -> child.info().commandLine().stream())
                .map(command -> command.replaceFirst(".* --http (\\S+).*", "http://$1"))
                .collect(Collectors.joining(","));
    }

    /** Stops the demo as Ctrl-C does, and fails unless it exits. */
    @Override
    public void close() {
        try (process) {
            process.terminate();
            process.exitCode();
        }
    }
}
