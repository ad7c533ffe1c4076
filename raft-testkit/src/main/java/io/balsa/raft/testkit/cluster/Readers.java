package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.testkit.coverage.ReadEvent;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.load.Reader;
import io.balsa.raft.testkit.oracle.TimeEntries;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The {@link Reader}s of a run with leases or views. They read during the faults, at random times and at the moments that are hardest for a
 * node. One such moment is a pause of the consensus thread right after a message has left, while the node's other threads keep running.
 */
final class Readers {

    private static final long MILLISECOND = 1_000_000;
    private static final int READS_PER_PAUSE = 8;

    private static final class Incarnation {

        final RaftNode node;
        final Reader reader;
        long commitIndex;
        boolean sendsCommit; // the Ready that is being dispatched raises a leader's commit index

        Incarnation(RaftNode node, Reader reader) {
            this.node = node;
            this.reader = reader;
        }
    }

    private final ClusterRun run;
    private final Reader.Group group;
    private final Draws draws;
    private final boolean pauses;
    private final boolean keepsLeasePublished; // each renewal withdraws the lease until the next lease read
    private final Map<SimulatedServer, Incarnation> latest = new HashMap<>(); // never iterated
    private boolean ended;

    Readers(ClusterRun run, RegisterWorkload registers) {
        this.run = run;
        Plan plan = run.plan();
        draws = Draws.stream(plan.seed(), "readers");
        pauses = plan.config().leaseReads() && !plan.hasMildFaults() && !plan.has(Trait.SELF_MANAGED);
        keepsLeasePublished = plan.config().leaseReads() && draws.chance(0.7);
        group = new Reader.Group(run.world(), run.oracle(), run.coverage(), this::check, registers::checkScan);
    }

    private void check(Runnable rule) {
        if (run.isChecked()) {
            run.workload().ledger().runRecordingViolation(rule);
        }
    }

    /** Reads wherever the clients send their requests, until the faults end. */
    void readPeriodically() {
        List<SimulatedServer> targets = run.clients().getFirst().activeTargets();
        if (!targets.isEmpty()) {
            List<SimulatedServer> leaders =
                    targets.stream().filter(SimulatedServer::leads).toList();
            List<SimulatedServer> choices = leaders.isEmpty() || draws.nextBoolean() ? targets : leaders;
            duringFaults(choices.get(draws.nextInt(choices.size())), Reader::readAny);
            if (keepsLeasePublished) {
                leaders.forEach(leader -> duringFaults(leader, Reader::readOnLease));
            }
        }
        run.nemesis().later(draws.logUniform(5 * MILLISECOND, 200 * MILLISECOND), this::readPeriodically);
    }

    void endFaults() {
        ended = true;
    }

    /** Checks that the members have answered or refused every read (L2). */
    void requireCompleted(long boundNanos) {
        for (SimulatedServer server : run.servers()) {
            boolean isMember = run.tracker().committed().contains(server.id());
            if (isMember && !run.advanceUntil(() -> isIdle(server), boundNanos)) {
                throw new Violation("L2", "a scan on " + server + " never ends");
            }
        }
    }

    private boolean isIdle(SimulatedServer server) {
        return of(server).map(running -> running.reader.isIdle()).orElse(true);
    }

    // --- a server's events ---

    /** The server is about to replace, migrate or quarantine its state. This may also happen after the faults. */
    void beforeStateChange(SimulatedServer server) {
        of(server).ifPresent(running -> running.reader.beforeStateChange());
    }

    void onApplied(SimulatedServer server) {
        duringFaults(server, Reader::onApplied);
    }

    void onCoreRead(SimulatedServer server) {
        of(server).ifPresent(running -> running.reader.onCoreRead());
    }

    void onReady(SimulatedServer server, Ready ready) {
        of(server).ifPresent(running -> {
            running.sendsCommit = ready.role() == RaftRole.LEADER && ready.commitIndex() > running.commitIndex;
            running.commitIndex = ready.commitIndex();
        });
        if (ready.entries().stream().anyMatch(run -> TimeEntries.isActivation(run, run.lastIndex()))) {
            beforeStateChange(server);
        }
    }

    void onDispatched(SimulatedServer server) {
        of(server).ifPresent(running -> running.sendsCommit = false);
    }

    /** May block the calling consensus agent, and returns whether it did. */
    boolean onSent(SimulatedServer server, Message message) {
        Incarnation running = of(server).orElse(null);
        if (!pauses || ended || running == null || !server.canBlock()) {
            return false;
        }
        boolean sendsCommit = running.sendsCommit;
        running.sendsCommit = false;
        if (message instanceof TimeoutNow && draws.chance(0.8)) {
            // Long enough for the successor to commit, and about as long as the lease.
            pause(server, draws.between(100 * MILLISECOND, 1_000 * MILLISECOND), ReadEvent.PAUSE_AFTER_TIMEOUT_NOW);
            return true;
        }
        if (sendsCommit && draws.chance(0.2)) {
            pause(server, draws.logUniform(MILLISECOND, 100 * MILLISECOND), ReadEvent.PAUSE_AFTER_COMMIT);
            return true;
        }
        return false;
    }

    private void pause(SimulatedServer server, long nanos, ReadEvent event) {
        event.countIn(run.coverage());
        for (int i = 1; i <= READS_PER_PAUSE; i++) {
            run.world().in(i * nanos / (READS_PER_PAUSE + 1), () -> duringFaults(server, Reader::readOnLease));
        }
        server.blockConsensus(nanos);
    }

    private void duringFaults(SimulatedServer server, Consumer<Reader> action) {
        if (!ended) {
            of(server).ifPresent(running -> action.accept(running.reader));
        }
    }

    /** Empty unless the server's node has started and is running. */
    private Optional<Incarnation> of(SimulatedServer server) {
        return server.node().filter(_ -> !server.isStarting()).map(node -> {
            Incarnation known = latest.get(server);
            if (known == null || !known.node.equals(node)) {
                known = new Incarnation(node, new Reader(group, node, server.queryThreads(), draws));
                latest.put(server, known);
            }
            return known;
        });
    }
}
