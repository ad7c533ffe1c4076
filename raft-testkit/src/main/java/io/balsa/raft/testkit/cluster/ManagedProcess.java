package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.testkit.world.DialingTransport;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One process of a self-managed node. It reports what the node does to the {@link PolicyRules}. */
final class ManagedProcess implements Probe {

    final ManagedServer server;

    /** The address that the node claims when it asks to join. */
    final String address;

    final DecisionEvents decisions;
    final DialingTransport transport;

    /** The number of its heartbeat replies that count for N6: see {@link PolicyRules#onReply}. */
    int repliesToLeaders;

    private final SelfManagement cluster;
    private @Nullable RaftNode node;
    private Optional<LeaderTerm> term = Optional.empty();
    private long cycleStartNanos;
    private boolean isCyclePaused; // a pause has begun the cycle whose time is stepped next

    ManagedProcess(SelfManagement cluster, ManagedServer server, String address) {
        this.cluster = cluster;
        this.server = server;
        this.address = address;
        decisions = new DecisionEvents(server.id);
        transport = new DialingTransport(cluster.routes, server.simulated, server.id);
    }

    NodeParts.Options manage(NodeParts.Options options) {
        return options.selfManaged(address, cluster.profile.policy());
    }

    void onCreated(RaftNode created) {
        node = created;
    }

    /** Called when the process has ended, for any reason. */
    void end() {

        term = Optional.empty();
        transport.close();
        decisions.check();
    }

    RaftNode node() {
        return Objects.requireNonNull(node);
    }

    RaftCore core() {
        return server.core();
    }

    /** The term that this process leads. */
    Optional<LeaderTerm> term() {
        return term;
    }

    /** Called when the process pauses after it has read the clock, and before it steps that time. */
    void onPausedInCycle(long nanos) {
        beginCycle();
        isCyclePaused = true;
        term.ifPresent(led -> led.onPausedInCycle(nanos));
    }

    /** When the process read the clock for its current cycle. No process can notice a pause between that reading and its decisions. */
    long cycleStartNanos() {
        return cycleStartNanos;
    }

    private void beginCycle() {
        cycleStartNanos = cluster.world.nowNanos();
        term.ifPresent(LeaderTerm::onCycle);
    }

    @Override
    public void onStep(RaftCore core, Input input) {
        observe(core);
        if (input instanceof Input.TimePassed) {
            if (!isCyclePaused) {
                beginCycle();
            }
            isCyclePaused = false;
        }
        term.ifPresent(led -> led.onStep(input));
    }

    /** Runs between any two steps of the core, so it sees the effect of each step. */
    private void observe(RaftCore core) {
        server.onStep(core);
        term.ifPresent(LeaderTerm::afterStep);
        if (core.role() != RaftRole.LEADER) {
            term = Optional.empty();
        } else if (term.isEmpty()) {
            term = Optional.of(new LeaderTerm(cluster, this));
            cluster.rules.onElected(this);
        }
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        observe(core);
        term.ifPresent(led -> led.onReady(ready));
        cluster.rules.onReady(this);
    }

    @Override
    public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
        if (stage == SnapshotStage.RESTORING) {
            cluster.rules.onRestore();
        }
    }
}
