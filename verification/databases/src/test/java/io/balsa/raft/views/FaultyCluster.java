package io.balsa.raft.views;

import static org.awaitility.Awaitility.await;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.SnapshotEvent;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.views.VersionHistory.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Three real nodes that run {@link Versions} under load and faults. The seed orders the faults, but does not decide the threads' timing. */
final class FaultyCluster implements AutoCloseable {

    private enum Fault {
        TRANSFER,
        /** The old leader hears nothing once it has sent its TimeoutNow. */
        DEAF_TRANSFER,
        ISOLATED_LEADER,
        /** It falls behind the leader's log, and gets a snapshot. */
        ISOLATED_FOLLOWER,
        RESTART,
        LEVEL_CHANGE
    }

    private static final List<Long> IDS = List.of(1L, 2L, 3L);

    private final Store store;
    private final Path directory;
    private final Random random;
    private final VersionHistory history = new VersionHistory();
    private final Map<Long, Server> servers = new ConcurrentHashMap<>();
    private final List<Thread> callers = new ArrayList<>();

    /** The faults must cause elections, and the check accepts any number of them. */
    private final Nodes nodes = new Nodes("views")
            .config(config -> config.electionTimeout(Duration.ofMillis(600)).heartbeatInterval(Duration.ofMillis(60)))
            .config(config -> config.leaseReads(true)
                    .forwardProposals(true)
                    .snapshots(SnapshotConfig.builder()
                            .everyEntries(60)
                            .minLogPercent(0)
                            .trailingEntries(0)
                            .build()));

    private volatile boolean deafens;
    private volatile boolean done;

    private FaultyCluster(Store store, Path directory, long seed) {
        this.store = store;
        this.directory = directory;
        random = new Random(seed);
    }

    /** Runs rounds that each have every fault once, and ends early at a violation. */
    static VersionHistory run(Store store, Path directory, long seed, int rounds) {
        try (FaultyCluster cluster = new FaultyCluster(store, directory, seed)) {
            IDS.forEach(cluster::start);
            IDS.forEach(cluster::startCallers);
            for (int round = 0; round < rounds; round++) {
                cluster.runRound();
            }
            return cluster.history;
        }
    }

    private void start(long id) {
        RaftNode node = nodes.add(nodes.builder(id, IDS.size())
                .applicationLevels(1, Store.MAX_LEVEL)
                .storage(FileStorage.open(directory.resolve("raft-" + id)))
                .transport(new PausingTransport(id))
                .stateMachine(store.machine(
                        directory.resolve("store-" + id), new Versions(() -> history.count("query on a view")))));
        var _ = node.events().subscribe(EventLevel.INFO, 1_000, event -> {
            if (event instanceof SnapshotEvent.Completed) {
                history.count("restore");
            }
        });
        node.start();
        servers.put(id, new Server(Store.PROTOCOL.client(node), new AtomicLong()));
    }

    private void startCallers(long id) {
        startCaller(id, 2, Duration.ofMillis(2), history::write);
        for (ReadPolicy policy : ReadPolicy.values()) {
            startCaller(id, 8, Duration.ofNanos(500_000), server -> history.read(server, policy));
        }
    }

    private void startCaller(long id, int outstanding, Duration gap, Function<Server, CompletableFuture<?>> request) {
        Thread caller = new Thread(() -> {
            Semaphore slots = new Semaphore(outstanding);
            while (!done) {
                if (slots.tryAcquire()) {
                    var _ = request.apply(servers.get(id)).thenRun(slots::release);
                }
                LockSupport.parkNanos(gap.toNanos());
            }
            if (!awaitAll(slots, outstanding)) {
                history.report("a request never ended");
            }
        });
        callers.add(caller);
        caller.start();
    }

    private static boolean awaitAll(Semaphore slots, int count) {
        try {
            return slots.tryAcquire(count, 1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void runRound() {
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, random);
        for (Fault fault : faults) {
            awaitWrites(100);
            if (!history.violations().isEmpty()) {
                return;
            }
            inject(fault, nodes.leader());
            nodes.network.heal();
            history.count(fault.name());
        }
    }

    private void awaitWrites(long more) {
        long goal = history.counts().getOrDefault("write", 0L) + more;
        await("further writes")
                .until(() -> history.counts().getOrDefault("write", 0L) >= goal
                        || !history.violations().isEmpty());
    }

    private void inject(Fault fault, RaftNode leader) {
        long id = leader.identity().node().value();
        long follower = 1 + (id + random.nextInt(2)) % IDS.size();
        switch (fault) {
            case TRANSFER, DEAF_TRANSFER -> {
                deafens = fault == Fault.DEAF_TRANSFER;
                leader.transferLeadership(follower)
                        .handle((next, failure) -> fault)
                        .join();
                awaitWrites(20);
                deafens = false;
            }
            case ISOLATED_LEADER, ISOLATED_FOLLOWER -> {
                isolate(fault == Fault.ISOLATED_LEADER ? id : follower);
                awaitWrites(200);
            }
            case RESTART -> restart(IDS.get(random.nextInt(IDS.size())));
            case LEVEL_CHANGE -> raiseLevel(leader);
        }
    }

    private void isolate(long id) {
        deafen(id);
        IDS.forEach(other -> nodes.network.cut(NodeId.of(id), NodeId.of(other)));
    }

    private void deafen(long id) {
        IDS.forEach(other -> nodes.network.cut(NodeId.of(other), NodeId.of(id)));
    }

    private void restart(long id) {
        stop(nodes.get(id));
        awaitWrites(20);
        start(id);
    }

    private void stop(RaftNode node) {
        if (node.terminated().isDone()) {
            history.report("a node failed: "
                    + node.terminated().handle((nothing, failure) -> failure).join());
        }
        node.close();
    }

    private void raiseLevel(RaftNode leader) {
        Levels now = leader.levels().orElseThrow();
        leader.features()
                .activate(new Levels(now.library(), now.application() + 1))
                .thenRun(() -> history.count("new level"))
                .handle((nothing, refusal) -> now)
                .join();
    }

    @Override
    public void close() {
        done = true;
        nodes.all().forEach(this::stop);
        nodes.close();
        await().atMost(Duration.ofMinutes(2)).until(() -> callers.stream().noneMatch(Thread::isAlive));
    }

    /** Pauses right after sending, when peers can already act on what the node has not yet published. */
    private final class PausingTransport extends ForwardingTransport {
        private final long id;

        PausingTransport(long id) {
            super(nodes.network.transport());
            this.id = id;
        }

        @Override
        public void send(NodeId to, Frame frame) {
            if (deafens && frame.group() == 0 && MessageCodec.decode(frame.joined()) instanceof TimeoutNow) {
                deafen(id);
            }
            super.send(to, frame);
        }

        @Override
        public void flush() {
            super.flush();
            Versions.pause(10, 8);
        }
    }
}
