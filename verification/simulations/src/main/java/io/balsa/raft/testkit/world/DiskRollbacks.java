package io.balsa.raft.testkit.world;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The rollback scenario of nodes and of hosts, on three servers that vote in every group. First, single servers return to earlier images
 * of their disks, and must catch up (D11), as must one whose last write is corrupt. Then two return together and go on without the third,
 * which must keep its entries (H5).
 *
 * <p>A rolled-back server that no leader has reached yet can elect a leader that lacks committed entries, and no protocol prevents that.
 * The first part avoids such elections, so the oracle checks all of it.
 */
public final class DiskRollbacks {

    /** The servers and their groups, both numbered from 1. */
    public interface Servers {

        /** Starts the stopped server. Its first start creates its stores. */
        void start(int id);

        /** Crashes the server if it is running. */
        void crash(int id);

        void close(int id);

        SimulatedProcess process(int id);

        /** Takes an image of the disk and the databases. The result returns the stopped server to that image. */
        Runnable image(int id);

        /** The node of a running server, even if that node has failed. */
        Optional<RaftNode> node(int id, int group);

        /** A value that changes with each applied write. */
        Object state(int id, int group);

        CompletableFuture<?> write(int id, int group);

        SafetyOracle oracle(int group);

        /** Turns the oracles off, and lets a contradiction stop this server's nodes. All servers are down. */
        void expectContradiction(int id);

        void advance(long nanos);
    }

    /** What a node has stored and applied. */
    private record Contents(long lastIndex, long commitIndex, Object state) {}

    /** The chance that a run ends with this scenario, unless it has drawn another. */
    public static final double SHARE = 0.125;

    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long MAX_WAIT = 60 * SECOND;
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final Servers servers;
    private final World world;
    private final Draws draws;
    private final Draws keptDatabases;
    private final boolean preVote;
    private final Coverage coverage;
    private final List<Integer> groups;

    public DiskRollbacks(Servers servers, int groupCount, Plan plan, World world, Coverage coverage) {
        this.servers = servers;
        this.world = world;
        this.coverage = coverage;
        draws = Draws.stream(plan.seed(), "rollbacks");
        keptDatabases = Draws.stream(plan.seed(), "rollbacks that keep databases");
        preVote = plan.config().preVote();
        groups = IntStream.rangeClosed(1, groupCount).boxed().toList();
    }

    /** Bootstraps the groups, and rolls back one server at a time. */
    public void rollBackMinorities() {
        List<Runnable> emptyImages = new ArrayList<>();
        for (int id : ALL) {
            servers.start(id);
            emptyImages.add(minorityImage(id));
            servers.crash(id);
        }
        ALL.forEach(servers::start);
        write(1);
        converge();
        for (int round = 0; round < 3; round++) {
            int victim = 1 + draws.nextInt(3);
            Runnable image = switch (draws.nextInt(4)) {
                case 0 -> emptyImages.get(victim - 1);
                case 1 -> imageWithConflictingTail(victim);
                default -> imageDuringWrites(victim);
            };
            int leader = others(victim).get(draws.nextInt(2));
            if (draws.chance(0.7)) {
                moveLeadersTo(leader);
            }
            work();
            converge();
            if (draws.chance(0.3)) {
                rollBackBesideLaggingVoter(victim, image, leader);
            } else {
                rollBackBesideMajority(victim, image);
            }
            converge();
        }
    }

    /**
     * A server crashes, and its last write is corrupt. Only its commit record shows that the write was not torn, and only the stopped
     * leader has the entry, so a vote of the victim would lose it (D4). No other client may write any more.
     */
    public void corruptLastWrite() {
        int victim = 1 + draws.nextInt(3);
        int leader = others(victim).get(draws.nextInt(2));
        int lagging = 6 - victim - leader;
        moveLeadersTo(leader);
        converge();
        servers.crash(lagging);
        LogWrites writes = new LogWrites(servers.process(victim).disk());
        write(1);
        converge();
        servers.crash(leader);
        servers.advance(2 * SECOND); // lets the victim record its commits
        boolean isProven = groups.stream()
                .map(group -> node(victim, group).status())
                .allMatch(status -> status.commitIndex() == status.lastIndex());
        servers.crash(victim);
        if (isProven) { // otherwise the leader has appended a time entry meanwhile
            groups.forEach(group -> servers.oracle(group).onCorrupted(NodeId.of(victim)));
            servers.process(victim).diskFaults().endFaults();
            writes.corruptOne(draws);
        }
        servers.start(victim);
        servers.start(lagging);
        servers.advance(4 * SECOND);
        servers.start(leader);
        converge();
    }

    /** Half of the images leave the databases out, which are then ahead of the log, as after a disk has lost its last batches. */
    private Runnable minorityImage(int id) {
        return keptDatabases.nextBoolean() ? servers.process(id).image(List.of()) : servers.image(id);
    }

    private Runnable imageWithConflictingTail(int victim) {
        moveLeadersTo(victim);
        others(victim).forEach(servers::crash);
        startWrites(5 + draws.nextInt(20));
        servers.crash(victim);
        Runnable image = minorityImage(victim);
        others(victim).forEach(servers::start);
        write(1);
        servers.start(victim);
        coverage.count(Counter.ROLLBACKS_TO_CONFLICTS);
        return image;
    }

    /** The image may hold a torn write, and a membership that is later replaced. */
    private Runnable imageDuringWrites(int victim) {
        NodeId demoted = NodeId.of(1 + draws.nextInt(3));
        boolean demotes = draws.chance(0.3);
        if (demotes) {
            change(MembershipChange.begin().demote(demoted));
        }
        boolean losesPower = draws.chance(0.3);
        servers.process(victim).diskFaults().cutPowerAfter(losesPower ? 1 + draws.nextInt(10) : 0);
        startWrites(draws.nextInt(6));
        Runnable image = minorityImage(victim);
        if (losesPower) {
            restart(victim);
        }
        if (demotes) {
            change(MembershipChange.begin().promote(demoted));
        }
        return image;
    }

    private void rollBackBesideMajority(int victim, Runnable image) {
        servers.advance(draws.nextInt(2) * 2L * SECOND); // lets a host's groups quiesce
        stop(victim);
        if (draws.chance(0.3)) {
            work();
        }
        converge();
        List<Long> terms = terms();
        rollBack(victim, image);
        startWrites(draws.nextInt(2) * 3);
        awaitNotice(victim);
        for (int restarts = draws.nextInt(3); restarts > 0; restarts--) {
            servers.process(victim).diskFaults().cutPowerAfter(draws.nextInt(2) * draws.nextInt(10));
            servers.advance(draws.logUniform(MILLISECOND, 200 * MILLISECOND));
            restart(victim);
        }
        converge();
        require("D11", !preVote || terms.equals(terms()), "the leaders of the terms " + terms + " were deposed");
    }

    /** Only the leader keeps the latest entries, and stops during the repair. A vote of the victim would now lose those entries. */
    private void rollBackBesideLaggingVoter(int victim, Runnable image, int leader) {
        int lagging = 6 - victim - leader;
        servers.crash(lagging);
        work();
        stop(victim);
        rollBack(victim, image);
        await(
                "D11",
                "server " + victim + " to notice its loss",
                group -> hasNoticed(victim, group) || withholdsNeededVote(victim, group));
        if (!groups.stream().allMatch(group -> hasNoticed(victim, group))) {
            servers.start(lagging);
            return;
        }
        awaitNotice(victim);
        servers.crash(leader);
        if (draws.nextBoolean()) {
            restart(victim);
        }
        servers.start(lagging);
        servers.advance(4 * SECOND);
        servers.start(leader);
    }

    /** A database has revealed the loss, and the leader has stepped down. Only the third voter can end that (ADR 153). */
    private boolean withholdsNeededVote(int victim, int group) {
        return leader(group).isEmpty() && knowsOfLoss(victim, group);
    }

    /** An empty server that has heard of a history also reports CANNOT_VOTE, but it does vote for a candidate with data. */
    private boolean knowsOfLoss(int id, int group) {
        return servers.node(id, group)
                .filter(node -> node.health().problems().stream()
                        .anyMatch(problem -> problem.kind() == RaftHealth.Kind.CANNOT_VOTE
                                && problem.sentence().endsWith("do not stop another server")))
                .isPresent();
    }

    private boolean hasNoticed(int victim, int group) {
        return !servers.oracle(group).hasUnnoticedLoss(NodeId.of(victim));
    }

    private void rollBack(int id, Runnable image) {
        world.log("operator", () -> "returns server " + id + " to an earlier image");
        image.run();
        groups.forEach(group -> servers.oracle(group).onRolledBack(NodeId.of(id)));
        servers.start(id);
        coverage.count(
                Counter.ROLLBACKS_BEHIND_DATABASES,
                groups.stream().filter(group -> knowsOfLoss(id, group)).count());
    }

    private void awaitNotice(int victim) {
        await("D11", "server " + victim + " to notice its loss", group -> hasNoticed(victim, group));
        coverage.count(Counter.ROLLBACKS_NOTICED, repairs(victim));
    }

    private void restart(int id) {
        servers.process(id).diskFaults().endFaults();
        servers.crash(id);
        servers.start(id);
        coverage.count(Counter.ROLLBACK_REPAIRS_RESUMED, repairs(id));
    }

    private long repairs(int id) {
        return groups.stream()
                .filter(group -> servers.oracle(group).isUnderRepair(NodeId.of(id)))
                .count();
    }

    // --- the rollback of a majority ---

    /** Returns the server that was contradicted. No other client may write any more. */
    public int rollBackMajority() {
        int survivor = 1 + draws.nextInt(3);
        List<Integer> victims = others(survivor);
        write(1);
        converge();
        servers.advance(SECOND);
        List<Runnable> images = victims.stream().map(servers::image).toList();
        if (draws.chance(0.3)) {
            write(8); // the victims will use the next term too, but for lower indexes
            moveLeadersTo(1 + draws.nextInt(3));
        }
        work();
        converge();
        List<Long> lostTerms = terms();
        List<Contents> kept = stopAllAndRecall(survivor);

        servers.expectContradiction(survivor);
        images.forEach(Runnable::run);
        do {
            victims.forEach(servers::crash);
            victims.forEach(servers::start);
            converge();
        } while (groups.stream().anyMatch(group -> terms().get(group - 1) <= lostTerms.get(group - 1)));
        for (int count = draws.nextInt(4); count > 0; count--) {
            work();
        }
        servers.start(survivor);
        await(
                "H5",
                "a contradiction to stop server " + survivor,
                group -> node(survivor, group).terminated().isDone());
        await("H5", "a report", group -> node(survivor, group).health().has(RaftHealth.Kind.CONTRADICTED));
        write(1);
        requireLastingContradiction(survivor, kept);
        coverage.count(Counter.CONTRADICTIONS_KEPT);
        return survivor;
    }

    /** Without a leader, the server must know all that was committed before it was closed, or two seconds before it crashed. */
    private List<Contents> stopAllAndRecall(int id) {
        List<Long> committed = groups.stream()
                .map(group -> node(id, group).status().commitIndex())
                .toList();
        if (draws.nextBoolean()) {
            servers.advance(200 * MILLISECOND); // lets the log sync
            servers.close(id);
        } else {
            servers.advance(2 * SECOND);
        }
        ALL.forEach(servers::crash);
        servers.advance(SECOND);
        servers.start(id);
        await(
                "D10",
                "server " + id + " to recall " + committed,
                group -> node(id, group).status().appliedIndex() >= committed.get(group - 1));
        List<Contents> contents = contentsOf(id);
        servers.crash(id);
        return contents;
    }

    /** The survivor restarts alone, and then beside a server that needs its vote, and then beside a leader. */
    private void requireLastingContradiction(int survivor, List<Contents> kept) {
        ALL.forEach(servers::crash);
        servers.advance(SECOND);
        for (int peers = 0; peers <= 2; peers++) {
            servers.start(survivor);
            if (peers > 0) {
                servers.start(others(survivor).get(peers - 1));
            }
            servers.advance(peers * 2L * SECOND);
            require("H5", kept.equals(contentsOf(survivor)), "server " + survivor + " no longer has " + kept);
            for (int group : groups) {
                RaftNode node = node(survivor, group);
                RaftHealth health = node.health();
                require(
                        "H5",
                        health.live() && !health.ready() && health.has(RaftHealth.Kind.CONTRADICTED),
                        "a restart ended a contradiction");
                require(
                        "H5",
                        node.status().role() == RaftRole.FOLLOWER
                                && (peers == 2 || leader(group).isEmpty()),
                        "a contradicted server took part in an election");
                require(
                        "H5",
                        !succeeds(servers.write(survivor, group)) && !succeeds(node.read(ReadPolicy.LOCAL, () -> 0)),
                        "a contradicted server serves");
            }
            stop(survivor);
        }
    }

    private List<Contents> contentsOf(int id) {
        await(
                "H5",
                "server " + id + " to apply its log",
                group -> node(id, group).status().appliedIndex()
                        == node(id, group).status().commitIndex());
        return groups.stream()
                .map(group -> new Contents(
                        node(id, group).status().lastIndex(),
                        node(id, group).status().commitIndex(),
                        servers.state(id, group)))
                .toList();
    }

    // --- requests ---

    /** Commits a few writes. Some servers then take a snapshot. */
    private void work() {
        write(1 + draws.nextInt(5));
        for (int group : groups) {
            running(group).stream()
                    .filter(node -> draws.chance(0.15))
                    .forEach(node -> succeeds(node.snapshots().trigger()));
        }
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            groups.forEach(group -> retry(group, leader -> servers.write(leader, group)));
        }
    }

    private void startWrites(int count) {
        for (int i = 0; i < count; i++) {
            groups.forEach(group -> leader(group).ifPresent(leader -> {
                var _ = servers.write(leader, group);
            }));
            servers.advance(draws.between(0, 20 * MILLISECOND));
        }
    }

    private void change(MembershipChange change) {
        groups.forEach(
                group -> retry(group, leader -> node(leader, group).membership().ensure(change)));
    }

    private void moveLeadersTo(int id) {
        groups.forEach(group -> retry(
                group,
                leader -> leader == id
                        ? servers.write(id, group)
                        : node(leader, group).transferLeadership(id)));
    }

    private void retry(int group, IntFunction<CompletableFuture<?>> request) {
        long end = world.nowNanos() + MAX_WAIT;
        while (leader(group).filter(leader -> succeeds(request.apply(leader))).isEmpty()) {
            require("H2", world.nowNanos() < end, "a request keeps failing");
            servers.advance(100 * MILLISECOND);
        }
    }

    private boolean succeeds(CompletableFuture<?> request) {
        await("H2", "a request", group -> request.isDone());
        return !request.isCompletedExceptionally();
    }

    private void stop(int id) {
        if (draws.chance(0.3)) {
            servers.close(id);
        } else {
            servers.crash(id);
        }
    }

    // --- observations ---

    /** Waits, without a request, until the running servers have applied their leader's log and may vote. */
    private void converge() {
        await(
                "D11",
                "the servers to catch up",
                group -> leader(group)
                        .map(leader -> node(leader, group).status())
                        .filter(leader -> running(group).stream().allMatch(node -> hasCaughtUp(node, leader)))
                        .isPresent());
        await(
                "D11",
                "the end of each repair to be stored",
                group -> ALL.stream().allMatch(id -> repairs(id) == 0));
    }

    private static boolean hasCaughtUp(RaftNode node, RaftStatus leader) {
        return node.status().term() == leader.term()
                && node.status().appliedIndex() == leader.lastIndex()
                && !node.health().has(RaftHealth.Kind.CANNOT_VOTE)
                && !node.health().has(RaftHealth.Kind.BOOTSTRAP_INCOMPLETE);
    }

    private List<Long> terms() {
        return groups.stream()
                .map(group -> node(leader(group).orElseThrow(), group).status().term())
                .toList();
    }

    private Optional<Integer> leader(int group) {
        return ALL.stream()
                .filter(id -> servers.node(id, group)
                        .filter(node -> node.status().isLeader())
                        .isPresent())
                .findFirst();
    }

    private List<RaftNode> running(int group) {
        return ALL.stream().flatMap(id -> servers.node(id, group).stream()).toList();
    }

    private RaftNode node(int id, int group) {
        return servers.node(id, group).orElseThrow();
    }

    private static List<Integer> others(int id) {
        return ALL.stream().filter(other -> other != id).toList();
    }

    private void await(String invariant, String what, Predicate<Integer> holdsInGroup) {
        long end = world.nowNanos() + MAX_WAIT;
        while (!groups.stream().allMatch(holdsInGroup)) {
            require(invariant, world.nowNanos() < end, "timed out waiting for " + what);
            servers.advance(5 * MILLISECOND);
        }
    }

    private void require(String invariant, boolean holds, String problem) {
        if (!holds) {
            throw new Violation(
                    invariant,
                    problem + ": "
                            + groups.stream()
                                    .map(group -> running(group).stream()
                                            .map(DiskRollbacks::describe)
                                            .toList())
                                    .toList());
        }
    }

    private static String describe(RaftNode node) {
        RaftStatus status = node.status();
        return String.format(
                Locale.ROOT,
                "%s, %s in term %s, applied %s of %s, %s",
                status.identity().node(),
                status.role(),
                status.term(),
                status.appliedIndex(),
                status.lastIndex(),
                node.health().problems().stream().map(RaftHealth.Problem::kind).toList());
    }
}
