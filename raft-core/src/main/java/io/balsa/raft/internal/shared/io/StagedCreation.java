package io.balsa.raft.internal.shared.io;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.Storage;

/** A group's {@link Storage} whose creation can share a sync with other groups. Only the library's own storage implements it. */
public interface StagedCreation {

    /**
     * Creates the group in memory, without any I/O. A later {@link Storage#open} finds the group, and makes it durable together with
     * all other staged groups. A crash before then leaves the group whole or absent. Called by the thread that opens groups.
     *
     * @return false, with nothing changed, if the group exists or its creation needs I/O
     */
    boolean stage(NodeIdentity identity, Membership initialMembership);
}
