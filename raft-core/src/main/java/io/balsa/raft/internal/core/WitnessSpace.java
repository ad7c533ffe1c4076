package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;

/**
 * A leader's rule for a witness that is short of space (ADR 254): commands go on only while a quorum without the witness keeps up, and
 * the witness may drop what such a quorum has stored.
 *
 * <p>The rule does not ask why a voter is behind. It cuts the log into windows of bytes, and a voter keeps up if it has everything before
 * the last whole window. A new leader knows no sizes of earlier entries, so it requires them all. Otherwise each election would use up
 * more of the witness's headroom.
 */
final class WitnessSpace {

    /** Two windows must be a small part of a witness's headroom, whatever the send window is. */
    private static final long MAX_WINDOW_BYTES = 16 << 20;

    private final RaftCore core;
    private final RaftLog log;
    private final Replicator replicator;
    private final WitnessRules witnesses;
    private long requiredIndex; // the end of the window before the last whole one
    private long windowEndIndex; // the end of the last whole window
    private long appendedBytes; // since then

    WitnessSpace(RaftCore core, Replicator replicator, WitnessRules witnesses) {
        this.core = core;
        this.log = core.log();
        this.replicator = replicator;
        this.witnesses = witnesses;
        requiredIndex = log.lastIndex();
        windowEndIndex = log.lastIndex();
    }

    void onAppended(long bytes) {
        appendedBytes += bytes;
    }

    /** Called between duty cycles, so that the leader does not refuse the commands that the runtime has just admitted. */
    void endWindowIfFull() {
        if (appendedBytes >= Math.min(core.settings().window().maxBytes(), MAX_WINDOW_BYTES)) {
            requiredIndex = windowEndIndex;
            windowEndIndex = log.lastIndex();
            appendedBytes = 0;
        }
    }

    /** Whether this voter is the leader, or a follower that replies and has the required entries. */
    boolean keepsUp(NodeId id) {
        Progress follower = replicator.follower(id);
        return follower == null || (!follower.isSilenceReported() && replicator.matchIndex(id) >= requiredIndex);
    }

    /**
     * The highest index that would be committed without any witness. A membership counts until its successor is committed, because
     * another leader may undo that change.
     */
    long committedWithoutWitness() {
        return Math.min(
                log.commitIndex(),
                Math.min(storedWithoutWitness(log.membership()), storedWithoutWitness(core.committedMembership())));
    }

    private long storedWithoutWitness(Membership membership) {
        return Quorum.highestReached(membership, id -> witnesses.isWitness(id) ? 0 : witnesses.storedIndex(id));
    }
}
