package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** A {@link SteppedCluster} of state machines that can be made to diverge. It captures the nodes' log output. */
final class TallyCluster implements AutoCloseable {

    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    /** Counts commands, and returns the count. A test can make it miscount. */
    static final class Tally implements StateMachine {
        private LongPredicate errsAt = index -> false;
        private long count;
        private int extraBytes; // in each result

        @Override
        public byte[] apply(Command command) {
            count += errsAt.test(command.index()) ? 1000 : 1;
            return ByteBuffer.allocate(Long.BYTES + extraBytes).putLong(count).array();
        }

        /** From now on it is wrong at these indexes. */
        void errAt(LongPredicate indexes) {
            errsAt = indexes;
        }

        long count() {
            return count;
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            byte[] captured = ByteBuffer.allocate(Long.BYTES).putLong(count).array();
            return Optional.of(out -> out.write(captured));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    /** One server across restarts, with the state machine and node of its latest start. */
    final class Server {
        final long id;
        Tally tally;
        RaftNode node;

        Server(long id) {
            this.id = id;
            attach();
        }

        private void attach() {
            tally = tallies.get(NodeId.of(id));
            node = stepped.node(id);
        }

        void stop() {
            stepped.stop(id);
        }

        void start() {
            stepped.start(id);
            attach();
        }

        /** Restarts the server with these settings, and with results whose length depends on their version. */
        void deploy(RaftConfig config) {
            stop();
            deployed.put(NodeId.of(id), config);
            start();
        }

        void wipe() {
            stepped.wipe(id);
        }
    }

    /** The messages that were not lost. */
    final List<Message> sent = new ArrayList<>();

    /** Sees each new state machine before its node replays the log. */
    Consumer<Tally> beforeStart = tally -> {};

    private final String name = "stepped-" + CLUSTERS.incrementAndGet();
    private final Map<NodeId, Tally> tallies = new HashMap<>();
    private final Map<NodeId, RaftConfig> deployed = new HashMap<>();
    private final CapturedLog log = CapturedLog.ofWarnings();
    private final SteppedCluster stepped;
    private final List<Server> servers;

    TallyCluster(int size, RaftConfig config) {
        this(size, config, SupportedLevels.DEFAULT);
    }

    TallyCluster(int size, RaftConfig config, SupportedLevels levels) {
        long[] ids = LongStream.rangeClosed(1, size).toArray();
        Membership voters = SteppedNode.voters(ids);
        stepped = new SteppedCluster(voters, config, levels, parts -> {
            Tally tally = new Tally();
            RaftConfig own = deployed.getOrDefault(parts.self(), config);
            tally.extraBytes = own.resultsVersion();
            beforeStart.accept(tally);
            tallies.put(parts.self(), tally);
            return new NodeParts(
                    name,
                    parts.self(),
                    voters,
                    tally,
                    parts.storage(),
                    parts.transport(),
                    own,
                    Runnable::run,
                    new EventEmitter(parts.self()),
                    NodeParts.Options.DEFAULT);
        });
        servers = LongStream.of(ids).mapToObj(Server::new).toList();
        lose(message -> false);
        advance(Duration.ofSeconds(4)); // long enough for a leader to be elected and to record the store ids
    }

    void supportAllLevels() {
        stepped.levels = SupportedLevels.DEFAULT;
    }

    Server server(long id) {
        return servers.get((int) id - 1);
    }

    List<Server> servers() {
        return servers;
    }

    List<Server> others(Server... except) {
        return servers.stream()
                .filter(server -> !List.of(except).contains(server))
                .toList();
    }

    /** Drops matching messages from now on. */
    void lose(Predicate<Message> lost) {
        stepped.loses = message -> {
            if (lost.test(message)) {
                return true;
            }
            sent.add(message);
            return false;
        };
    }

    void cutOff(Server server) {
        NodeId id = NodeId.of(server.id);
        lose(message -> message.from().equals(id) || message.to().equals(id));
    }

    void settle() {
        stepped.settle();
    }

    void advance(Duration time) {
        stepped.advance(time);
    }

    /** Waits for a leader with a committed entry. Unlike {@link SteppedCluster#awaitLeader}, it allows a server to be partitioned. */
    Server leader() {
        for (int i = 0; i < 200; i++) {
            Optional<Server> leader = servers.stream()
                    .filter(server ->
                            stepped.isRunning(server.id) && server.node.status().isLeader())
                    .max(Comparator.comparingLong(server -> server.node.status().term()));
            if (leader.isPresent() && leader.get().node.status().commitIndex() > 0) {
                return leader.get();
            }
            advance(Duration.ofMillis(50));
        }
        throw new AssertionError("no leader was elected");
    }

    /** Proposes commands one at a time until the leader's log reaches this index. */
    void fillUpTo(long index) {
        while (leader().node.status().lastIndex() < index) {
            assertThat(propose()).isCompleted();
        }
        advance(Duration.ofMillis(200)); // so that all servers learn the commit index
    }

    CompletableFuture<Applied> propose() {
        CompletableFuture<Applied> future = leader().node.propose(new byte[] {1});
        settle();
        return future;
    }

    /** Returns the lines that this cluster has logged at this level. Each line starts with the level. */
    List<String> logged(Level level) {
        return log.containing("cluster=" + name + " ").stream()
                .filter(line -> line.startsWith(level + " "))
                .toList();
    }

    @Override
    public void close() {
        stepped.close();
        log.close();
    }
}
