package io.balsa.raft.examples.kvstore;

import io.balsa.raft.examples.ExampleProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;

/** {@code kvstore demo --serve}, run from the jar as a user would run it. */
final class DemoProcess implements AutoCloseable {

    private static final long PATIENCE_SECONDS = 60;

    private final Process process;
    private final URI address;

    private DemoProcess(Process process, URI address) {
        this.process = process;
        this.address = address;
    }

    /** Starts it, and returns when it has said where its page is. */
    static DemoProcess start() throws IOException {
        Process process = ExampleProcess.jvm("-jar", Jar.path().toString(), "demo", "--serve")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Scanner out = new Scanner(process.getInputStream(), StandardCharsets.UTF_8);
        String said = out.findWithinHorizon("http://\\S+/", 0);
        if (said == null) {
            throw new IOException(
                    "the demonstration ended with " + process.onExit().join().exitValue());
        }
        return new DemoProcess(process, URI.create(said));
    }

    URI address() {
        return address;
    }

    /** The servers, each a process. */
    List<ProcessHandle> servers() {
        return process.children().toList();
    }

    /** Ends it as Ctrl-C does, and waits until it has. */
    @Override
    public void close() throws IOException {
        process.destroy();
        try {
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException("the demonstration did not end when it was told to");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
