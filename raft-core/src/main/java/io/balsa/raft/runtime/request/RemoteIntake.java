package io.balsa.raft.runtime.request;

import io.balsa.raft.RaftNode;
import java.util.concurrent.CompletableFuture;

/** A node's entrance for the commands of remote clients, which retry a refusal by themselves. */
public interface RemoteIntake {
    /** Like a request of {@code direct().sessions()}, but an overloaded node refuses it even without {@code maxQueueDelay}. */
    CompletableFuture<byte[]> proposeRemote(byte[] request, Patience patience, DeferredWakeups wakeups);

    /** Like {@link #proposeRemote}, on any node. An application's wrapper sees the request in {@link RaftNode#sessions}. */
    static CompletableFuture<byte[]> propose(
            RaftNode node, byte[] request, Patience patience, DeferredWakeups wakeups) {
        return isUnwrapped(node)
                ? ((RemoteIntake) node).proposeRemote(request, patience, wakeups)
                : WrappedCalls.remote(patience, () -> node.sessions().propose(request));
    }

    /**
     * Whether this node's commands wait only for the leader's state machine, so that no other node could return their results sooner.
     *
     * @param attemptNanos the client's attempt timeout, which says how much delay by this node matters
     */
    boolean onlyAwaitsLeader(long attemptNanos);

    /** Whether this is the library's node itself, whose internal interfaces bypass no code of the application. */
    static boolean isUnwrapped(RaftNode node) {
        return node instanceof RemoteIntake intake && intake.is(node);
    }

    /** False for a proxy, which may implement this interface too, and must not be bypassed. */
    boolean is(RaftNode node);

    NodeRequests direct();
}
