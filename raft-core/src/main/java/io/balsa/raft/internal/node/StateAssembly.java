package io.balsa.raft.internal.node;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.Bootstrapping;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.Evidence;
import io.balsa.raft.internal.core.identity.IdentityRules;
import io.balsa.raft.internal.feature.history.BootstrapGuard;
import io.balsa.raft.internal.feature.history.BootstrapHealth;
import io.balsa.raft.internal.feature.history.FirstEntries;
import io.balsa.raft.internal.feature.history.GroupLog;
import io.balsa.raft.internal.feature.history.HeaderWriter;
import io.balsa.raft.internal.feature.history.HistoryGate;
import io.balsa.raft.internal.feature.history.HistoryHealth;
import io.balsa.raft.internal.feature.history.HistoryParts;
import io.balsa.raft.internal.feature.history.HistoryProbes;
import io.balsa.raft.internal.feature.history.PeerLinks;
import io.balsa.raft.internal.feature.verdict.VerdictLog;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.StoreMark;
import io.balsa.raft.internal.runtime.apply.Database;
import io.balsa.raft.internal.runtime.apply.Restorer;
import io.balsa.raft.internal.runtime.log.CommitRecorder;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.ResultHashes;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.Optional;

/** Builds what a replica recovers from its store: the consensus core, the group's history and the replicated state. */
final class StateAssembly {

    final NodeIdentity identity;
    final Optional<Database> database;
    final Quarantine quarantine;
    final ReplicatedState replicated;
    final GroupLog groupLog;
    final VerdictLog verdictLog = new VerdictLog();
    final RaftCore core;
    final CommitRecorder commits;
    final HistoryParts history;
    final SnapshotPublisher publisher;
    final Restorer restorer;

    private final ReplicaAssembly replica;
    private final NodeParts parts;
    private final NodeEnvironment environment;
    private final Placement placement;

    StateAssembly(
            ReplicaAssembly replica,
            ReplicaAssembly.Recovered disk,
            Bootstrap bootstrap,
            SupportedLevels levels,
            Levels lowest) {
        this.replica = replica;
        parts = replica.parts;
        environment = replica.environment;
        placement = replica.placement;
        database = disk.database();
        identity = disk.stored().identity();
        quarantine = quarantine();
        replicated = replicatedState(levels);
        FirstEntries firstEntries = firstEntries(bootstrap.state(), levels, lowest);
        groupLog = groupLog(bootstrap.state(), StoreMark.read(disk.stored()).heardOf());
        core = core(bootstrap, firstEntries);
        commits = startCore(disk.isNewStore());
        history = historyParts(bootstrap, firstEntries, levels);
        publisher = new SnapshotPublisher(identity, disk.stored().snapshot());
        restorer = restorer(disk.stored());
    }

    private FirstEntries firstEntries(StoredState stored, SupportedLevels levels, Levels lowest) {
        return new FirstEntries(
                GroupState.first(stored, levels, lowest.application()),
                identity,
                stored.initialMembership().voters());
    }

    private HistoryParts historyParts(Bootstrap bootstrap, FirstEntries firstEntries, SupportedLevels levels) {
        Clock clock = environment.clock();
        NodeLog nodeLog = parts.log();
        long timeoutNanos = parts.config().electionTimeout().toNanos();
        Membership initial =
                bootstrap.state().initialMembership(); // the lambda must not keep the whole recovered state
        Evidence evidence = new Evidence(
                bootstrap.origin(),
                origin -> replica.agents.log.replaceInitialMembership(StoreMark.write(initial, identity, origin)));
        IdentityRules rules = new IdentityRules(
                core, groupLog, evidence, initial.voters(), parts.options().explicitBootstrap(), timeoutNanos);
        PeerLinks links = new PeerLinks(core, clock, timeoutNanos, levels.maxLibrary());
        HeaderWriter headerWriter = new HeaderWriter(core, groupLog, rules, links, levels);
        HistoryProbes probes = new HistoryProbes(core, rules, links, headerWriter, parts.transport(), clock.nanoTime());
        HistoryHealth health = new HistoryHealth(core, nodeLog, clock, timeoutNanos);
        return new HistoryParts(
                rules,
                links,
                headerWriter,
                probes,
                new HistoryGate(core, groupLog, rules, links, headerWriter, probes, health),
                new BootstrapGuard(core, groupLog, rules, firstEntries, probes, clock),
                new BootstrapHealth(
                        core,
                        rules,
                        parts.options().selfManaged().isPresent(),
                        nodeLog,
                        timeoutNanos,
                        clock.nanoTime()));
    }

    private GroupLog groupLog(StoredState stored, long evidence) {
        GroupLog recovered = new GroupLog(
                parts.storage(),
                stored,
                database.flatMap(Database::resumable),
                identity.witness() ? _ -> {} : verdictLog::onAppended);
        recovered.recallCommitted(evidence);
        return recovered;
    }

    private RaftCore core(Bootstrap bootstrap, FirstEntries firstEntries) {
        StoredState stored = bootstrap.state();
        Bootstrapping bootstrapping =
                bootstrap.rules(firstEntries, parts.options().explicitBootstrap());
        RaftCore created = new RaftCore(
                parts.self(),
                CoreTuning.of(parts.config(), replica.kind, placement.isShared(), parts.transport()),
                stored,
                environment.random(),
                environment.clock().nanoTime(),
                bootstrapping);
        database.flatMap(Database::resumable)
                .ifPresent(saved ->
                        created.resume(saved.last().index(), saved.progress().commitTerm()));
        database.flatMap(Database::awaitedBeforeVoting).ifPresent(created::awaitApplied);
        return created;
    }

    /** Tells the core what the store remembers beside its log. */
    private CommitRecorder startCore(boolean isNewStore) {
        CommitRecord stored = parts.storage().commitRecord();
        core.recall(stored, isNewStore);
        core.step(new Input.InitialStores(groupLog.initialStores()));
        return new CommitRecorder(parts.storage(), environment.hosting(), core, stored);
    }

    /** The time serves as the first incarnation id, because it differs from the ids of earlier incarnations. */
    private Quarantine quarantine() {
        return new Quarantine(environment.clock().nanoTime());
    }

    private ReplicatedState replicatedState(SupportedLevels levels) {
        ReplicatedState state = new ReplicatedState(
                replica.application,
                new ResultHashes(
                        replica.kind.divergenceInterval(parts.config()),
                        parts.config().resultsVersion(),
                        quarantine,
                        checkpoint -> replica.features.onCheckpoint(checkpoint),
                        replica.wakeConsensus),
                levels,
                parts.options().sessionLimits());
        state.failures().whenThrown(environment.probe()::onThrown);
        state.time().warnTo(warning -> parts.log().warn("{}", warning));
        state.failures()
                .whenWritesAreKept(() -> parts.log()
                        .warn(
                                "a failed command keeps what it wrote, because the command ran below library level {}. Once all members"
                                        + " support that level, activate it with 'balsa upgrade'",
                                LibraryFeature.UNDONE_COMMANDS.level()));
        return state;
    }

    private Restorer restorer(StoredState stored) {
        Optional<SnapshotInfo> first = database.map(Database::snapshotToRestore).orElse(stored.snapshot());
        publisher.whenPublished(() -> replica.agents.wakeRestorer());
        return new Restorer(parts.storage(), replicated, publisher, first);
    }

    int appendedLevel() {
        return groupLog.latest().levels().application();
    }
}
