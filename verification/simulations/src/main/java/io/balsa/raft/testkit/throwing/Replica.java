package io.balsa.raft.testkit.throwing;

import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.machine.NoApplication;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.world.FailureCauses;
import io.balsa.raft.testkit.world.MachineAdapter;
import io.balsa.raft.testkit.world.PlantedException;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import io.balsa.raft.transport.Transport;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/** One incarnation of a group's member. It runs one build, and reports to the group's oracle what it does. */
final class Replica implements Probe {

    final Server server;
    final Group group;
    final NodeRuntime node;
    final Tally tally;
    final long startNanos;

    /** The successes that it has shown, also those that a rebuild has taken back. */
    final BitSet shown = new BitSet();

    private final ThrowingRun run;

    private final Optional<SimulatedDatabase.Connection> database;
    private final Map<NodeId, Long> heardNanos = new HashMap<>();
    private LongPredicate throwsAt;
    private long shownIndex;
    private long receivedIndex;
    private long endNanos = Long.MAX_VALUE;

    Replica(
            Server server,
            Group group,
            Membership initial,
            Storage storage,
            Transport transport,
            NodeEnvironment environment) {
        this.server = server;
        this.group = group;
        run = group.run;
        Build build = server.buildOf(group);
        throwsAt = _ -> build == Build.THROWS || (build == Build.FLAKY && run.draws.chance(0.6));
        startNanos = run.world.nowNanos();
        tally = group.design.home() == Design.Home.DECLARED_STATE
                ? new TypedTally(this::onOdd)
                : new PlainTally(group.design, this::onOdd);
        database = group.design.hasDatabase()
                ? Optional.of(server.databaseOf(group).connect(tally, _ -> {}))
                : Optional.empty();
        NodeParts parts = new NodeParts(
                run.onHosts ? NodeIdentity.groupName(Server.CLUSTER, group.id) : Server.CLUSTER,
                server.id(),
                initial,
                server.isWitness ? new NoApplication() : adapted(),
                storage,
                transport,
                run.config,
                Runnable::run,
                new EventEmitter(server.id()),
                NodeParts.Options.DEFAULT);
        node = new NodeRuntime(parts, environment.withProbe(this), SupportedLevels.DEFAULT);
        var _ = node.terminated().whenComplete((_, cause) -> {
            if (cause != null && isRunning()) {
                run.fail(FailureCauses.asViolation(this + " has stopped", cause));
            }
        });
        group.oracle.onStart(this);
    }

    private StateMachine adapted() {
        if (tally instanceof TypedTally) {
            return tally; // a node undoes it completely only if nothing wraps it
        }
        MachineAdapter adapter = new MachineAdapter(
                tally, server::spendTimeOn, () -> {}, database, Optional.empty(), Optional.empty(), new Coverage());
        return group.design.calls() == Design.Calls.SINGLE ? adapter.unbatched() : adapter.batched();
    }

    /** A node stops if an entry throws that it has shown, so no build does that. */
    private void onOdd(long index) {
        if (index > shownIndex && throwsAt.test(index)) {
            group.oracle.onThrown();
            database.ifPresent(SimulatedDatabase.Connection::onThrown);
            log("throws at " + index);
            run.faults.onCriticalStep(this);
            throw new PlantedException();
        }
        log("succeeds at " + index);
        run.faults.onCriticalStep(this);
    }

    /** Replaces the build: the odd entries with these indexes throw from now on. */
    void throwAt(LongPredicate indexes) {
        throwsAt = indexes;
    }

    boolean isRunning() {
        return endNanos == Long.MAX_VALUE;
    }

    void end() {
        endNanos = run.world.nowNanos();
    }

    long endNanos() {
        return endNanos;
    }

    /** The index of the last snapshot that it has received from a peer. */
    long receivedIndex() {
        return receivedIndex;
    }

    /** When it last took this peer's reply to a heartbeat. */
    long heardNanos(NodeId peer) {
        return heardNanos.getOrDefault(peer, Long.MIN_VALUE);
    }

    @Override
    public void onStep(RaftCore core, Input input) {
        if (input instanceof Input.Received received
                && received.message() instanceof HeartbeatReply reply
                && reply.term() == core.currentTerm()) {
            heardNanos.put(reply.from(), run.world.nowNanos());
        }
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        run.world.addToHash(ready.term() * 31 + ready.commitIndex());
        group.oracle.onReady(this, core, ready);
    }

    @Override
    public void onSend(Message message) {
        run.faults.onSend(message);
        if (message instanceof ApplyReport report) {
            log("sends " + report);
            group.oracle.onReport(this, report);
        }
    }

    @Override
    public void onThrown(long index, Throwable thrown) {
        if (!(thrown instanceof PlantedException)) {
            run.fail(FailureCauses.asViolation(this, thrown));
        }
    }

    @Override
    public void onAllApplied(EntryRun entries, long firstIndex, long lastIndex) {
        if (!server.isWitness) {
            log("shows " + lastIndex);
            onShown(lastIndex);
            group.oracle.checkState(this, tally.effects(), lastIndex);
        }
    }

    @Override
    public void onResumed(LogPosition last) {
        log("resumes after " + last);
        onShown(last.index());
    }

    @Override
    public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
        log(stage + " " + snapshot);
        if (stage == SnapshotStage.RECEIVED) {
            receivedIndex = Math.max(receivedIndex, snapshot.index());
            run.count(Sighting.SNAPSHOT_RECEIVED);
        } else if (stage == SnapshotStage.RESTORED && !server.isWitness) {
            onShown(snapshot.index());
        }
    }

    private void onShown(long index) {
        shownIndex = Math.max(shownIndex, index);
        BitSet added = tally.effects();
        added.andNot(shown);
        shown.or(added);
        group.oracle.onShown(this, added);
    }

    void log(String what) {
        run.world.log(this, () -> what);
    }

    @Override
    public String toString() {
        return server + (run.onHosts ? ", " + group : "");
    }
}
