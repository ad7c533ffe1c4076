package io.balsa.raft.internal.node;

import io.balsa.raft.internal.feature.forwarding.ForwardedIntake;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentGroup;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.apply.Database;
import io.balsa.raft.internal.runtime.apply.LocalSnapshots;
import io.balsa.raft.internal.runtime.apply.Restorer;
import io.balsa.raft.internal.runtime.consensus.ConsensusAgent;
import io.balsa.raft.internal.runtime.consensus.Peers;
import io.balsa.raft.internal.runtime.log.LoadAgent;
import io.balsa.raft.internal.runtime.log.LogAgent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs a replica's agents, and stops them in order. */
final class ReplicaAgents {

    /** The parts that work for the agents, and must end with them. */
    record Helpers(
            LocalSnapshots localSnapshots,
            Restorer restorer,
            SnapshotService snapshotService,
            CommittedReads committedReads,
            ForwardedIntake intake,
            Optional<Database> database) {}

    private final NodeParts parts;
    private final Clock clock;
    private final Peers peers;
    private final ConsensusAgent consensus;
    private final SnapshotAgent snapshots;
    private final ApplyAgent apply;
    private final Helpers helpers;
    private final AgentGroup agents;
    private final Map<String, Agent> endedAgents = new SmallMap<>();
    private volatile boolean agentsStarted;
    private volatile boolean waitsForQueries;

    ReplicaAgents(
            NodeParts parts,
            Clock clock,
            Peers peers,
            ConsensusAgent consensus,
            LogAgent log,
            LoadAgent load,
            SnapshotAgent snapshots,
            ApplyAgent apply,
            Helpers helpers) {
        this.parts = parts;
        this.clock = clock;
        this.peers = peers;
        this.consensus = consensus;
        this.snapshots = snapshots;
        this.apply = apply;
        this.helpers = helpers;
        agents = new AgentGroup(clock, List.of(consensus, log, load, snapshots, apply)); // the order in which they stop
    }

    long unappliedBytes() {
        return apply.committed().queuedBytes();
    }

    /** Lets the agents run; the transport must have been started. */
    void run(AgentScheduler scheduler, AgentScheduler.FailureHandler onFailure, Consumer<Agent> onEnd) {
        waitsForQueries = scheduler.runsInBackground();
        peers.announce();
        agents.run(scheduler, onFailure, agent -> {
            try {
                closeDatabaseAfter(agent);
            } finally {
                onEnd.accept(agent);
            }
        });
        agentsStarted = true;
    }

    /**
     * Closes the database once both of its users, the apply agent and the snapshot agent, have ended. Closing a native
     * database that a thread still uses can crash the JVM.
     */
    private void closeDatabaseAfter(Agent ended) {
        endedAgents.put(ended.name(), ended);
        if (endedAgents.values().containsAll(List.of(apply, snapshots))) {
            helpers.database.ifPresent(Database::close);
        }
    }

    /** Asks all agents to stop, without waiting. */
    void stop() {
        cancelSnapshots();
        agents.stop();
    }

    /** A snapshot that is being written or restored is not worth waiting for. */
    private void cancelSnapshots() {
        helpers.localSnapshots.stop();
        snapshots.cancel();
        helpers.restorer.cancel();
    }

    /**
     * Stops the agents in order, and fails the requests of any agent that misses the close timeout. Returns the late
     * agents that still use the storage.
     */
    List<AbstractAgent> stopInOrder() {
        cancelSnapshots();
        Duration timeout = parts.config().closeTimeout();
        long deadlineNanos = clock.nanoTime() + timeout.toNanos();
        List<AbstractAgent> late = agents.stopInOrder(timeout.toNanos());
        if (late.contains(consensus)) {
            consensus.abandon();
        }
        if (!late.isEmpty()) {
            helpers.snapshotService.abandon();
            helpers.committedReads.stop(); // the load agent may be the one that hangs
            apply.abandon(); // last, because the other parts complete their futures through the apply agent
        }
        helpers.intake.sendLastReplies();
        if (!agentsStarted && late.isEmpty()) {
            helpers.database.ifPresent(Database::close);
        }
        List<AbstractAgent> storageUsers = late.stream()
                .filter(agent -> agent.equals(apply) ? helpers.restorer.usesStorage() : !agent.equals(consensus))
                .toList();
        if (!awaitQueries(deadlineNanos) || !late.isEmpty()) {
            String consequence = storageUsers.isEmpty() ? "" : "; its storage stays open until they return";
            parts.log().warn("could not stop all its threads within {}{}", timeout, consequence);
        }
        return storageUsers;
    }

    /** The application may release what its views use once the node is closed. A host's shared threads must not wait. */
    private boolean awaitQueries(long deadlineNanos) {
        return !waitsForQueries || apply.reads().awaitQueries(deadlineNanos);
    }

    void awaitStopped(long nanos) {
        agents.awaitStopped(nanos);
    }
}
