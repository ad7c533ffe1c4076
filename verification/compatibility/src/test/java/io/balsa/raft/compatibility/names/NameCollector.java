package io.balsa.raft.compatibility.names;

import io.balsa.raft.compatibility.changes.Excuses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Writes the {@link NameList}s of the build on its class path. */
public final class NameCollector {

    /** The directory of the released lists. */
    public static final Path RECORDED = Path.of("released");

    /** The files that it writes. */
    public static final List<String> LISTS =
            List.of("flags.txt", "routes.txt", "output.txt", "events.txt", "metrics.txt", "spring.txt");

    private NameCollector() {}

    /** One of the released lists, without what the changelog excuses. */
    public static NameList promised(String list) throws IOException {
        return NameList.read(RECORDED.resolve(list)).without(Excuses.ofThisRelease());
    }

    /** Takes the directory to write to, and prints {@code ok} when it is done. */
    public static void main(String[] args) {
        try {
            collect(Path.of(args[0]));
            System.out.println("ok");
        } catch (Exception | AssertionError | LinkageError e) {
            LoggerFactory.getLogger(NameCollector.class).error("Failed", e);
        }
        Runtime.getRuntime().halt(0); // also ends the servers
    }

    private static void collect(Path directory) throws Exception {
        Path data = Files.createDirectories(directory.resolve("data"));
        Deployment deployment = new Deployment(data);
        Flags.collect().write(directory.resolve("flags.txt"));
        Events.collect(data.resolve("events.log")).write(directory.resolve("events.txt"));
        SpringNames.collect(data).write(directory.resolve("spring.txt"));

        NameList released = promised("routes.txt");
        released.addAll(promised("output.txt"));
        Requests requests = new Requests(deployment, released);
        requests.run("running.txt");
        Metrics.collect(deployment).write(directory.resolve("metrics.txt"));
        deployment.stopAndCorrupt();
        requests.run("stopped.txt");
        requests.routes().write(directory.resolve("routes.txt"));
        requests.output().write(directory.resolve("output.txt"));
    }
}
