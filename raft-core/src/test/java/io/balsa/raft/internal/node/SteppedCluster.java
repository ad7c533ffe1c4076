package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.internal.core.message.HistoryMessage;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Several real nodes, all of them stepped by one thread on one clock, over a network that loses what a test wants lost. */
final class SteppedCluster implements AutoCloseable {

    private static final Duration TICK = Duration.ofMillis(50);
    private static final int FOR_EVER = 10_000;

    final List<Message> sent = new ArrayList<>();
    final List<Frame> lost = new ArrayList<>();
    Predicate<Message> loses = message -> false;
    SupportedLevels levels; // of the nodes that start from now on
    final Map<Long, CommandValidator> validators = new TreeMap<>();
    private final RaftConfig config;
    private final Membership founding;
    private final UnaryOperator<NodeParts> customize;
    private final SortedMap<Long, Server> servers = new TreeMap<>();
    final SortedMap<Long, MemoryStorage> stores = new TreeMap<>();
    private final Deque<Frame> network = new ArrayDeque<>();
    private long nowNanos = 1_000_000_000_000L;
    private long lives;
    private final Map<NodeId, Frame> frames = new TreeMap<>(); // the latest of each sender, for its header

    /** A node and what it is made of. */
    final class Server implements Transport {

        final SteppedNode.Recorder recorder = new SteppedNode.Recorder();
        final SteppedAgents agents = new SteppedAgents();
        final NodeRuntime node;
        private final Set<NodeId> senders = new TreeSet<>(); // a real transport learns their addresses
        private List<NodeId> peers = List.of();

        @Nullable
        Receiver receiver;

        Server(long id) {
            CommandValidator validator =
                    command -> validators.getOrDefault(id, any -> {}).validate(command);
            NodeParts parts = new NodeParts(
                    "test",
                    NodeId.of(id),
                    founding,
                    recorder,
                    stores.computeIfAbsent(id, any -> new MemoryStorage()),
                    this,
                    config,
                    Runnable::run,
                    new EventEmitter(NodeId.of(id)),
                    new NodeParts.Options(true, Map.of(), List.of(validator), false));
            node = new NodeRuntime(
                    customize.apply(parts),
                    new NodeEnvironment(() -> nowNanos, new SplittableRandom(++lives), agents, Probe.NONE),
                    levels);
        }

        RunningNode running() {
            return node.lifecycle().started().orElseThrow();
        }

        @Override
        public void start(NodeIdentity self, Receiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public void members(Collection<Member> members) {
            peers = members.stream().map(Member::id).toList();
        }

        @Override
        public void send(NodeId to, Frame frame) {
            Message message = MessageCodec.decode(frame.joined());
            if (!(message instanceof HistoryMessage)) {
                sent.add(message);
            }
            frames.put(message.from(), frame);
            if (loses.test(message)) {
                lost.add(frame);
            } else if (peers.contains(to) || senders.contains(to)) {
                network.add(frame);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    SteppedCluster(int size, RaftConfig config) {
        this(SteppedNode.voters(LongStream.rangeClosed(1, size).toArray()), config);
    }

    SteppedCluster(Membership founding, RaftConfig config) {
        this(founding, config, parts -> parts);
    }

    SteppedCluster(Membership founding, RaftConfig config, UnaryOperator<NodeParts> customize) {
        this(founding, config, SupportedLevels.DEFAULT, customize);
    }

    SteppedCluster(Membership founding, RaftConfig config, SupportedLevels levels, UnaryOperator<NodeParts> customize) {
        this.levels = levels;
        this.customize = customize;
        this.config = config;
        this.founding = founding;
        founding.members().keySet().forEach(id -> start(id.value()));
    }

    void start(long id) {
        Server server = new Server(id);
        servers.put(id, server);
        server.node.start();
        settle();
    }

    void stop(long id) {
        server(id).node.close();
        servers.remove(id);
    }

    /** The next time it starts, it remembers nothing. */
    void wipe(long id) {
        stores.remove(id);
    }

    boolean isRunning(long id) {
        return servers.containsKey(id);
    }

    Server server(long id) {
        Server server = servers.get(id);
        if (server == null) {
            throw new IllegalArgumentException("server " + id + " does not run");
        }
        return server;
    }

    RaftNode node(long id) {
        return server(id).node;
    }

    void assertRefused(CompletableFuture<?> request, ProposalRefusedException.Reason reason) {
        settle();
        assertThat(request)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        ProposalRefusedException.class,
                        e -> assertThat(e.reason()).isEqualTo(reason));
    }

    /** Delivers a duplicate or an invented message. */
    void deliver(Message message) {
        deliver(frameOf(message));
    }

    void deliver(Frame frame) {
        network.add(frame);
        settle();
    }

    /** The message as its sender would header it. */
    Frame frameOf(Message message) {
        List<ByteBuffer> parts = MessageCodec.encode(message);
        Frame latest = frames.get(message.from());
        if (latest != null && MessageCodec.headerBytes(latest.joined()) > 0) {
            byte[] header = new byte[MessageCodec.headerBytes(latest.joined())];
            latest.joined().get(header);
            parts = MessageCodec.encode(header, message);
        }
        return new Frame(Sender.GROUP, Lane.ENTRIES, parts);
    }

    /** Runs until every agent is idle and no message is in flight. */
    void settle() {
        for (int i = 0; i < FOR_EVER; i++) {
            servers.values().forEach(server -> server.agents.runAll());
            Frame frame = network.poll();
            if (frame == null) {
                return;
            }
            Message message = MessageCodec.decode(frame.joined());
            Server receiver = servers.get(message.to().value());
            if (receiver != null) {
                receiver.senders.add(message.from());
                Objects.requireNonNull(receiver.receiver).onFrame(message.from(), frame.group(), frame.joined());
            }
        }
        throw new AssertionError("the servers never stop sending messages");
    }

    /** Advances the clock without running any agent. */
    void pause(Duration time) {
        nowNanos += time.toNanos();
    }

    /** Time passes, and everything that follows from it. */
    void advance(Duration time) {
        for (long end = nowNanos + time.toNanos(); nowNanos < end; ) {
            nowNanos += TICK.toNanos();
            servers.values().forEach(server -> server.agents.step("consensus"));
            settle();
        }
    }

    /** Waits for a leader that all running nodes follow. */
    long awaitLeader() {
        for (int i = 0; i < 400; i++) {
            for (var each : servers.entrySet()) {
                long id = each.getKey();
                boolean followed = servers.values().stream()
                        .allMatch(server -> server.node
                                .status()
                                .leader()
                                .filter(leader -> leader.id().value() == id)
                                .isPresent());
                if (followed && each.getValue().node.status().isLeader()) {
                    return id;
                }
            }
            advance(TICK);
        }
        throw new AssertionError("there is no leader");
    }

    /** One that runs and does not lead. */
    long follower() {
        long leader = awaitLeader();
        return servers.keySet().stream().filter(id -> id != leader).findFirst().orElseThrow();
    }

    /** All that were sent of one kind. */
    <T extends Message> List<T> sent(Class<T> type) {
        return sent.stream().filter(type::isInstance).map(type::cast).toList();
    }

    CompletableFuture<Applied> propose(long id, String command) {
        CompletableFuture<Applied> future = server(id).node.propose(SteppedNode.bytes(command));
        settle();
        return future;
    }

    /** The commands that a server has applied, in their order. */
    List<String> applied(long id) {
        return server(id).recorder.applied.stream()
                .map(line -> line.substring(line.indexOf(':') + 1))
                .toList();
    }

    void assertNothingWaits() {
        servers.values()
                .forEach(server -> assertThat(server.running().pendingBytes()).isZero());
    }

    /** A store of one of three voters. The store holds only this first entry, without the enrolled store ids. */
    static MemoryStorage unmarkedStore(long id, EntryRun first) {
        GroupState unnamed = GroupState.decode(first.payload(1)).withInitialStores(Collections.emptySortedMap());
        MemoryStorage store = new MemoryStorage();
        store.open(new NodeIdentity("test", NodeId.of(id), 99), SteppedNode.voters(1, 2, 3));
        store.writeHardState(new HardState(first.term(), Optional.empty()));
        store.append(EntryRun.of(1, first.term(), EntryKind.NO_OP, List.of(unnamed.encode())));
        store.sync();
        store.close();
        return store;
    }

    @Override
    public void close() {
        servers.values().forEach(server -> server.node.close());
    }
}
