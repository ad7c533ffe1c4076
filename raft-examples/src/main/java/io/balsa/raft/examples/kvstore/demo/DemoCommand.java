package io.balsa.raft.examples.kvstore.demo;

import io.balsa.raft.examples.Directories;
import io.balsa.raft.examples.kvstore.cli.Subcommand;
import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;

/** {@code kvstore demo}: shows that killing the leader loses no acknowledged write. */
@Command(
        name = "demo",
        description = "Runs three local nodes, kills the leader under load, and checks that no acknowledged"
                + " write is lost. Takes about 30 seconds. With --serve, you inject the faults from a browser.")
public final class DemoCommand extends Subcommand {

    @Option(names = "--keep", description = "Keep the nodes' files.")
    private boolean keep;

    @Option(names = "--json", description = "Print the result as JSON, and progress to standard error.")
    private boolean json;

    @Option(
            names = "--serve",
            arity = "0..1",
            fallbackValue = "127.0.0.1:0",
            paramLabel = "HOST:PORT",
            description = "Serve a page to write to, pause, kill and partition the nodes, until Ctrl-C. It has no"
                    + " authentication (default: ${FALLBACK-VALUE}, any free port).")
    private @Nullable Endpoint serve;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = json ? spec.commandLine().getErr() : out();
        Path directory = Files.createTempDirectory("balsa-demo-");
        if (serve != null) {
            serve(serve, directory, out);
            return ExitCode.OK;
        }
        boolean passed = false;
        try {
            passed = new Demo(directory, line -> {
                        out.println(Ansi.AUTO.string(line));
                        out.flush();
                    })
                    .run();
        } finally {
            if (passed && !keep) {
                Directories.delete(directory);
            } else {
                out.println("The nodes' files and logs are in " + directory);
            }
        }
        if (json) {
            out().println(JsonMapper.shared().writeValueAsString(Map.of("everyCheckHeld", passed)));
        }
        return passed ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void serve(Endpoint address, Path directory, PrintWriter out) throws IOException {
        LiveDemo demo = LiveDemo.start(address, directory);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(demo, directory), "kv-demo-shutdown"));
        out.println(Ansi.AUTO.string("Three nodes are running. The live page is at @|bold " + demo.address() + "|@"));
        out.println("Ctrl-C stops them." + (keep ? " Their files and logs are in " + directory : ""));
        out.flush();
        demo.closed().join();
    }

    private void end(LiveDemo demo, Path directory) {
        demo.close();
        if (!keep) {
            try {
                Directories.delete(directory);
            } catch (IOException e) {
                // The files are in the temporary directory, so leaving them is harmless.
            }
        }
    }
}
