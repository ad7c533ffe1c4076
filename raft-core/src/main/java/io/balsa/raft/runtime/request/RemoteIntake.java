package io.balsa.raft.runtime.request;

import io.balsa.raft.SessionChannel;

/** A node's entrance for the commands of remote clients, which retry a refusal by themselves. */
public interface RemoteIntake {
    /** Like {@code RaftNode.sessions}, but an overloaded node refuses these requests even without {@code maxQueueDelay}. */
    SessionChannel remoteSessions();
}
