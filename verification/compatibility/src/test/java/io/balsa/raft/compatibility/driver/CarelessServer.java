package io.balsa.raft.compatibility.driver;

import static io.balsa.raft.compatibility.driver.SqlServer.retry;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.Levels;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.sqlite.SqliteCommands;
import io.balsa.raft.sqlite.SqliteMigration;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** A node whose commands are SQL and catch no error. A wrapper catches those of marked commands. */
public final class CarelessServer implements SqliteCommands {

    /** Starts a command whose exception the wrapper turns into a result. */
    public static final String CAUGHT = "/* caught */";

    /** What goes wrong on the way to application level 2. */
    public enum Flaw {
        MIGRATION,
        LEVEL_CHANGED,
        NONE
    }

    private final int id;
    private final Flaw flaw;
    private final SqliteStateMachine database;
    private final RaftNode node;
    private transient int levelChanges;

    private CarelessServer(String[] args) {
        id = Integer.parseInt(args[0]);
        flaw = Flaw.valueOf(args[2]);
        database = new SqliteStateMachine(Path.of(args[1], "state.db"), this);
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("careless")
                .id(id)
                .applicationLevels(1, 2)
                .config(RaftConfig.builder()
                        .electionTimeout(Duration.ofSeconds(5))
                        .forwardProposals(true)
                        .divergenceInterval(1)
                        .build())
                .storage(FileStorage.open(Path.of(args[1], "raft")))
                .transport(HttpTransport.builder()
                        .listen(URI.create(args[2 + id]).getAuthority())
                        .reconnect(Duration.ofMillis(20), Duration.ofMillis(200))
                        .build())
                .stateMachine(catchingWrapper());
        for (int member = 1; member < args.length - 2; member++) {
            builder.member(member, args[2 + member]);
        }
        node = builder.build();
    }

    private StateMachine catchingWrapper() {
        Class<?>[] interfaces = {DurableStateMachine.class, FileSnapshots.class};
        return (StateMachine) Proxy.newProxyInstance(getClass().getClassLoader(), interfaces, (self, method, args) -> {
            try {
                return method.invoke(database, args);
            } catch (InvocationTargetException e) {
                if (method.getName().equals("apply")
                        && new String(((Command) args[0]).data(), UTF_8).startsWith(CAUGHT)) {
                    return e.getCause().getClass().getSimpleName().getBytes(UTF_8);
                }
                throw e.getCause();
            }
        });
    }

    /** Takes the id, the directory, the flaw and all members' addresses. Each line of input has a step, its argument and its outcome. */
    public static void main(String[] args) throws IOException {
        CarelessServer server = new CarelessServer(args);
        BufferedReader steps = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try {
            server.node.start();
            System.out.println("ok");
            for (String line = steps.readLine(); line != null; line = steps.readLine()) {
                String[] step = line.split("\t", -1);
                String outcome = retry(() -> server.run(step[0], step[1]));
                if (!Pattern.matches(step[2], outcome)) {
                    throw new IllegalStateException(line + " ended with " + outcome);
                }
                System.out.println("ok");
            }
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(CarelessServer.class).error("Failed", e);
        }
        Runtime.getRuntime().halt(1);
    }

    private CompletableFuture<String> run(String step, String argument) {
        return switch (step) {
            case "offer" -> offerLeadership(Integer.parseInt(argument)).thenApply(leader -> "");
            case "propose" ->
                once(node.propose(argument.getBytes(UTF_8)).thenApply(applied -> new String(applied.result(), UTF_8)));
            case "activate" -> once(node.features().activate(new Levels(4, 2)).thenApply(levels -> "active"));
            case "await-level" ->
                node.barrier()
                        .thenApply(index -> node.levels()
                                .map(levels -> Integer.toString(levels.library()))
                                .filter(argument::equals)
                                .orElseThrow());
            case "query" ->
                node.read(ReadPolicy.LINEARIZABLE, () -> database.query(db -> SqlServer.value(db, argument)));
            case "problems" ->
                CompletableFuture.completedFuture(node.health().problems().toString());
            case "await-stop" ->
                node.terminated().handle((closed, failure) -> "stopped").orTimeout(1, TimeUnit.MINUTES);
            default -> throw new IllegalArgumentException(step);
        };
    }

    private CompletableFuture<?> offerLeadership(int successor) {
        return node.awaitLeader()
                .thenCompose(leader -> leader.id().value() == id && successor != id
                        ? node.transferLeadership(successor)
                        : CompletableFuture.completedFuture(leader.id()));
    }

    /** Turns a failure into an outcome, unless the request has done nothing and may succeed later. */
    private static CompletableFuture<String> once(CompletableFuture<String> request) {
        return request.exceptionallyCompose(failure -> {
            Throwable cause = failure.getCause();
            if (cause instanceof ProposalRefusedException refused
                    && !refused.reason().isRetryable()) {
                return CompletableFuture.completedFuture(refused.reason().name());
            }
            return cause instanceof NotLeaderException || cause instanceof ProposalRefusedException
                    ? request
                    : CompletableFuture.completedFuture(cause.toString());
        });
    }

    @Override
    public void initialize(Connection db) throws SQLException {
        SqlServer.update(db, "CREATE TABLE notes (text); CREATE TABLE keys (key UNIQUE)");
    }

    @Override
    public Map<Integer, SqliteMigration> migrations() {
        return Map.of(2, db -> SqlServer.update(db, flaw == Flaw.MIGRATION ? "DROP TABLE missing" : "DROP TABLE keys"));
    }

    /** Replicas differ if one of them calls it twice. */
    @Override
    public void levelChanged(Connection db, int from, int to) throws SQLException {
        String table = flaw == Flaw.LEVEL_CHANGED ? "missing" : "notes";
        SqlServer.update(db, "INSERT INTO " + table + " VALUES ('change" + ++levelChanges + "')");
    }

    @Override
    public byte[] apply(Connection db, Command command) throws SQLException {
        SqlServer.update(db, new String(command.data(), UTF_8));
        return "applied".getBytes(UTF_8);
    }
}
