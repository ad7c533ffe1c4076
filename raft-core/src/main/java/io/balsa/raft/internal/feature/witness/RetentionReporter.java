package io.balsa.raft.internal.feature.witness;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.WitnessFloor;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;

/** A full replica's side of the floor: as the leader, it tells a witness how much of the log the others have. Consensus thread only. */
public final class RetentionReporter implements MessageFilter {

    private final RaftCore core;
    private final Sender sender;
    private final long timeoutNanos;

    public RetentionReporter(RaftCore core, Sender sender, long timeoutNanos) {
        this.core = core;
        this.sender = sender;
        this.timeoutNanos = timeoutNanos;
    }

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (!(message instanceof WitnessFloor question)) {
            return true;
        }
        long index = core.role() == RaftRole.LEADER ? floorOf(question.from()) : 0;
        if (index > 0 && question.index() == WitnessFloor.QUESTION) {
            context.step(new Input.FloorReached(index));
            sender.sendNodeMessage(new WitnessFloor(core.currentTerm(), core.self(), question.from(), index));
        }
        return false;
    }

    /** A witness that is short of space keeps nothing for a learner, and nothing that a quorum without it has stored (ADR 254). */
    private long floorOf(NodeId witness) {
        boolean isShort = core.followers().stream()
                .anyMatch(peer -> peer.id().equals(witness) && peer.readiness() == Readiness.DISK_FULL);
        return isShort
                ? Math.max(storedByAllBut(witness, /* withLearners= */ false), core.committedWithoutWitness())
                : storedByAllBut(witness, /* withLearners= */ true);
    }

    /**
     * A learner counts while it replies, because it may be promoted at any moment. A voter counts until its removal or demotion is
     * committed, because another leader may undo that.
     */
    private long storedByAllBut(NodeId witness, boolean withLearners) {
        long index = Math.min(core.commitIndex(), core.durableIndex());
        for (PeerProgress peer : core.followers()) {
            boolean counts = core.membership().isVoter(peer.id())
                    || core.committedMembership().isVoter(peer.id())
                    || (withLearners && !peer.isLeaving() && peer.silentNanos() < timeoutNanos);
            if (counts && !peer.id().equals(witness)) {
                index = Math.min(index, peer.matchIndex());
            }
        }
        return index;
    }
}
