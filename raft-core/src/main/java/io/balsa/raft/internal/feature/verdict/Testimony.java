package io.balsa.raft.internal.feature.verdict;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import java.util.ArrayList;
import java.util.List;

/** What this process can report: how far the log has been shown, and which terms it has led. Consensus thread only. */
final class Testimony {

    /** A witness shows nothing, so only this bound prunes its terms. A forgotten term can cost an operator's decision, but never a write. */
    static final int MAX_TERMS = 64;

    private final RaftCore core;
    private final ApplyAgent apply;
    private final SnapshotPublisher snapshots;
    private final Sender sender;
    private final List<Long> ledTerms = new ArrayList<>(0); // ascending
    private long settled;

    Testimony(RaftCore core, ApplyAgent apply, SnapshotPublisher snapshots, Sender sender) {
        this.core = core;
        this.apply = apply;
        this.snapshots = snapshots;
        this.sender = sender;
    }

    /** The last entry that this node knows to be shown. A snapshot proves that before it is restored. */
    long shown() {
        return core.isWitness() ? settled : Math.max(settled, Math.max(apply.appliedIndex(), snapshots.newestIndex()));
    }

    /** The entries up to this index were shown somewhere, and this node has committed all verdicts on them. */
    long settled() {
        return settled;
    }

    void settle(long index) {
        settled = Math.max(settled, index);
    }

    /** Whether the state cannot be rebuilt until a peer supplies a snapshot, which a paused peer cannot take. */
    boolean lacksSnapshot() {
        return snapshots.rejected().isPresent();
    }

    boolean leads() {
        return core.role() == RaftRole.LEADER;
    }

    void onLeading(long term) {
        if (ledTerms.isEmpty() || ledTerms.getLast() != term) {
            ledTerms.add(term);
        }
        if (ledTerms.size() > MAX_TERMS) {
            ledTerms.removeFirst();
        }
    }

    List<Long> ledTerms() {
        return List.copyOf(ledTerms);
    }

    /** The first term that can still need a leader's word. */
    long firstOpenTerm() {
        long shown = Math.min(shown(), core.commitIndex());
        return shown < core.baseIndex() ? 0 : core.termAt(shown);
    }

    void forgetBefore(long term) {
        while (!ledTerms.isEmpty() && ledTerms.getFirst() < term) {
            ledTerms.removeFirst();
        }
    }

    void send(NodeId peer, long openIndex, long promisedIndex) {
        sender.sendNodeMessage(new ApplyReport(
                core.currentTerm(),
                core.self(),
                peer,
                openIndex,
                promisedIndex,
                shown(),
                core.commitIndex(),
                ledTerms()));
    }
}
