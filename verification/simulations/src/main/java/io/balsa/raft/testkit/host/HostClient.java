package io.balsa.raft.testkit.host;

import io.balsa.raft.Applied;
import io.balsa.raft.ReadPolicy;
import java.util.concurrent.CompletableFuture;

/** A client process of simulated hosts, which finds the leaders and proposes through sessions. */
interface HostClient {

    /**
     * Starts clients. The testkit cannot depend on {@code raft-remote}, so that module's tests supply the remote ones.
     */
    @FunctionalInterface
    interface Factory {

        /** A client that retries each request for this long. */
        HostClient connect(long timeoutNanos);
    }

    CompletableFuture<Applied> propose(int group, byte[] command);

    /** Returns the group's count, as eight bytes. */
    CompletableFuture<byte[]> read(int group, ReadPolicy policy, long minIndex);

    /**
     * Whether the client refuses to read at an index that it obtained before a restore. An embedded client cannot,
     * because it passes only the number to the node.
     */
    boolean refusesIndexesFromBeforeRestore();

    /**
     * Ends the process without ending its sessions. Requests that were sent may still arrive, but no future completes.
     */
    void kill();
}
