package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.Outcome;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.Transport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Server 1 of a cluster, stepped by hand; what its peers say is up to the test. */
public final class SteppedNode implements AutoCloseable {

    public static final NodeId ONE = NodeId.of(1);
    public static final NodeId TWO = NodeId.of(2);
    public static final NodeId THREE = NodeId.of(3);

    /**
     * A state machine that records its commands, and first runs the test's hook. Takes snapshots if the test enables
     * them.
     */
    public static final class Recorder implements StateMachine {
        public final List<String> applied = new ArrayList<>();
        public Runnable before = () -> {};
        boolean takesSnapshots;
        Runnable beforeCapture = () -> {};
        Optional<IOException> writeFailure = Optional.empty();
        Runnable afterRestoreRead = () -> {};
        int openViews;

        @Override
        public byte[] apply(Command command) {
            before.run();
            String text = new String(command.data(), StandardCharsets.UTF_8);
            applied.add(command.index() + ":" + text);
            return command.data();
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            beforeCapture.run();
            return takesSnapshots ? Optional.of(new View(List.copyOf(applied))) : Optional.empty();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (byte[] part = in.readNBytes(1 << 16); part.length > 0; part = in.readNBytes(1 << 16)) {
                all.writeBytes(part);
                afterRestoreRead.run();
            }
            String text = all.toString(StandardCharsets.UTF_8);
            if (text.startsWith("nonsense")) {
                throw new IOException("nonsense");
            }
            applied.clear();
            text.lines().forEach(applied::add);
        }

        final class View implements SnapshotWriter {

            private final List<String> lines;

            View(List<String> lines) {
                this.lines = lines;
                openViews++;
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                if (writeFailure.isPresent()) {
                    throw writeFailure.get();
                }
                out.write(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
            }

            @Override
            public void close() {
                openViews--;
            }
        }
    }

    public final List<String> trace = new ArrayList<>();
    public final SteppedAgents agents = new SteppedAgents();
    public final TracedStorage storage;
    public final TracedTransport transport = new TracedTransport(trace);
    public final Recorder recorder = new Recorder();
    public final NodeRuntime node;
    private long nowNanos = 1_000_000_000_000L;

    public SteppedNode(int size) {
        this(size, config().build());
    }

    public SteppedNode(int size, RaftConfig config) {
        this(size, config, Runnable::run);
    }

    public SteppedNode(int size, RaftConfig config, Executor callbackExecutor) {
        this(voters(size), config, callbackExecutor, new MemoryStorage(), SupportedLevels.DEFAULT);
    }

    /** Creates a node that recovers from this store. The node joins a cluster if it is not among the given members. */
    public SteppedNode(Membership given, RaftConfig config, MemoryStorage store) {
        this(given, config, Runnable::run, store, SupportedLevels.DEFAULT);
    }

    private SteppedNode(
            Membership given,
            RaftConfig config,
            Executor callbackExecutor,
            MemoryStorage store,
            SupportedLevels levels) {
        this(given, config, callbackExecutor, store, levels, Optional.empty());
    }

    /** A node whose state machine is this one, not the recorder. */
    SteppedNode(int size, MemoryStorage store, SupportedLevels levels, StateMachine machine) {
        this(voters(size), config().build(), Runnable::run, store, levels, Optional.of(machine));
    }

    private SteppedNode(
            Membership given,
            RaftConfig config,
            Executor callbackExecutor,
            MemoryStorage store,
            SupportedLevels levels,
            Optional<StateMachine> machine) {
        storage = new TracedStorage(trace, store);
        node = new NodeRuntime(
                new NodeParts(
                        "test",
                        ONE,
                        given,
                        machine.orElse(recorder),
                        storage,
                        transport,
                        config,
                        callbackExecutor,
                        new EventEmitter(ONE),
                        NodeParts.Options.DEFAULT),
                new NodeEnvironment(() -> nowNanos, new SplittableRandom(5), agents, Probe.NONE),
                levels);
    }

    /** As the first leader it has no history id to commit, so it appends commands at once, as later leaders do. */
    static SteppedNode withoutHistoryId(int size, RaftConfig config) {
        return new SteppedNode(voters(size), config, Runnable::run, new MemoryStorage(), SupportedLevels.BASELINE);
    }

    /** The parts of server 1, with the default options. Callbacks run on the thread that completes a request. */
    static NodeParts parts(
            Membership given, StateMachine machine, Storage storage, Transport transport, RaftConfig config) {
        return new NodeParts(
                "test",
                ONE,
                given,
                machine,
                storage,
                transport,
                config,
                Runnable::run,
                new EventEmitter(ONE),
                NodeParts.Options.DEFAULT);
    }

    /** The same parts with another state machine and other options. */
    static NodeParts replacing(NodeParts parts, StateMachine machine, NodeParts.Options options) {
        return new NodeParts(
                parts.cluster(),
                parts.self(),
                parts.initialMembership(),
                machine,
                parts.storage(),
                parts.transport(),
                parts.config(),
                parts.callbackExecutor(),
                parts.events(),
                options);
    }

    public static Membership voters(long... ids) {
        return Membership.ofVoters(
                LongStream.of(ids).mapToObj(id -> Member.of(id, "local:" + id)).toList());
    }

    private static Membership voters(int size) {
        return voters(LongStream.rangeClosed(1, size).toArray());
    }

    public static RaftConfig.Builder config() {
        return RaftConfig.builder()
                .electionTimeout(Duration.ofSeconds(1))
                .heartbeatInterval(Duration.ofMillis(100))
                .preVote(false);
    }

    /** Reports the peers as unreachable once, so that the first election does not wait for learners that stay silent. */
    public SteppedNode start() {
        startWaitingForPeers();
        if (status().lastIndex() == 0) {
            transport.peers.forEach(peer -> transport.receiver().onUnreachable(peer.id()));
            agents.runAll();
        }
        return this;
    }

    SteppedNode startWaitingForPeers() {
        node.start();
        agents.runAll();
        return this;
    }

    /** Makes this node the leader of a new term, whose no-op no follower has acknowledged yet. */
    public SteppedNode elect() {
        int timeouts = 0;
        do {
            assertThat(timeouts++).as("election timeouts without a campaign").isLessThan(100);
            advance(Duration.ofSeconds(3));
        } while (status().role() == RaftRole.FOLLOWER); // a leader without replies first steps down
        // A first election needs every voter, and begins with a pre-vote. So does one after two terms without a leader.
        List<NodeId> others = status().membership().voters().stream()
                .filter(id -> !id.equals(ONE))
                .toList();
        for (NodeId voter : others) {
            if (status().role() == RaftRole.PRE_CANDIDATE) {
                receive(new PreVoteReply(status().term(), voter, ONE, status().term(), /* granted= */ true));
            }
        }
        for (NodeId voter : others) {
            if (!status().isLeader()) {
                receive(new RequestVoteReply(status().term(), voter, ONE, true));
            }
        }
        if (status().lastIndex() == 0) {
            others.forEach(this::reportEmpty);
        }
        assertThat(status().isLeader()).isTrue();
        return this;
    }

    /** Replies to the probe that follows the last vote of a first election. */
    void reportEmpty(NodeId voter) {
        transport.receive(
                new MessageHeader(History.NONE, false, Levels.BASELINE, SupportedLevels.DEFAULT, 0, 0, Readiness.READY),
                new LevelReply(voter, ONE, transport.lastNonce));
        agents.runAll();
    }

    /** Makes it the leader of a new term, whose no-op is committed. */
    public SteppedNode lead() {
        elect();
        acknowledge();
        assertThat(status().commitIndex()).isEqualTo(status().lastIndex());
        return this;
    }

    /** Applies 200 commands, after which a leader appends that many at once. */
    void warmUp() {
        for (int i = 0; i < 200; i++) {
            var _ = propose("warm-up");
            agents.runAll();
            acknowledge();
        }
        trace.clear();
    }

    /** Another server has everything this leader has. */
    public void acknowledge() {
        if (status().membership().members().size() > 1) {
            receive(new AppendEntriesAccepted(status().term(), TWO, ONE, status().lastIndex()));
        }
    }

    /** Advances the clock without running any agent. */
    void pause(Duration time) {
        nowNanos += time.toNanos();
    }

    /** Time passes, and everything that follows from it. */
    void advance(Duration time) {
        nowNanos += time.toNanos();
        agents.step("consensus");
        agents.runAll();
    }

    /** A message comes, and everything that follows from it. */
    public void receive(Message message) {
        transport.receive(message);
        agents.runAll();
    }

    /** A leader's AppendEntries after this log position, with one command for each text. */
    public static AppendEntries append(
            long term, NodeId leader, LogPosition previous, long commit, String... commands) {
        List<byte[]> payloads = Arrays.stream(commands).map(SteppedNode::bytes).toList();
        List<EntryRun> runs = payloads.isEmpty()
                ? List.of()
                : List.of(EntryRun.of(previous.index() + 1, term, EntryKind.COMMAND, payloads));
        return new AppendEntries(term, leader, ONE, previous, runs, commit);
    }

    public CompletableFuture<Applied> propose(String command) {
        return node.propose(bytes(command));
    }

    <T> CompletableFuture<T> read(Supplier<T> query) {
        return node.read(ReadPolicy.LINEARIZABLE, query);
    }

    /** Numbers of the questions that it has asked the leader for its reads since the last look. */
    List<Long> takeReadRequests() {
        return transport.takeSent().stream()
                .filter(ReadRequest.class::isInstance)
                .map(message -> ((ReadRequest) message).id())
                .toList();
    }

    public RaftStatus status() {
        return node.status();
    }

    public RunningNode running() {
        return node.lifecycle().started().orElseThrow();
    }

    public static LogPosition at(long index, long term) {
        return new LogPosition(index, term);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] bytes(int length) {
        return new byte[length];
    }

    static void assertRefused(CompletableFuture<?> future, ChangeRefusal reason) {
        assertThat(failureOf(future)).isInstanceOfSatisfying(ChangeRefusedException.class, e -> {
            assertThat(e.reason()).isEqualTo(reason);
            assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        });
    }

    static void assertRefused(CompletableFuture<?> future, Reason reason) {
        assertThat(failureOf(future)).isInstanceOfSatisfying(ProposalRefusedException.class, e -> {
            assertThat(e.reason()).isEqualTo(reason);
            assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        });
    }

    /** Asserts that the future has failed, and returns its exception. */
    public static Throwable failureOf(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        return future.handle((value, failure) -> failure).join(); // as a handler sees it, so a wrapper fails the test
    }

    @Override
    public void close() {
        node.close();
    }
}
