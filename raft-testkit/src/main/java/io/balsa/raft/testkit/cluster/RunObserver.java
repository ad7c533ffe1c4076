package io.balsa.raft.testkit.cluster;

import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.Recovery;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.CoverageWatch;
import io.balsa.raft.testkit.coverage.OversizeWatch;
import io.balsa.raft.testkit.coverage.WitnessCounter;
import io.balsa.raft.testkit.oracle.FullReplay;
import io.balsa.raft.testkit.oracle.ServerEvents;
import io.balsa.raft.testkit.oracle.TimePace;
import io.balsa.raft.testkit.oracle.TimeRules;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.Timers;
import io.balsa.raft.testkit.world.Cut;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.Trace;
import io.balsa.raft.testkit.world.World;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports the server and message events of a run to the oracles, counters and trace. */
final class RunObserver implements SimulatedNetwork.Watcher {

    private final World world;
    private final ServerEvents oracle;
    private final TimeRules time;
    private final CoverageWatch counters;
    private final Coverage coverage;
    private final long[] highestDelivered; // by link: the highest sequence number delivered
    private final TraceWriter traceWriter;
    private final RepairCounts repairs;
    private final MembershipTracker tracker;
    private final boolean mixesBuilds;
    private final Optional<FullReplay> replay;
    private final Plan plan;
    private final OversizeWatch oversize;
    private @Nullable Nemesis nemesis;
    private @Nullable Operator operator;
    private Optional<PolicyRules> policyRules = Optional.empty();
    private Optional<Readers> readers = Optional.empty();
    private Optional<WitnessRun> witnesses = Optional.empty();
    private boolean checking = true;

    RunObserver(
            World world,
            ServerEvents oracle,
            TimeRules time,
            CoverageWatch counters,
            MembershipTracker tracker,
            Plan plan) {
        int servers = plan.size();
        replay = plan.has(Trait.DURABLE) ? Optional.of(new FullReplay(plan.config())) : Optional.empty();
        mixesBuilds = plan.has(Trait.MIXED_BUILDS);
        if (mixesBuilds) {
            replay.ifPresent(full -> full.mixBuilds(Build::ofFirstBuild));
        }
        this.plan = plan;
        this.tracker = tracker;
        this.world = world;
        this.oracle = oracle;
        this.time = time;
        this.counters = counters;
        coverage = counters.coverage();
        oversize = new OversizeWatch(plan.config(), coverage);
        traceWriter = new TraceWriter(world, servers);
        repairs = new RepairCounts(coverage, oracle::isUnderRepair);
        highestDelivered = new long[SimulatedNetwork.link(servers, servers) + 1];
    }

    /** Sets the fault injector and the operator, which react to events and are created later. */
    void connect(Nemesis runNemesis, Operator runOperator) {
        nemesis = runNemesis;
        operator = runOperator;
    }

    void connect(SelfManagement cluster) {
        policyRules = Optional.of(cluster.rules);
        nemesis().connect(cluster);
        operator().connect(cluster);
    }

    void connect(WitnessRun runWitnesses) {
        witnesses = Optional.of(runWitnesses);
    }

    void connect(Readers runReaders) {
        readers = Optional.of(runReaders);
    }

    /** Hides the servers from the oracle, the tracker and the counters from now on. */
    void stopChecking() {
        checking = false;
    }

    boolean isChecking() {
        return checking;
    }

    private Operator operator() {
        return Objects.requireNonNull(operator);
    }

    private Nemesis nemesis() {
        return Objects.requireNonNull(nemesis);
    }

    // --- servers ---

    void onStart(SimulatedServer server, StoredState stored, List<EntryRun> runs) {
        if (world.isTraced()) {
            traceWriter.start(server, stored);
        }
        if (checking) {
            tracker.onStart(server.id(), stored);
            oracle.onStart(server.id(), stored, runs);
            counters.onStart(server.id(), stored, runs);
        }
    }

    void onRecovered(SimulatedServer server, Recovery recovery) {
        counters.onRecovered(recovery.cutBytes(), recovery.slotLost());
        repairs.onRecovered(server.id(), recovery);
        boolean corruptsDisks = plan.faults().contains(Fault.BIT_ROT);
        if (plan.has(Trait.FILE_SNAPSHOTS)
                && !corruptsDisks
                && !recovery.snapshots().damaged().isEmpty()) {
            throw new Violation(
                    "P5",
                    server + " published an incomplete file set: "
                            + recovery.snapshots().damaged());
        }
    }

    /** The server's process has ended, for any reason. */
    void onGone(SimulatedServer server) {
        tracker.onGone(server.id());
        oracle.onCrash(server.id());
        oracle.fullCheck();
        counters.onCrash(server.id());
    }

    void onWritten(SimulatedServer server, HardState state) {
        counters.onWritten(server.id(), state);
    }

    void onWritten(SimulatedServer server, EntryRun run) {
        counters.onWritten(server.id(), run);
    }

    void onWritten(SimulatedServer server, SnapshotInfo installed) {
        world.addToHash(installed.index());
        counters.onLogPrefixDropped(server.id());
    }

    void onCommitRecordRead(SimulatedServer server, CommitRecord record) {
        world.log(server, () -> "finds " + record);
        if (checking) {
            oracle.onCommitRecordRead(server.id(), record);
        }
    }

    void onCommitRecordWritten(SimulatedServer server, CommitRecord record) {
        world.log(server, () -> "writes " + record);
        if (checking) {
            oracle.onCommitRecordWritten(server.id(), record);
        }
    }

    void onCompacted(SimulatedServer server, long index) {
        world.addToHash(index);
        counters.onLogPrefixDropped(server.id());
    }

    /** The server's storage begins to receive a snapshot. */
    void onSnapshotBegins(SimulatedServer server) {
        witnesses.filter(_ -> server.isWitness()).ifPresent(own -> own.onMarkerBegins(server));
    }

    /** The state machine is being captured for a snapshot. */
    void onCaptured(SimulatedServer server) {
        if (checking) {
            oracle.onCaptured(server.id());
        }
    }

    /** The server's disk is about to lose durable data. */
    void onCorrupted(SimulatedServer server) {
        oracle.onCorrupted(server.id());
    }

    void onDatabaseCorrupt(SimulatedServer server) {
        oracle.onDatabaseCorrupt(server.id());
        readers.ifPresent(own -> own.beforeStateChange(server));
    }

    ServerSupervisor supervisor() {
        return nemesis().supervisor();
    }

    /** The database is about to commit applied entries. */
    void onTransaction(SimulatedServer server) {
        if (checking) {
            oracle.onTransaction(server.id());
        }
    }

    /**
     * Checks a database that holds these library records, and application data up to the command at {@code dataIndex}.
     */
    void onDatabaseRead(SimulatedServer server, Map<Long, byte[]> records, long dataIndex) {
        if (checking) {
            replay.orElseThrow().check(server.id(), records, dataIndex);
        }
    }

    void onFailed(SimulatedServer server, Throwable cause) {
        nemesis().supervisor().onFailed(server, cause);
    }

    /** A process pause has delayed an agent by this long. */
    void onDelayedByPause(SimulatedServer server, Agent agent, long nanos) {
        if (agent.name().equals("consensus")) {
            counters.onPaused(server.id(), nanos);
            server.managed().flatMap(ManagedServer::leaderTerm).ifPresent(term -> term.onPaused(nanos));
        }
    }

    /** Wraps a state machine in timers that report to the oracle. */
    Timers withTimers(StateMachine machine) {
        return new Timers(machine, time, world::nowNanos, plan.driftPpm(), coverage);
    }

    /** The probe of a new process. It also reports to {@code policyProbe}, even when the oracle no longer checks the servers. */
    Probe probeOf(SimulatedServer server, Probe policyProbe) {
        return new ServerProbe(server, policyProbe);
    }

    // --- messages ---

    @Override
    public void onDelivered(Message message, int link, long sentNumber) {
        if (sentNumber < highestDelivered[link]) {
            coverage.count(Counter.MESSAGES_REORDERED);
        } else {
            highestDelivered[link] = sentNumber;
        }
        if (message instanceof NodeMessage nodeMessage) {
            counters.onDelivered(nodeMessage);
            witnesses.ifPresent(own -> own.onDelivered(message));
        } else if (message instanceof HeartbeatReply reply) {
            policyRules.ifPresent(rules -> rules.onReply(reply));
        }
        world.log(Trace.MessageEvent.DELIVERED, message);
    }

    @Override
    public void onLost(Message message) {
        coverage.count(Counter.MESSAGES_DROPPED);
        world.log(Trace.MessageEvent.LOST, message);
    }

    @Override
    public void onDuplicated(Message message) {
        coverage.count(Counter.MESSAGES_DUPLICATED);
        world.log(Trace.MessageEvent.REPEATED, message);
    }

    @Override
    public void onFirstBlocked(Cut cut) {
        switch (cut.shape()) {
            case DEAFNESS, MUTENESS -> coverage.count(Counter.ONE_WAY_PARTITIONS);
            case BRIDGE -> coverage.count(Counter.BRIDGES);
            case RING -> coverage.count(Counter.RINGS);
            case ISOLATION -> {
                if (cut.victimLeads()) {
                    coverage.count(Counter.LEADERS_ISOLATED);
                }
            }
            default -> world.log("network", () -> "a partition drops messages: " + cut.shape());
        }
    }

    @Override
    public void onBlocked(Message message) {
        coverage.count(Counter.MESSAGES_DROPPED);
        world.log(Trace.MessageEvent.STOPPED, message);
    }

    private final class ServerProbe implements Probe {

        private final SimulatedServer server;
        private final Probe policyProbe;
        private final TimePace pace = new TimePace();

        ServerProbe(SimulatedServer server, Probe policyProbe) {
            this.server = server;
            this.policyProbe = policyProbe;
        }

        @Override
        public void onStep(RaftCore core, Input input) {
            server.onStep(core);
            if (input instanceof Input.TimePassed time) {
                server.onClockRead();
                if (server.nanoTime() != time.nowNanos()) {
                    oracle.onPausedInCycle(server.id(), server.nanoTime());
                }
            }
            policyProbe.onStep(core, input);
            if (!checking) {
                return;
            }

            pace.onStep(core, input, server.nanoTime());
            oracle.onStep(server.id(), core, input);
            counters.onStep(server.id(), core, input);
            oversize.onStep(input, server.isDiskFull());
            if (input instanceof Input.ReadRequested) {
                readers.ifPresent(own -> own.onCoreRead(server));
            }
        }

        @Override
        public void onSent(Message message) {
            if (readers.isPresent() && readers.get().onSent(server, message)) {
                oracle.onPausedInCycle(server.id(), server.nanoTime());
            }
        }

        @Override
        public void onDispatched(Ready ready) {
            readers.ifPresent(own -> own.onDispatched(server));
        }

        @Override
        public void onSend(Message message) {
            world.log(Trace.MessageEvent.SENT, message);
            if (!checking) {
                return;
            }
            witnesses.ifPresent(own -> own.onSent(server, message));
            oracle.onSent(message);
            counters.onSent(message);
            nemesis().onSent(message);
            if (message instanceof InstallSnapshot) {
                operator().onSnapshotSent();
            }
        }

        @Override
        public void onReady(RaftCore core, Ready ready) {
            world.addToHash(ready.term() * 31 + ready.commitIndex());
            if (world.isTraced()) {
                traceWriter.ready(server, ready);
            }
            policyProbe.onReady(core, ready);
            if (!checking) {
                return;
            }

            tracker.onReady(server.id(), core, ready);
            oracle.onReady(server.id(), core, ready);
            witnesses.ifPresent(WitnessRun::onReady);
            if (plan.has(Trait.VALIDATOR)) {
                InvalidCommands.checkAppended(server, ready);
            }
            for (CoreEvent coreEvent : ready.coreEvents()) {
                switch (coreEvent) {
                    case CoreEvent.RoleChanged change
                    when change.role() == RaftRole.LEADER -> {
                        oracle.fullCheck();
                        nemesis().onLeader(server);
                        operator().onLeader();
                        witnesses.ifPresent(own -> own.onLeader(server));
                    }
                    case CoreEvent.MembershipChanged change
                    when change.membership().isJoint() ->
                        operator().onJointMembership(server, ready.role() == RaftRole.LEADER);
                    case CoreEvent.StoreLost lost -> operator().onStoreLost(server, lost);
                    case CoreEvent.LeaseReady _ -> nemesis().onLeaseGranted(server);
                    default -> {}
                }
            }
            counters.onReady(server.id(), ready);
            readers.ifPresent(own -> own.onReady(server, ready));
        }

        @Override
        public void onDurable(long number) {
            if (!checking) {
                return;
            }
            repairs.onDurable(server.id());
            tracker.onDurable(server.id(), number);
            oracle.onDurable(server.id(), number);
            counters.onDurable(server.id(), number);
        }

        @Override
        public void onResumed(LogPosition last) {
            world.addToHash(last.index());
            world.log(server, () -> "resumes its database after " + last);
            if (!checking) {
                return;
            }
            oracle.onResumed(server.id(), last);
            coverage.count(server.isStarting() ? Counter.DATABASES_RESUMED : Counter.DATABASES_HELD);
        }

        /** No state machine of these runs may throw, so a verdict would hide a failure. */
        @Override
        public void onThrown(long index, Throwable thrown) {
            supervisor().onFailed(server, thrown);
        }

        @Override
        public void onCleared() {
            world.log(server, () -> "clears its state");
            if (checking) {
                oracle.onCleared(server.id());
            }
        }

        @Override
        public void onApplying(EntryRun run, long first, long last) {
            if (checking
                    && !server.isWitness()
                    && replay.isPresent()
                    && run.kind() != EntryKind.COMMAND
                    && run.kind() != EntryKind.SESSION) {
                for (long index = first; index <= last; index++) {
                    replay.get().onApplied(run, index, new byte[0]);
                }
            }
        }

        @Override
        public void onAllApplied(EntryRun run, long first, long last) {
            if (!server.isWitness()) { // a converted server keeps the connection of its last process with a database
                server.database().beforeCompletingFutures();
            }
            readers.ifPresent(own -> own.onApplied(server));
        }

        @Override
        public void onApplied(EntryRun run, long index, byte[] returned) {
            world.addToHash(index);
            oversize.onApplied(run, replay.isPresent());
            if (!checking || server.isWitness()) {
                return;
            }
            byte[] result = mixesBuilds ? Build.ofFirstBuild(returned) : returned;
            oracle.onApplied(server.id(), run, index, result);
            counters.onApplied(run, index, result);
            replay.ifPresent(full -> full.onApplied(run, index, result));
        }

        @Override
        public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
            policyProbe.onSnapshot(stage, snapshot);
            if (!checking) {
                return;
            }

            switch (stage) {
                case TAKEN -> onSnapshotTaken(snapshot);
                case RECEIVED -> onSnapshotReceived(snapshot);
                case RESTORING -> {}
                case RESTORED -> onRestored(snapshot);
            }
        }

        private void onSnapshotTaken(SnapshotInfo snapshot) {
            server.onSnapshotPublished(snapshot);
            world.addToHash(snapshot.index());
            world.log(server, () -> "has taken a " + snapshot);
            oracle.onSnapshotTaken(server.id(), snapshot);
            witnesses.ifPresent(own -> own.onPublished(server, snapshot, WitnessCounter.MARKERS_TAKEN));
            counters.onSnapshotPublished(server.id(), snapshot);
        }

        private void onSnapshotReceived(SnapshotInfo snapshot) {
            server.onSnapshotPublished(snapshot);
            world.addToHash(snapshot.index());
            world.log(server, () -> "has received a " + snapshot);
            oracle.onSnapshotReceived(server.id(), snapshot);
            witnesses.ifPresent(own -> own.onPublished(server, snapshot, WitnessCounter.MARKERS_INSTALLED));
            readers.ifPresent(own -> own.beforeStateChange(server));
            counters.onSnapshotPublished(server.id(), snapshot);
        }

        private void onRestored(SnapshotInfo snapshot) {
            world.addToHash(snapshot.index());
            world.log(server, () -> "is restored from a " + snapshot);
            oracle.onRestored(server.id(), snapshot);
        }

        @Override
        public void onLeaseRead(long index) {
            if (!checking) {
                return;
            }
            oracle.onLeaseRead(server.id(), index);
            oracle.onLeaseUsed(server.id(), server.nanoTime());
            counters.onLeaseRead();
        }
    }
}
