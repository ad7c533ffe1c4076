package io.balsa.raft.internal.runtime.health;

import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;

/**
 * Tells a follower that it is still catching up, which its own indexes do not show. It must reach what the leader had committed at
 * their first contact, and any snapshot that it is sent. Later gaps count only if they last.
 */
public final class CatchUpMonitor {

    private boolean contacted;
    private volatile long goal;
    private long leaderCommit;

    /** Called on the consensus thread. */
    public void onMessage(Message message) {
        if (message instanceof InstallSnapshot chunk) {
            goal = Math.max(goal, chunk.snapshot().index());
        } else if (message instanceof AppendEntries append) {
            leaderCommit = Math.max(leaderCommit, append.leaderCommit());
            if (!contacted) {
                contacted = true;
                goal = Math.max(goal, append.leaderCommit());
            }
        }
    }

    /** Learns from the outcome of a read. Called on the consensus thread. */
    public void onCoreEvent(CoreEvent coreEvent) {
        if (coreEvent instanceof CoreEvent.ReadReady ready) {
            leaderCommit = Math.max(leaderCommit, ready.index());
        }
    }

    /** The highest commit index that a leader has named, even beyond this node's log. Called on the consensus thread. */
    public long leaderCommit() {
        return leaderCommit;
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
