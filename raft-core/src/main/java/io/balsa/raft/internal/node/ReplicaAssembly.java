package io.balsa.raft.internal.node;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.feature.witness.WitnessHealth;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.apply.Database;
import io.balsa.raft.internal.runtime.consensus.ConsensusAgent;
import io.balsa.raft.internal.runtime.health.HealthCheck;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.state.PoisonSettings;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds one replica in three stages: its state, its agents and its features. Each stage uses the earlier ones. The finished
 * parts go into a {@link RunningNode}, and only the assemblies ever look a part up.
 *
 * <p>The agents depend on each other in cycles. If a part needs another that is built later, it gets a lambda that
 * reads the other part's field when called.
 */
final class ReplicaAssembly {

    final NodeParts parts;
    final Application application;
    final NodeEnvironment environment;
    final Placement placement;
    final ReplicaKind kind;
    final Runnable wakeConsensus = this::requestSlowPath; // shared, because a host has thousands of replicas

    final StateAssembly state;
    final AgentAssembly agents;
    final FeatureAssembly features;
    final ConsensusAgent consensus;

    /** Opens the storage and any database, and wires the agents. {@code identity} has the store id for a new store. */
    static RunningNode.Opened open(
            NodeParts parts,
            Application application,
            NodeEnvironment environment,
            Placement placement,
            ReplicaKind kind,
            NodeIdentity identity,
            SupportedLevels levels,
            Levels lowest) {
        PoisonSettings poison = PoisonSettings.read();
        Optional<Database> database =
                application.isDatabase() ? Optional.of(new Database(application, parts, identity)) : Optional.empty();
        try {
            Membership initial = Bootstrap.forNewStore(parts, identity, levels);
            StoredState stored = database.isPresent()
                    ? database.get().open(initial, levels)
                    : parts.storage().open(identity, initial);
            requireSameRole(stored.identity(), identity);
            boolean isNewStore = stored.identity().storeId() == identity.storeId();
            ReplicaAssembly replica = new ReplicaAssembly(
                    parts,
                    application,
                    environment,
                    placement,
                    kind,
                    new Recovered(stored, isNewStore, database),
                    levels,
                    lowest);
            replica.resume(poison, stored);
            return new RunningNode.Opened(replica.finished(), stored);
        } catch (Throwable e) {
            database.ifPresent(Database::close);
            throw e;
        }
    }

    private static void requireSameRole(NodeIdentity stored, NodeIdentity wanted) {
        if (stored.witness() != wanted.witness()) {
            throw new StorageException(
                    "node " + stored.node().value()
                            + (stored.witness()
                                    ? " has the store of a witness, which holds no state, but was started as a full replica"
                                    : " has the store of a full replica, but was started as a witness")
                            + "; start it in its former role or, to convert it while all other members run, give it an empty directory");
        }
    }

    /** @param isNewStore whether this start has created the store */
    record Recovered(StoredState stored, boolean isNewStore, Optional<Database> database) {}

    /**
     * Wires the parts. No agent runs yet.
     *
     * @param levels the levels that the node supports
     * @param lowest the lowest levels at which the group starts, if this node appends its first entry
     * @throws io.balsa.raft.storage.StorageException if the stored state does not fit the node's configuration
     */
    private ReplicaAssembly(
            NodeParts parts,
            Application application,
            NodeEnvironment environment,
            Placement placement,
            ReplicaKind kind,
            Recovered disk,
            SupportedLevels levels,
            Levels lowest) {
        this.parts = parts;
        this.application = application;
        this.environment = environment;
        this.placement = placement;
        this.kind = kind;
        if (environment.hosting().isEmpty()) { // a host checks the list before it creates the group
            Bootstrap.checkNewAddresses(disk.stored(), parts);
        }
        Bootstrap bootstrap = Bootstrap.of(disk.stored(), parts, levels);
        state = new StateAssembly(this, disk, bootstrap, levels, lowest);
        if (bootstrap.beginsCluster(parts)) {
            application.refuseUnsavedFields();
        }
        agents = new AgentAssembly(this, state, bootstrap.state());
        features = new FeatureAssembly(this, state, agents);
        consensus = agents.consensusAgent(features);
    }

    private void resume(PoisonSettings poison, StoredState stored) {
        PoisonSettings skips =
                poison.honoring(state.groupLog.latest().skips(), stored.base().index());
        state.replicated.failures().start(skips, parts.cluster(), stored.last().index());
        agents.apply.resume();
    }

    private RunningNode finished() {
        return new RunningNode(
                proposalIntake(),
                new ReplicaReads(
                        parts, agents.readSlots, agents.watchSlots, agents.leadership, agents.apply, consensus),
                new ReplicaAdmin(
                        consensus,
                        features.groupState,
                        features.verdicts,
                        features.removal,
                        agents.leaders,
                        agents.load),
                new RunningNode.Snapshots(
                        agents.snapshotService, agents.committedReads, agents::firstLogIndex, agents::compact),
                health(),
                new RunningNode.State(
                        state.identity,
                        agents.status,
                        state.replicated,
                        state.commits,
                        features.divergence,
                        features::publishWitnessMetrics),
                state.history,
                features.shutdown,
                replicaAgents(),
                new ReplicaReceiver(
                        parts.self(),
                        state.commits,
                        features::onJoinFrame,
                        agents.budgets.unsynced(),
                        consensus,
                        agents.droppedFrames));
    }

    private ProposalIntake proposalIntake() {
        return new ProposalIntake(
                parts,
                consensus,
                agents.budgets.pending(),
                agents.status,
                state.quarantine,
                state.replicated.failures().verdicts(),
                agents.watchdog,
                agents.diskSpace,
                features.shutdown.forwarder(),
                features::queueDelayNanos);
    }

    private ReplicaHealth health() {
        return new ReplicaHealth(
                parts,
                placement,
                agents.peers,
                agents.watchdog,
                agents.catchUp,
                agents.members,
                agents.condition,
                agents.lag,
                features::isSplit,
                this::problems);
    }

    private ReplicaAgents replicaAgents() {
        var helpers = new ReplicaAgents.Helpers(
                agents.localSnapshots,
                state.restorer,
                agents.snapshotService,
                agents.committedReads,
                features.shutdown.intake(),
                state.database);
        return new ReplicaAgents(
                parts,
                environment.clock(),
                agents.peers,
                consensus,
                agents.log,
                agents.load,
                agents.snapshots,
                agents.apply,
                helpers);
    }

    /** The problems of the features, the sessions, the store and the snapshots. Called by any thread. */
    private List<RaftHealth.Problem> problems() {
        List<RaftHealth.Problem> problems = new ArrayList<>(consensus.problems());
        problems.addAll(state.replicated.problems());
        problems.addAll(agents.members.problems(
                agents.status.isUnderRepair(), state.identity.storeId(), WitnessHealth::isSecondWitness));
        problems.addAll(WitnessHealth.problems(agents.status.read(), agents.members.followers()));
        problems.addAll(state.publisher.problems(agents.status.read().commitIndex()));
        agents.diskSpace.problem().ifPresent(problems::add);
        agents.rebuildProblem().ifPresent(problems::add);
        // Self-management reports removal and bootstrap problems itself, because a removed node may be asking to join
        // again.
        if (!features.isSelfManaged()) {
            (features.removal.isObsolete()
                            ? Optional.of(HealthCheck.OBSOLETE)
                            : state.history.bootstrapHealth().problem())
                    .ifPresent(problems::add);
        }
        return problems;
    }

    void step(Input input) {
        consensus.put(input);
    }

    private void requestSlowPath() {
        consensus.requestSlowPath();
    }
}
