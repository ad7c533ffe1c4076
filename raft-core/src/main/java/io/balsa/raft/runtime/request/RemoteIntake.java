package io.balsa.raft.runtime.request;

import io.balsa.raft.RaftNode;
import java.util.concurrent.CompletableFuture;

/** A node's entrance for the commands of remote clients, which retry a refusal by themselves. */
public interface RemoteIntake {
    /** The patience of a client that has not named its own. */
    long UNLIMITED_NANOS = Long.MAX_VALUE / 4;

    /**
     * Like a request of {@code direct().sessions()}, but an overloaded node refuses it even without {@code maxQueueDelay}.
     *
     * @param patienceNanos how long the request may wait before the log, if its result is to reach the client in time
     */
    CompletableFuture<byte[]> proposeRemote(byte[] request, long patienceNanos, DeferredWakeups wakeups);

    /** False for a proxy, which may implement this interface too, and must not be bypassed. */
    boolean is(RaftNode node);

    NodeRequests direct();
}
