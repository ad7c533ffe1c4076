package io.balsa.raft.examples.advanced;

import static io.balsa.raft.examples.cluster.Cluster.until;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventType;
import io.balsa.raft.examples.cluster.Cluster;
import io.balsa.raft.examples.cluster.Cluster.Server;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Demonstrates and checks each feature in turn; throws on the first failed check. */
final class AdvancedFeatures {

    private static final int COMMANDS = 1000;

    private final Cluster<Total> cluster;
    private final LocalNetwork network;
    private final Set<EventType> events = new ConcurrentSkipListSet<>();

    private AdvancedFeatures(Cluster<Total> cluster, LocalNetwork network) {
        this.cluster = cluster;
        this.network = network;
    }

    public static void main(String[] args) throws Exception {
        try (LocalNetwork network = new LocalNetwork(1);
                Cluster<Total> cluster = new Cluster<>()) {
            AdvancedFeatures features = new AdvancedFeatures(cluster, network);
            for (long id = 1; id <= 3; id++) {
                features.start(id, RaftNode.builder());
            }
            features.batching();
            features.reads();
            features.preVote();
            features.checkQuorum();
            features.snapshots();
            features.learner();
            features.transfer();
            features.removal();
            features.sessions();
            features.events();
        }
    }

    private Server<Total> start(long id, RaftNode.Builder builder) {
        builder.cluster("advanced")
                .id(id)
                .member(1, "server-1")
                .member(2, "server-2")
                .member(3, "server-3")
                .storage(new MemoryStorage())
                .transport(network.transport())
                .config(RaftConfig.builder()
                        .leaseReads(true)
                        .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                        .build());
        Server<Total> server = cluster.add(builder, new Total());
        server.node().events().subscribe(EventLevel.INFO, 1000, event -> events.add(event.type()));
        server.node().start();
        return server;
    }

    /** A caller need not wait for one command before it proposes the next. The leader batches pending commands. */
    private void batching() throws InterruptedException, ExecutionException {
        RaftNode leader = cluster.leader().node();
        List<CompletableFuture<Applied>> results = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            results.add(leader.propose(Total.add(1)));
        }
        for (CompletableFuture<Applied> result : results) {
            result.get();
        }
        long writes = leader.metrics().log().writes();
        show("batching", writes < COMMANDS, COMMANDS + " commands were batched into " + writes + " disk writes");
    }

    private void reads() throws InterruptedException, ExecutionException {
        Server<Total> follower = cluster.follower();
        long confirmed = follower.node()
                .read(ReadPolicy.LINEARIZABLE, follower.state()::total)
                .get();
        show("ReadIndex", confirmed == COMMANDS, "a follower waited for the leader's read index and read " + confirmed);
        Server<Total> leader = cluster.leader();
        long leased =
                leader.node().read(ReadPolicy.LEASE, leader.state()::total).get();
        show("lease read", leased == COMMANDS, "the leader read " + leased + " without contacting a quorum");
    }

    /** Without PreVote, the partitioned follower would return with a higher term and depose the leader. */
    private void preVote() {
        Server<Total> leader = cluster.leader();
        long term = leader.node().status().term();
        Server<Total> isolated = cluster.follower();
        network.partition(Set.of(isolated.id()));
        until("the follower starts a pre-vote", () -> isolated.node().status().role() == RaftRole.PRE_CANDIDATE);
        network.heal();
        until("the follower rejoins", () -> isolated.node().status().role() == RaftRole.FOLLOWER);
        boolean undisturbed =
                leader.node().status().isLeader() && leader.node().status().term() == term;
        show("PreVote", undisturbed, isolated + " was partitioned and rejoined without disrupting the leader");
    }

    private void checkQuorum() {
        Server<Total> old = cluster.leader();
        network.partition(Set.of(old.id()));
        until("the leader steps down", () -> !old.node().status().isLeader());
        Server<Total> next = cluster.leader();
        network.heal();
        show("CheckQuorum", !next.equals(old), old + " was partitioned and stepped down; " + next + " leads");
    }

    private void snapshots() throws InterruptedException, ExecutionException {
        RaftNode leader = cluster.leader().node();
        SnapshotInfo snapshot = leader.snapshots().trigger().get();
        show("snapshot", snapshot.index() >= COMMANDS, snapshot + " replaces the log up to its index");
    }

    /**
     * The log has been compacted, so a new server first receives the snapshot. The server joins as a learner, which has
     * no vote and so cannot delay commits while it catches up.
     */
    private void learner() throws InterruptedException, ExecutionException {
        RaftNode leader = cluster.leader().node();
        Server<Total> fourth = start(4, RaftNode.builder().join());
        Membership before = leader.membership().addLearner(4, "server-4").get();
        long total = fourth.node()
                .read(ReadPolicy.LOCAL, leader.status().appliedIndex(), fourth.state()::total)
                .get();
        long received = fourth.node().metrics().snapshots().received();
        show("compaction", received == 1 && total == COMMANDS, "node 4 caught up from a snapshot");
        // The leader refuses to promote a learner until it knows that the learner has caught up.
        until(
                "node 4 has no replication lag",
                () -> leader.members().stream()
                        .anyMatch(member ->
                                member.id().equals(fourth.id()) && member.lag().equals(OptionalLong.of(0))));
        Membership after = leader.membership().promote(4).get();
        boolean promoted = before.isLearner(fourth.id()) && after.isVoter(fourth.id());
        show("learner", promoted, "node 4 caught up and became a voter");
    }

    private void transfer() throws InterruptedException, ExecutionException {
        NodeId next = cluster.leader().node().transferLeadership(4).get();
        show("leadership transfer", next.equals(NodeId.of(4)), "node 4 leads, without an election timeout");
    }

    private void removal() throws InterruptedException, ExecutionException {
        Server<Total> leaving = cluster.follower();
        Membership left = remove(leaving.id());
        cluster.stop(leaving);
        show(
                "membership change",
                !left.contains(leaving.id()),
                leaving + " was removed; voters: " + left.voters().size());
    }

    /**
     * Unlike {@code remove}, {@code ensure} waits if the leader is newly elected or is still committing another change.
     */
    private Membership remove(NodeId id) throws InterruptedException, ExecutionException {
        return cluster.leader()
                .node()
                .membership()
                .ensure(MembershipChange.begin().remove(id))
                .get();
    }

    /** The first reply is lost, so the client retries. Without a session, the command would be applied twice. */
    private void sessions() throws InterruptedException, ExecutionException {
        RaftNode leader = cluster.leader().node();
        RaftSession session = RaftSession.open(leader.sessions(), 1_000_000, SessionRetry.times(3))
                .get();
        AtomicInteger requests = new AtomicInteger();
        SessionChannel flaky = request -> leader.sessions()
                .propose(request)
                .thenCompose(result -> requests.incrementAndGet() == 1
                        ? CompletableFuture.failedFuture(new IOException("the connection broke"))
                        : CompletableFuture.completedFuture(result));
        session.moveTo(flaky);
        Applied applied = session.propose(Total.add(1)).get();
        Server<Total> server = cluster.leader();
        long total = server.node()
                .read(ReadPolicy.LINEARIZABLE, server.state()::total)
                .get();
        show(
                "session",
                requests.get() == 2 && total == COMMANDS + 1,
                "a command sent twice was applied once, at index " + applied.index());
    }

    private void events() {
        Set<EventType> expected = Set.of(
                EventType.LEADER_ELECTED, EventType.SNAPSHOT_CREATED, EventType.MEMBER_ADDED, EventType.MEMBER_REMOVED);
        until("all events arrive", () -> events.containsAll(expected));
        show("events", true, "a listener received " + events);
    }

    private static void show(String feature, boolean holds, String sentence) {
        if (!holds) {
            throw new IllegalStateException(feature + " failed; expected: " + sentence);
        }
        System.out.printf(Locale.ROOT, "%-20s %s%n", feature, sentence);
    }
}
