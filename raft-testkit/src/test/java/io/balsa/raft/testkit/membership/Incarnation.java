package io.balsa.raft.testkit.membership;

import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.Message;
import io.balsa.raft.runtime.NodeRuntime;
import io.balsa.raft.runtime.agent.NodeParts;
import io.balsa.raft.runtime.agent.Probe;
import io.balsa.raft.runtime.agent.Seams;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.TimeRules;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.Timers;
import io.balsa.raft.testkit.world.ForwardingStorage;
import java.util.Optional;
import java.util.function.Consumer;

/** One process of a node. It reports what the node does to the safety oracle and to the {@link PolicyRules}. */
final class Incarnation implements Probe {

    final Machine machine;
    final String address;
    final long startedNanos;
    final Journal journal;
    final DecisionEvents decisions;

    /** The number of its heartbeat replies that count for N6: see {@link PolicyRules#onReply}. */
    int repliesToLeaders;

    private final Cluster cluster;
    private Optional<NodeRuntime> node = Optional.empty();
    private Optional<Term> term = Optional.empty();

    Incarnation(Cluster cluster, Machine machine, String address) {
        this.cluster = cluster;
        this.machine = machine;
        this.address = address;
        startedNanos = cluster.world.nowNanos();
        journal = new Journal(() -> cluster.oracle.ifPresent(oracle -> oracle.onCaptured(machine.id)));
        decisions = new DecisionEvents(machine.id);
    }

    void start(Seams seams) {
        Template template = cluster.template;
        NodeParts.Options options = NodeParts.Options.DEFAULT.withExplicitBootstrap(cluster.explicitBootstrap);
        NodeParts parts = new NodeParts(
                "simulated",
                machine.id,
                template.initialMembership(),
                stateMachine(),
                storage(),
                new DialingTransport(cluster, this),
                template.config(),
                Runnable::run,
                decisions.events,
                cluster.runsEarlierRelease ? options : options.selfManaged(address, template.policy()));
        SupportedLevels levels = cluster.runsEarlierRelease ? SupportedLevels.BASELINE : SupportedLevels.DEFAULT;
        node = Optional.of(new NodeRuntime(parts, seams, levels));
        node().start();
        var unused = node().terminated().whenComplete((done, cause) -> cluster.fail(violationOf(cause)));
    }

    private Violation violationOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Violation violation) {
                return violation;
            }
        }
        return new Violation("A1", machine + " has stopped: " + failure, failure);
    }

    private StateMachine stateMachine() {
        if (!cluster.template.timed()) {
            return journal;
        }
        TimeRules time = cluster.oracle.orElseThrow().time();
        return new Timers(journal, time, cluster.world::nowNanos, cluster.template.driftPpm(), new Coverage());
    }

    private Storage storage() {
        FileStorage files = FileStorage.builder(machine.disk())
                .segmentBytes(4 << 10)
                .scrubBytesPerSecond(0)
                .build();
        return new ForwardingStorage(files) {
            @Override
            public StoredState open(NodeIdentity identity, Membership initialMembership) {
                StoredState found = files.open(identity, initialMembership);
                check(oracle -> oracle.onStart(machine.id, found, entriesOf(found)));
                return found;
            }
        };
    }

    void end() {
        decisions.check().ifPresent(cluster::fail);
    }

    NodeRuntime node() {
        return node.orElseThrow();
    }

    RaftCore core() {
        return machine.core();
    }

    /** The term that this process leads. */
    Optional<Term> term() {
        return term;
    }

    void onPaused(long nanos) {
        term.ifPresent(led -> led.onPaused(nanos));
    }

    private void check(Consumer<SafetyOracle> check) {
        cluster.oracle.ifPresent(check);
    }

    @Override
    public void onStep(RaftCore stepping, Input input) {
        observe(stepping);
        term.ifPresent(led -> led.onStep(input));
        check(oracle -> oracle.onStep(machine.id, stepping, input));
    }

    /** Runs between any two steps of the core, so it sees the effect of each. */
    private void observe(RaftCore observed) {
        machine.onStep(observed);
        term.ifPresent(Term::afterStep);
        if (observed.role() != RaftRole.LEADER) {
            term = Optional.empty();
        } else if (term.isEmpty()) {
            term = Optional.of(new Term(cluster, this));
            cluster.rules.onElected(this);
        }
    }

    @Override
    public void onReady(RaftCore observed, Ready ready) {
        cluster.world.addToHash(ready.term() * 31 + ready.commitIndex());
        observe(observed);
        if (cluster.world.isTraced()) {
            ready.entries().forEach(run -> cluster.world.log(machine, () -> "appends " + run));
            ready.notices().forEach(notice -> cluster.world.log(machine, notice::toString));
        }
        term.ifPresent(led -> led.onReady(ready));
        cluster.rules.onReady(this);
        check(oracle -> oracle.onReady(machine.id, observed, ready));
    }

    @Override
    public void onSend(Message message) {
        check(oracle -> oracle.onSent(message));
    }

    @Override
    public void onDurable(long number) {
        check(oracle -> oracle.onDurable(machine.id, number));
    }

    @Override
    public void onApplied(EntryRun run, long index, byte[] result) {
        check(oracle -> oracle.onApplied(machine.id, run, index, result));
    }

    @Override
    public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
        switch (stage) {
            case TAKEN -> check(oracle -> oracle.onSnapshotTaken(machine.id, snapshot));
            case RECEIVED -> check(oracle -> oracle.onSnapshotReceived(machine.id, snapshot));
            case RESTORING -> cluster.rules.onRestore();
            case RESTORED -> check(oracle -> oracle.onRestored(machine.id, snapshot));
        }
    }

    @Override
    public void onLeaseRead(long index) {
        cluster.count(Seen.LEASE_READ);
        check(oracle -> {
            oracle.onLeaseRead(machine.id, index);
            oracle.onLeaseUsed(machine.id, machine.nanoTime());
        });
    }
}
