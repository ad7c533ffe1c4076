package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.remote.RaftClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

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
        client = RaftClient.builder()
                .cluster(Server.CLUSTER)
                .seeds(seed)
                .timeout(Duration.ofSeconds(60))
                .build();
    }

    /** Takes a name for the client's counters and one endpoint. The client must discover the others. */
    public static void main(String[] args) {
        try {
            Client client = new Client(args[0], args[1]);
            for (Scanner input = new Scanner(System.in, UTF_8); input.hasNextLine(); ) {
                List<String> words = List.of(input.nextLine().split("\t", -1));
                client.run(words.get(0), words.subList(1, words.size()));
                System.out.println("ok");
            }
        } catch (RuntimeException | AssertionError e) {
            LoggerFactory.getLogger(Client.class).error("Failed", e);
        }
        Runtime.getRuntime().halt(1);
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
