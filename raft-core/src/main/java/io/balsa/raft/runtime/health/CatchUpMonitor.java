package io.balsa.raft.runtime.health;

import io.balsa.raft.message.AppendEntries;
import io.balsa.raft.message.InstallSnapshot;
import io.balsa.raft.message.Message;

/**
 * Tells a follower that it is still catching up, which its own indexes do not show. It must reach what the leader had committed at
 * their first contact, and any snapshot that it is sent. Later gaps in the log close too quickly to take a node out of service.
 */
public final class CatchUpMonitor {

    private boolean contacted;
    private volatile long goal;

    /** Called on the consensus thread. */
    public void onMessage(Message message) {
        if (message instanceof InstallSnapshot chunk) {
            goal = Math.max(goal, chunk.snapshot().index());
        } else if (!contacted && message instanceof AppendEntries append) {
            contacted = true;
            goal = Math.max(goal, append.leaderCommit());
        }
    }

    /** A committed index that this node must reach before it is ready. Called by any thread. */
    public long goal() {
        return goal;
    }

    /** Whether a leader has sent entries. Called on the consensus thread. */
    public boolean isContacted() {
        return contacted;
    }
}
