package io.balsa.raft.runtime.feature.witness;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.PeerProgress;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.WitnessFloor;
import io.balsa.raft.runtime.agent.Sender;
import io.balsa.raft.runtime.consensus.Cycle;
import io.balsa.raft.runtime.consensus.MessageFilter;
import io.balsa.raft.runtime.consensus.Stamp;

/** A full replica's side of the floor: as the leader, it tells a witness how much of the log the others have. Consensus thread only. */
public final class FloorService implements MessageFilter {

    private final RaftCore core;
    private final Sender sender;
    private final long timeoutNanos;

    public FloorService(RaftCore core, Sender sender, long timeoutNanos) {
        this.core = core;
        this.sender = sender;
        this.timeoutNanos = timeoutNanos;
    }

    @Override
    public boolean admits(Message message, Stamp stamp, Cycle cycle) {
        if (!(message instanceof WitnessFloor question)) {
            return true;
        }
        long index = core.role() == RaftRole.LEADER ? storedByAllBut(question.from()) : 0;
        if (index > 0 && question.index() == WitnessFloor.QUESTION) {
            cycle.step(new Input.FloorReached(index));
            sender.sendNodeMessage(new WitnessFloor(core.currentTerm(), core.self(), question.from(), index));
        }
        return false;
    }

    /**
     * A learner counts while it replies, because it may be promoted at any moment. A voter counts until its removal or demotion is
     * committed, because another leader may undo that.
     */
    private long storedByAllBut(NodeId witness) {
        long index = Math.min(core.commitIndex(), core.durableIndex());
        for (PeerProgress peer : core.followers()) {
            boolean counts = core.membership().isVoter(peer.id())
                    || core.committedMembership().isVoter(peer.id())
                    || (!peer.isLeaving() && peer.silentNanos() < timeoutNanos);
            if (counts && !peer.id().equals(witness)) {
                index = Math.min(index, peer.matchIndex());
            }
        }
        return index;
    }
}
