package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.remote.RaftClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link RaftClient} that runs one command for each line of standard input and replies {@code ok}. It exits at the
 * first failure or wrong result.
 */
public final class Client {

    private final String name;
    private final RaftClient client;
    private final List<CheckedGroup> groups = new ArrayList<>();
    private CompletableFuture<Void> load = CompletableFuture.completedFuture(null);
    private volatile boolean loading;

    private Client(String name, String seed) {
        this.name = name;
        client = connect(seed);
    }

    /** Takes a name for the client's counters and one endpoint. The client must discover the others. */
    public static void main(String[] args) {
        Steps.serve(new Client(args[0], args[1])::run);
    }

    /** Connects to a cluster of {@link Server}s. */
    public static RaftClient connect(String seed) {
        return RaftClient.builder()
                .cluster(Server.CLUSTER)
                .seeds(seed)
                .timeout(Duration.ofSeconds(60))
                .build();
    }

    private void run(String command, List<String> arguments) {
        switch (command) {
            case "use-group" -> groups.add(new CheckedGroup(client.group(Integer.parseInt(arguments.get(0))), name));
            case "check" -> check();
            case "start-load" -> startLoad();
            case "stop-load" -> stopLoad();
            case "balsa" -> runTool(arguments);
            default -> throw new IllegalArgumentException(command);
        }
    }

    private void check() {
        for (CheckedGroup group : groups) {
            group.write();
            group.checkSessions();
            group.checkReads();
        }
    }

    private void startLoad() {
        loading = true;
        load = CompletableFuture.runAsync(() -> {
            while (loading) {
                groups.forEach(CheckedGroup::write);
            }
        });
    }

    private void stopLoad() {
        loading = false;
        load.join();
    }

    private static void runTool(List<String> arguments) {
        PrintWriter log = new PrintWriter(System.err, true, UTF_8);
        int exitCode = BalsaMain.commandLine().setOut(log).execute(arguments.toArray(String[]::new));
        if (exitCode != 0) {
            throw new AssertionError("balsa " + arguments + " exited with " + exitCode);
        }
    }
}
