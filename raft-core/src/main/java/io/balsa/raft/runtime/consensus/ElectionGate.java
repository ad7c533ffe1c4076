package io.balsa.raft.runtime.consensus;

import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.runtime.agent.Hosting;
import java.util.function.Consumer;

/** Lets the core start elections only during the turns that its host grants. Consensus thread only. */
final class ElectionGate {

    private final RaftCore core;
    private final Hosting host;
    private final RemovalWatch removal;
    private final Consumer<Input> step;
    private boolean allowed;
    private boolean wanted;

    ElectionGate(RaftCore core, Hosting host, RemovalWatch removal, Consumer<Input> step) {
        this.core = core;
        this.host = host;
        this.removal = removal;
        this.step = step;
    }

    void poll() {
        boolean wants = !removal.isObsolete()
                && (core.awaitsElectionTurn() || (allowed && core.leader().isEmpty() && host.mayCampaign()));
        if (wants || wanted) {
            host.wantsElection(wants);
        }
        wanted = wants;
        if (allowed != host.mayCampaign()) {
            allowed = !allowed;
            step.accept(new Input.ElectionsAllowed(allowed));
        }
    }
}
