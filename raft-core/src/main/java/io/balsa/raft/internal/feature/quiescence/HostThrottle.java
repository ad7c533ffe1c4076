package io.balsa.raft.internal.feature.quiescence;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.FollowerLoader;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Acquires and releases the resources that a host's replicas take turns with: the right to campaign, and the slots for
 * snapshot transfers.
 */
public final class HostThrottle implements FeatureTask {

    private final RaftCore core;
    private final Hosting host;
    private final FollowerLoader loader;
    private final BooleanSupplier obsolete;
    private final Consumer<Input> step;
    private boolean mayCampaign;
    private boolean wantedElection;

    /**
     * @param obsolete whether the replica has been removed from its group
     * @param step steps the core without waking a quiescent replica
     */
    public HostThrottle(
            RaftCore core, Hosting host, FollowerLoader loader, BooleanSupplier obsolete, Consumer<Input> step) {
        this.core = core;
        this.host = host;
        this.loader = loader;
        this.obsolete = obsolete;
        this.step = step;
    }

    @Override
    public void poll(FeatureContext context) {
        pollElectionTurn();
        loader.releaseSlots(core);
    }

    /** The core starts elections only during the turns that the host grants. */
    private void pollElectionTurn() {
        boolean wants = !obsolete.getAsBoolean()
                && (core.awaitsElectionTurn() || (mayCampaign && core.leader().isEmpty() && host.mayCampaign()));
        if (wantedElection && !wants && core.currentTerm() == 1) {
            core.votedFor().filter(voted -> !voted.equals(core.self())).ifPresent(host::onFirstVote);
        }
        if (wants || wantedElection) {
            host.wantsElection(wants);
        }
        wantedElection = wants;
        if (mayCampaign != host.mayCampaign()) {
            mayCampaign = !mayCampaign;
            step.accept(new Input.ElectionsAllowed(mayCampaign));
        }
    }

    @Override
    public boolean isSteady() {
        return !wantedElection && !loader.holdsSlots();
    }

    /** Always false, because the host requests a full cycle when it grants a turn. */
    @Override
    public boolean hasWork() {
        return false;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
