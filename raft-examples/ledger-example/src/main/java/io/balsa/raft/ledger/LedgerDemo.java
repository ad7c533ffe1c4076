package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Runs three ledger nodes in one process and reads transfers from standard input. The databases survive a restart. */
public final class LedgerDemo implements AutoCloseable {

    private static final int NODES = 3;
    private static final int TIMEOUT_SECONDS = 30;

    private final List<HttpTransport> transports = new ArrayList<>();
    private final List<SqliteStateMachine> databases = new ArrayList<>();
    private final List<RaftNode> nodes = new ArrayList<>();

    private LedgerDemo() {}

    /** The optional argument is the data directory. */
    public static void main(String[] args) throws InterruptedException {
        if (args.length > 1 || (args.length == 1 && args[0].startsWith("-"))) {
            System.err.println("Usage: java -jar ledger.jar [DIRECTORY]    (default: ledger-data)");
            System.exit(args[0].equals("--help") ? 0 : 2);
        }
        try {
            run(
                    Path.of(args.length == 0 ? "ledger-data" : args[0]),
                    new Scanner(System.in, UTF_8),
                    System.out::println);
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            System.err.println("The ledger stopped: " + e);
            System.exit(1);
        }
    }

    static void run(Path directory, Scanner input, Consumer<String> output)
            throws InterruptedException, ExecutionException, TimeoutException {
        try (LedgerDemo demo = new LedgerDemo()) {
            demo.start(directory);
            RaftSession session = result(RaftSession.open(demo.nodes.get(0).sessions()));
            output.accept("Three nodes keep their data in " + directory + ".");
            demo.showBalances(output);
            output.accept("Type transfers such as \"bank alice 100\" or \"alice bob 30 rent\". Ctrl-D quits.");
            while (input.hasNextLine()) {
                try {
                    Applied applied =
                            result(session.propose(input.nextLine().strip().getBytes(UTF_8)));
                    output.accept(new String(applied.result(), UTF_8));
                    demo.showBalances(output);
                } catch (ExecutionException e) {
                    output.accept(String.valueOf(
                            Objects.requireNonNullElse(e.getCause(), e).getMessage()));
                }
            }
        }
    }

    private void start(Path directory) {
        for (int id = 1; id <= NODES; id++) {
            HttpTransport transport =
                    HttpTransport.builder().listen("127.0.0.1:0").build();
            transports.add(transport);
            transport.bind();
        }
        for (int id = 1; id <= NODES; id++) {
            nodes.add(build(id, directory.resolve("node-" + id)));
        }
        nodes.forEach(RaftNode::start);
    }

    private RaftNode build(int id, Path home) {
        SqliteStateMachine database = new SqliteStateMachine(home.resolve("ledger.db"), new Ledger());
        RaftNode.Builder builder = RaftNode.builder()
                .stateMachine(database)
                .validator(Transfer::parse)
                .storage(FileStorage.open(home.resolve("raft")));
        databases.add(database);
        for (int member = 1; member <= NODES; member++) {
            // The demo takes new ports at each start, so it overrides the stored addresses. A real cluster has fixed
            // addresses.
            String address = "http://" + transports.get(member - 1).address();
            builder.member(member, address).addressOverride(member, address);
        }
        return builder.cluster("ledger")
                .id(id)
                .transport(transports.get(id - 1))
                .config(RaftConfig.builder()
                        .forwardProposals(true)
                        .transferOnClose(false)
                        .build())
                .build();
    }

    private void showBalances(Consumer<String> output)
            throws InterruptedException, ExecutionException, TimeoutException {
        for (int i = 0; i < NODES; i++) {
            RaftNode node = nodes.get(i);
            SqliteStateMachine database = databases.get(i);
            result(node.awaitLeader());
            var balances = node.read(ReadPolicy.LINEARIZABLE, () -> database.query(Ledger::balances));
            output.accept("  node " + (i + 1) + ": " + result(balances));
        }
    }

    private static <T> T result(Future<T> future) throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        nodes.forEach(RaftNode::close);
        transports.forEach(HttpTransport::close);
    }
}
