package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.sqlite.SqliteStateMachine;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.transport.http.HttpTransport;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The child process of {@link DatabaseCrashTest}. Each request and reply is a line that begins with the request's id. */
final class LedgerServer {

    static final int SEGMENT_BYTES = 64 << 10;
    static final int SNAPSHOT_ENTRIES = 100;

    /** The ids of the lines that the server sends without a request. */
    static final String PAUSED = "paused";

    static final String STOPPED = "stopped";

    enum Database {
        SQLITE,
        ROCKSDB
    }

    /** The point at which installing a peer's snapshot blocks forever, so that a kill is sure to hit that point. */
    enum Pause {
        NEVER,
        /** After some chunks, before the snapshot is published. */
        RECEIVING,
        /** Reported when the adapter's restore begins. The server blocks before the records are committed. */
        RESTORING,
        /** Reported when the adapter's restore has ended. The server also blocks before the records are committed. */
        RESTORED
    }

    private interface Interceptor {
        Object call(String method, Callable<Object> original) throws Exception;
    }

    private final Pause pause;
    private final RaftNode node;
    private final Supplier<Object> balances;
    private final AtomicInteger chunks = new AtomicInteger();
    private volatile boolean rebuilt;

    private LedgerServer(Database database, Pause pause, int id, List<String> ports) {
        this.pause = pause;
        DurableStateMachine machine;
        if (database == Database.SQLITE) {
            SqliteStateMachine sqlite = new SqliteStateMachine(Path.of("ledger.db"), new Ledger());
            balances = () -> sqlite.query(Ledger::balances);
            machine = sqlite;
        } else {
            RocksStateMachine rocks = new RocksStateMachine(Path.of("ledger.db"), new RocksLedger());
            balances = () -> rocks.query(RocksLedger::balances);
            machine = rocks;
        }
        Storage storage = FileStorage.builder(new NioDisk(Path.of("raft")))
                .segmentBytes(SEGMENT_BYTES)
                .build();
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("ledger")
                .id(id)
                .stateMachine((DurableStateMachine)
                        intercept(machine, this::onMachine, DurableStateMachine.class, FileSnapshots.class))
                .storage((Storage) intercept(storage, this::onStorage, Storage.class))
                .transport(HttpTransport.builder()
                        .listen("127.0.0.1:" + ports.get(id - 1))
                        .reconnect(Duration.ofMillis(20), Duration.ofMillis(100))
                        .build())
                .config(config());
        for (int member = 1; member <= ports.size(); member++) {
            builder.member(member, "http://127.0.0.1:" + ports.get(member - 1));
        }
        node = builder.build();
    }

    private static RaftConfig config() {
        return RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(400))
                .heartbeatInterval(Duration.ofMillis(40))
                .forwardProposals(true)
                .divergenceInterval(16)
                .snapshots(SnapshotConfig.builder()
                        .everyEntries(SNAPSHOT_ENTRIES)
                        .trailingEntries(20)
                        .minLogPercent(0)
                        .chunkBytes(8 << 10)
                        .build())
                .build();
    }

    /** Arguments: database, pause, id and the ports of all nodes. */
    public static void main(String[] args) {
        LedgerServer server = new LedgerServer(
                Database.valueOf(args[0]),
                Pause.valueOf(args[1]),
                Integer.parseInt(args[2]),
                List.of(args).subList(3, args.length));
        server.node.start();
        reply(STOPPED, server.node.terminated());
        for (Scanner input = new Scanner(System.in, UTF_8); input.hasNextLine(); ) {
            String[] words = input.nextLine().split(" ", 5);
            reply(words[0], server.serve(words));
        }
        Runtime.getRuntime().halt(0);
    }

    private CompletableFuture<?> serve(String[] words) {
        return switch (words[1]) {
            case "open" ->
                RaftSession.open(node.sessions(), 1L << 40, SessionRetry.never())
                        .thenApply(RaftSession::id);
            case "transfer" -> transfer(Long.parseLong(words[2]), Long.parseLong(words[3]), words[4].getBytes(UTF_8));
            case "balances" -> node.read(ReadPolicy.LINEARIZABLE, balances);
            case "divergences" -> CompletableFuture.completedFuture(node.divergences());
            case "leads" -> CompletableFuture.completedFuture(node.status().isLeader());
            case "rebuilt" -> CompletableFuture.completedFuture(rebuilt);
            default -> throw new IllegalArgumentException(words[1]);
        };
    }

    private CompletableFuture<String> transfer(long session, long sequence, byte[] command) {
        return RaftSession.resume(
                        node.sessions(),
                        session,
                        sequence + 1,
                        new TreeMap<>(Map.of(sequence, command)),
                        SessionRetry.never())
                .resolve(sequence)
                .thenApply(applied -> new String(applied.result(), UTF_8) + " at " + applied.index());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback reports both outcomes
    private static void reply(String id, CompletableFuture<?> future) {
        future.whenComplete((value, failure) -> {
            String causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                    .toList()
                    .toString();
            System.out.println(id + (failure == null ? " ok " + value : " failed " + causes.replace('\n', ' ')));
        });
    }

    private Object onStorage(String method, Callable<Object> original) throws Exception {
        Object result = original.call();
        return method.equals("receiveSnapshot") ? intercept(result, this::onSink, SnapshotSink.class) : result;
    }

    private Object onSink(String method, Callable<Object> original) throws Exception {
        boolean midway = method.equals("commit") || (method.equals("write") && chunks.incrementAndGet() > 2);
        if (midway && pause == Pause.RECEIVING) {
            announce(Pause.RECEIVING);
            new CompletableFuture<>().join();
        }
        return original.call();
    }

    private Object onMachine(String method, Callable<Object> original) throws Exception {
        if (!method.equals("restore") && !method.equals("clear")) {
            return original.call();
        }
        if (chunks.get() == 0) {
            rebuilt = true;
            return original.call();
        }
        announce(Pause.RESTORING);
        Object result = original.call();
        announce(Pause.RESTORED);
        return pause == Pause.RESTORING || pause == Pause.RESTORED ? new CompletableFuture<>().join() : result;
    }

    private void announce(Pause reached) {
        if (pause == reached) {
            System.out.println(PAUSED + " ok " + reached);
        }
    }

    private static Object intercept(Object target, Interceptor interceptor, Class<?>... types) {
        return Proxy.newProxyInstance(LedgerServer.class.getClassLoader(), types, (proxy, method, args) -> {
            try {
                return interceptor.call(method.getName(), () -> method.invoke(target, args));
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }
}
